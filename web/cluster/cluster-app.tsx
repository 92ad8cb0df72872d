import type { VNode } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { type ClusterRoutes, type ClusterSession, fetchRoutes, refreshRoutes } from '../api.js';
import { messageOf } from '../format.js';
import { ThemeSelect } from '../theme-select.js';
import { ExplainBox } from './explain-box.js';
import { RouteList } from './route-list.js';

export function ClusterApp({ cluster }: ClusterSession): VNode {
  const [table, setTable] = useState<ClusterRoutes>();
  const [error, setError] = useState<string>();
  const [isLoading, setLoading] = useState(true);
  const [asked, setAsked] = useState<{ url: string }>();
  const load = async (read: () => Promise<ClusterRoutes>): Promise<void> => {
    setLoading(true);
    try {
      setTable(await read());
      setError(undefined);
    } catch (failure) {
      setError(messageOf(failure));
    }
    setLoading(false);
  };
  useEffect(() => void load(fetchRoutes), []);

  return (
    <>
      <header class="top">
        <h1>
          <img src="icon.svg" alt="" width={22} height={22} /> rendergate{' '}
          <span>
            {cluster.namespace} at {cluster.server}, read-only
          </span>
        </h1>
        <div class="row">
          {table && <small>Read at {new Date(table.readAt).toLocaleTimeString()}</small>}
          <button disabled={isLoading} onClick={() => void load(refreshRoutes)}>
            {isLoading ? 'Reading…' : 'Refresh'}
          </button>
          <ThemeSelect />
        </div>
      </header>
      <main class="cluster" aria-busy={isLoading}>
        {error !== undefined && (
          <p class="notice" role="alert">
            The cluster was not read: {error}
          </p>
        )}
        {table?.gaps.map((gap) => (
          <p class="notice">This list may be incomplete: {gap}</p>
        ))}
        <ExplainBox asked={asked} readAt={table?.readAt} onAsk={setAsked} />
        {table && <RouteList routes={table.routes} onExplain={(url) => setAsked({ url })} />}
      </main>
    </>
  );
}
