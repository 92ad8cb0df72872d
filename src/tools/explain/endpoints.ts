import { CANARY_SERVER, LAST_RESORT, RESOLVING_SERVER } from '../../config/shipped-contract.js';
import { splitWords } from '../../haproxy/tokenize.js';

export interface Endpoints {
  /** As HOST:PORT. */
  readonly main: readonly string[];
  /** The servers with weight 0, which get only the requests that a canary rule selects. */
  readonly canary: readonly string[];
}

/** The servers of the named backends of a haproxy.cfg. */
export function readEndpoints(config: string, backends: ReadonlySet<string>): Map<string, Endpoints> {
  const found = new Map<string, Endpoints>();
  let section: { main: string[]; canary: string[] } | undefined;
  for (const line of config.split('\n')) {
    const [keyword, name = '', address, ...options] = splitWords(line) ?? [];
    if (keyword === 'backend' || keyword === 'listen') {
      section = backends.has(name) ? { main: [], canary: [] } : undefined;
      if (section !== undefined) found.set(name, section);
    } else if (keyword === 'peers' || keyword === 'ring') {
      // These sections have server lines too.
      section = undefined;
    } else if (
      keyword === 'server' &&
      address !== undefined &&
      !LAST_RESORT.test(name) &&
      !RESOLVING_SERVER.test(name)
    ) {
      const isCanary = options.some((word, at) => word === 'weight' && options[at + 1] === '0');
      // The server of an ExternalName Service has its host only in its name.
      const endpoint = address.startsWith('0.0.0.0:') ? name.replace(CANARY_SERVER, '') : address;
      section?.[isCanary ? 'canary' : 'main'].push(endpoint);
    }
  }
  return found;
}
