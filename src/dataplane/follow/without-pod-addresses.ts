import { hash } from 'node:crypto';
import { MAIN_FILE } from '../../config/render-config.js';
import {
  CANARY_BACKEND,
  CANARY_SERVER,
  DRAINING_COMMENT,
  ENDPOINTS_COMMENT,
  FIXED_ADDRESS,
  LAST_RESORT,
  lastResortName,
  namespaceOfBackend,
} from '../../config/shipped-contract.js';
import type { Publication } from '../publish/publication.js';
import { hasServers, type Section, splitSections } from '../runtime/sections.js';
import type { EndpointTable } from '../stream/endpoint-table.js';

/** Which Pod addresses of a publication a proxy may use: all, none, or those that their Service has in a table. */
export type ConfirmedPods = 'all' | 'none' | EndpointTable;

/** Appended to the name of a release in which servers are disabled. */
export const UNCONFIRMED = '.unconfirmed';

/** A server with an IP address, as the shipped templates write it. */
const SERVER_LINE = /^[ \t]*server (\S+) ((?:[\d.]+|\[[\da-fA-F:.]+\]):\d+)(?= |$)/;

interface Server {
  /** The number of its line in the section. */
  readonly line: number;
  readonly name: string;
  readonly address: string;
  /** Its key in an EndpointTable. Earlier releases do not name the Service, so its backend's namespace stands for it. */
  readonly owner: string;
}

interface Backend {
  readonly pods: readonly Server[];
  readonly lastResort: Server | undefined;
  /** The cluster IP of a canary whose last resort leads to the main Service. */
  readonly canaryAddress: string | undefined;
}

/** The publication without its unconfirmed Pods. `variant` is the digest of haproxy.cfg, if that had any. */
export async function withConfirmedPods(
  publication: Publication,
  pods: ConfirmedPods,
): Promise<{ readonly publication: Publication; readonly variant?: string }> {
  if (pods === 'all') return { publication };
  const published = (await publication.texts([MAIN_FILE])).flat().join('');
  const config = disablePodServers(published, pods === 'none' ? undefined : pods);
  if (config === published) return { publication };

  const variant = hash('sha256', config);
  const list: Publication['list'] = async () => {
    const { files } = await publication.list();
    return { files: files.map((file) => (file.name === MAIN_FILE ? { ...file, digest: variant } : file)) };
  };
  const texts: Publication['texts'] = async (names) =>
    (await publication.texts(names)).map((blocks, at) => (names[at] === MAIN_FILE ? [config] : blocks));
  return { publication: { list, texts }, variant };
}

/** Disables the Pods that the table lacks. A backend without Pods uses its last resort, which is the cluster IP. */
export function disablePodServers(config: string, table: EndpointTable = new Map()): string {
  const sections = splitSections(config);
  const backends = new Map(sections.filter(hasServers).map((section) => [section.name, backendOf(section)]));
  const texts = sections.map((section) => {
    const backend = hasServers(section) ? backends.get(section.name) : undefined;
    const main = backends.get(section.name.replace(CANARY_BACKEND, ''));
    return backend === undefined ? section.text : disableIn(section.text, backend, main ?? backend, table);
  });
  // Each section starts with a line break, and the first with one that the file does not have.
  return texts.join('').slice(1);
}

/** @param main The main backend of a canary's, and otherwise the same. */
function disableIn(text: string, backend: Backend, main: Backend, table: EndpointTable): string {
  const { pods, lastResort, canaryAddress } = backend;
  const isWithdrawn = ({ owner, address }: Server): boolean => table.get(owner)?.has(ipOf(address)) !== true;
  const disabled = new Set(pods.filter(isWithdrawn));
  // Without a cluster IP, the last resort repeats a Pod.
  const repeated = [...pods, ...main.pods].find(({ address }) => address === lastResort?.address);
  if (lastResort && repeated && isWithdrawn(repeated)) disabled.add(lastResort);
  if (disabled.size === 0) return text;

  const lines = text.split('\n');
  const own = pods.filter(({ name }) => !CANARY_SERVER.test(name));
  const leadsToMain = backend !== main && lastResort?.address === main.lastResort?.address;
  const clusterAddress = canaryAddress ?? (repeated || leadsToMain ? undefined : lastResort?.address);
  if (lastResort && clusterAddress !== undefined && areTooFewLeft(own, disabled, table)) {
    for (const pod of own) disabled.add(pod);
    disabled.delete(lastResort);
    const server = `  server ${lastResortName(clusterAddress)} ${clusterAddress}`;
    lines[lastResort.line] = lines[lastResort.line]?.replace(SERVER_LINE, server) ?? '';
  }
  for (const { line } of disabled) lines[line] += ' disabled';
  // A held backend would keep using the Pods in these comments.
  return lines.join('\n').replace(DRAINING_COMMENT, '');
}

/**
 * The Pods that are left keep their sessions. But this proxy knows no new Pod, so they also take those Pods' requests.
 * Beyond twice their share, the cluster IP does better.
 */
function areTooFewLeft(pods: readonly Server[], disabled: ReadonlySet<Server>, table: EndpointTable): boolean {
  const left = pods.filter((pod) => !disabled.has(pod));
  const [first] = left;
  if (first === undefined) return true;
  return left.length < pods.length && 2 * left.length < (table.get(first.owner)?.size ?? 0);
}

function backendOf({ name: backend, text }: Section): Backend {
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

function ipOf(address: string): string {
  return address.replace(/^\[|\]?:\d+$/g, '');
}
