import type { ApiClient } from '../../../src/cluster/client/api-client.js';
import { linesOf } from '../../../src/cluster/watch/watch-lines.js';
import { OTHERS } from './edge-world.js';

interface MapEvent {
  readonly type: 'ADDED' | 'MODIFIED' | 'DELETED';
  readonly object: {
    readonly metadata: { readonly name: string; readonly uid: string };
    readonly data?: Readonly<Record<string, string>>;
  };
}

const PATH = '/api/v1/namespaces/edge/configmaps';

/**
 * All that happens to the ConfigMaps of `edge`, seen by a watch of its own. Their lines are `v1`, `v2`, ... in the order in
 * which their Services had them, so what is written twice, late, or over something newer can be told.
 */
export class MapHistory {
  readonly mistakes: string[] = [];
  events = 0;
  readonly #held = new Map<string, { readonly uid: string; readonly line: string }>();
  readonly #closing = new AbortController();
  #following: Promise<void> | undefined;

  static async start(client: ApiClient): Promise<MapHistory> {
    const history = new MapHistory();
    const { metadata, items } = await client.json<{
      readonly metadata: { readonly resourceVersion: string };
      readonly items: readonly MapEvent['object'][];
    }>({ path: PATH });
    for (const object of items) history.#take({ type: 'ADDED', object });
    history.#following = history.#follow(client, metadata.resourceVersion);
    return history;
  }

  async close(): Promise<void> {
    this.#closing.abort();
    await this.#following;
  }

  async #follow(client: ApiClient, resourceVersion: string): Promise<void> {
    const { signal } = this.#closing;
    const call = { path: PATH, query: { watch: '1', resourceVersion, timeoutSeconds: '3600' }, signal };
    try {
      for await (const lines of linesOf(await client.stream(call, 3_600_000)))
        for (const line of lines.filter((text) => text !== '')) this.#take(JSON.parse(line) as MapEvent);
    } catch (error) {
      if (signal.aborted) return;
      this.mistakes.push(`the history ended: ${String(error)}`);
    }
  }

  #take({ type, object: { metadata, data = {} } }: MapEvent): void {
    const { name, uid } = metadata;
    if (OTHERS.includes(name)) return;
    this.events++;
    const line = data['line'] ?? '';
    const held = this.#held.get(name);
    if (type === 'DELETED') return void this.#held.delete(name);
    this.#held.set(name, { uid, line });
    if (held === undefined) return;
    if (held.line === line) this.mistakes.push(`${name} was written again with ${line}`);
    else if (ordinal(line) < ordinal(held.line)) this.mistakes.push(`${name} went back from ${held.line} to ${line}`);
  }
}

function ordinal(line: string): number {
  return Number(line.slice(1));
}
