// Finds the servers of a backend that stand for Pods.
import {
  CANARY_SERVER,
  ENDPOINTS_COMMENT,
  FIXED_ADDRESS,
  LAST_RESORT,
  namespaceOfBackend,
} from '../../config/shipped-contract.js';
import type { Section } from '../runtime/sections.js';

/** A server with an IP address, as the shipped templates write it. */
export const SERVER_LINE = /^[ \t]*server (\S+) ((?:[\d.]+|\[[\da-fA-F:.]+\]):\d+)(?= |$)/;

export interface Server {
  /** The number of its line in the section. */
  readonly line: number;
  readonly name: string;
  readonly address: string;
  /** Its key in an EndpointTable. If a stored output names no Service, its backend's namespace stands for it. */
  readonly owner: string;
}

export interface Backend {
  readonly pods: readonly Server[];
  readonly lastResort: Server | undefined;
  /** The cluster IP of a canary whose last resort leads to the main Service. */
  readonly canaryAddress: string | undefined;
}

export function backendOf({ name: backend, text }: Section): Backend {
  const servers: Server[] = [];
  let owner = namespaceOfBackend(backend);
  let canaryAddress: string | undefined;
  for (const [line, content] of text.split('\n').entries()) {
    const [, service, clusterAddress] = ENDPOINTS_COMMENT.exec(content) ?? [];
    owner = service ?? owner;
    canaryAddress ??= clusterAddress;
    const [, name, address] = SERVER_LINE.exec(content) ?? [];
    if (name && address && !content.endsWith(FIXED_ADDRESS)) servers.push({ line, name, address, owner });
  }
  const lastResort = servers.find(({ name }) => LAST_RESORT.test(name));
  const isPod = (server: Server): boolean =>
    CANARY_SERVER.test(server.name) || (lastResort !== undefined && server !== lastResort);
  return { pods: servers.filter(isPod), lastResort, canaryAddress };
}

export function ipOf(address: string): string {
  return address.replace(/^\[|\]?:\d+$/g, '');
}
