import { CANARY_SERVER, FIXED_ADDRESS, LAST_RESORT, RESOLVING_SERVER } from '../../config/shipped-contract.js';
import { splitWords } from '../../haproxy/tokenize.js';

export interface Endpoints {
  /** As HOST:PORT. */
  readonly main: readonly string[];
  /** The servers with weight 0, which get only the requests that a canary rule selects. */
  readonly canary: readonly string[];
}

export interface Server {
  readonly endpoint: string;
  readonly isCanary: boolean;
  /** It is no endpoint of an EndpointSlice. */
  readonly isFixed: boolean;
}

/** `peers` and `ring` sections have server lines too. */
const RELEVANT_LINE = /^[ \t]*(?:backend|listen|peers|ring|server)[ \t].*/gm;

/** The servers that get requests, for each backend in a haproxy.cfg or a part of it. */
export function readServers(config: string): Map<string, Server[]> {
  const found = new Map<string, Server[]>();
  let section: Server[] | undefined;
  for (const [line] of config.matchAll(RELEVANT_LINE)) {
    const [keyword, name = '', address, ...options] = splitWords(line) ?? [];
    if (keyword === 'backend' || keyword === 'listen') found.set(name, (section = []));
    else if (keyword === 'peers' || keyword === 'ring') section = undefined;
    else if (address !== undefined && !LAST_RESORT.test(name) && !RESOLVING_SERVER.test(name)) {
      // The server of an ExternalName Service has its host only in its name.
      const isExternal = address.startsWith('0.0.0.0:');
      section?.push({
        endpoint: isExternal ? name.replace(CANARY_SERVER, '') : address,
        isCanary: options.some((word, at) => word === 'weight' && options[at + 1] === '0'),
        isFixed: isExternal || line.endsWith(FIXED_ADDRESS) || !/^(?:[\d.]+|\[.*\]):\d+$/.test(address),
      });
    }
  }
  return found;
}

/** The servers of the named backends of a haproxy.cfg. */
export function readEndpoints(config: string, backends: ReadonlySet<string>): Map<string, Endpoints> {
  const named = [...readServers(config)].filter(([name]) => backends.has(name));
  const of = (servers: readonly Server[], isCanary: boolean): string[] =>
    servers.filter((server) => server.isCanary === isCanary).map(({ endpoint }) => endpoint);
  return new Map(named.map(([name, servers]) => [name, { main: of(servers, false), canary: of(servers, true) }]));
}
