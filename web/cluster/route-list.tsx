import type { VNode } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { isProblem, ROUTE_STATES } from '../../src/render/protocol/route-report.js';
import {
  accessText,
  endpointsText,
  objectText,
  pathText,
  type RouteRow,
  servicesText,
} from '../../src/tools/routes/route-row.js';

interface Props {
  readonly routes: readonly RouteRow[];
  readonly onExplain: (url: string) => void;
}

/** Thousands of rows would make typing slow. The search covers them all. */
const PAGE = 100;
const TITLES = ['State', 'Host', 'Path', 'Object', 'Service', 'Ready', 'TLS', 'Access', 'Entry point'];

const count = (number: number): string => number.toLocaleString('en');

export function RouteList({ routes, onExplain }: Props): VNode {
  const [search, setSearch] = useState('');
  const [limit, setLimit] = useState(PAGE);
  const indexed = useMemo(
    () =>
      routes
        .toSorted((a, b) => ROUTE_STATES.indexOf(a.state) - ROUTE_STATES.indexOf(b.state))
        .map((row) => ({ row, text: searchText(row) })),
    [routes],
  );
  const words = search.toLowerCase().split(/\s+/);
  const found = indexed.filter(({ text }) => words.every((word) => text.includes(word)));
  const problems = found.filter(({ row }) => isProblem(row)).length;

  return (
    <section class="pane routes" aria-label="Routes">
      <div class="bar">
        <h2>Routes</h2>
        <input
          type="search"
          aria-label="Search routes"
          placeholder="Host, path, object, Service or state"
          onInput={(event) => {
            setSearch(event.currentTarget.value);
            setLimit(PAGE);
          }}
        />
        <small role="status">
          {count(found.length)} of {count(routes.length)}, {count(problems)} with problems
        </small>
      </div>
      <div class="scroll" tabIndex={0}>
        <table>
          <thead>
            <tr>
              {TITLES.map((title) => (
                <th scope="col">{title}</th>
              ))}
            </tr>
          </thead>
          {found.slice(0, limit).map(({ row }) => (
            <Route row={row} onExplain={onExplain} />
          ))}
        </table>
        {found.length === 0 && (
          <p class="muted">{routes.length === 0 ? 'There are no routes.' : 'No route matches.'}</p>
        )}
        {found.length > limit && <button onClick={() => setLimit(2 * limit)}>Show more</button>}
      </div>
    </section>
  );
}

function Route({ row, onExplain }: { row: RouteRow } & Pick<Props, 'onExplain'>): VNode {
  const url = urlOf(row);
  return (
    <tbody class={isProblem(row) ? 'bad' : row.cause === undefined ? 'good' : 'warning'}>
      <tr>
        <td>
          <span class="badge">{row.state}</span>
        </td>
        <td>
          {url === undefined ? (
            row.match?.host
          ) : (
            <button class="link" title={`Explain ${url}`} onClick={() => onExplain(url)}>
              {row.match?.host}
            </button>
          )}
        </td>
        {cellsOf(row).map((cell) => (
          <td>{cell}</td>
        ))}
      </tr>
      {row.cause !== undefined && (
        <tr class="cause">
          <td />
          <td colSpan={TITLES.length - 1}>
            {row.cause}. <b>Fix:</b> {row.fix}.
          </td>
        </tr>
      )}
    </tbody>
  );
}

function cellsOf(row: RouteRow): readonly string[] {
  const { tls = '', entryPoint = '' } = row;
  return [pathText(row), objectText(row), servicesText(row), endpointsText(row), tls, accessText(row), entryPoint];
}

function searchText(row: RouteRow): string {
  const { state, match, cause } = row;
  return [state, `${match?.host ?? ''}${match?.path ?? ''}`, ...cellsOf(row), cause].join(' ').toLowerCase();
}

/** Undefined if the route has no single URL. */
function urlOf({ match, tls, entryPoint = '' }: RouteRow): string | undefined {
  if (match === undefined || match.host.startsWith('*') || match.pathType === 'regex') return undefined;
  const port = /port (\d+)$/.exec(entryPoint)?.[1];
  return `${tls === undefined ? 'http' : 'https'}://${match.host}${port === undefined ? '' : `:${port}`}${match.path}`;
}
