import { hash } from 'node:crypto';
import { MAIN_FILE } from '../../config/render-config.js';
import { CANARY_BACKEND, CANARY_SERVER, DRAINING_COMMENT, lastResortName } from '../../config/shipped-contract.js';
import type { Publication } from '../publish/publication.js';
import { hasServers, splitSections } from '../runtime/sections.js';
import type { EndpointTable } from '../stream/endpoint-table.js';
import type { Withdrawal } from '../stream/messages.js';
import { type Backend, backendOf, ipOf, type Server, SERVER_LINE } from './pod-servers.js';

/** Which Pod addresses of a publication a proxy may use: all, none, or those that their Service has in a table. */
export type ConfirmedPods = 'all' | 'none' | EndpointTable;

/** Appended to the name of a release in which servers are disabled. */
export const UNCONFIRMED = '.unconfirmed';

/** Replaces it if the leader has named all of those servers. */
const WITHDRAWN = '.withdrawn';

interface KnownAddresses {
  /** Undefined while a leader confirms the publication. */
  readonly table: EndpointTable | undefined;
  /** The leader's withdrawals, by NAMESPACE/SERVICE and IP address. The oldest has the lowest rank. */
  readonly withdrawn: ReadonlyMap<string, { readonly state: Withdrawal[2]; readonly rank: number }>;
}

const NO_ENDPOINTS: EndpointTable = new Map();

export function releaseSuffix(pods: ConfirmedPods, variant: string | undefined): string {
  if (variant === undefined && pods !== 'none') return '';
  return pods === 'all' ? WITHDRAWN : UNCONFIRMED;
}

/** The publication without its unconfirmed and withdrawn Pods. `variant` is the digest of haproxy.cfg, if that had any. */
export async function withConfirmedPods(
  publication: Publication,
  pods: ConfirmedPods,
  withdrawals: readonly Withdrawal[] = [],
): Promise<{ readonly publication: Publication; readonly variant?: string }> {
  if (pods === 'all' && withdrawals.length === 0) return { publication };
  const published = (await publication.texts([MAIN_FILE])).flat().join('');
  const config = disablePodServers(published, pods, withdrawals);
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

/** Disables the unconfirmed and withdrawn Pods. A backend without Pods uses its last resort, which is the cluster IP. */
export function disablePodServers(
  config: string,
  confirmed: ConfirmedPods = 'none',
  withdrawals: readonly Withdrawal[] = [],
): string {
  const withdrawn = new Map(withdrawals.map(([service, ip, state], rank) => [`${service} ${ip}`, { state, rank }]));
  const table = confirmed === 'none' ? NO_ENDPOINTS : confirmed;
  const known = { table: table === 'all' ? undefined : table, withdrawn };
  const sections = splitSections(config);
  const backends = new Map(sections.filter(hasServers).map((section) => [section.name, backendOf(section)]));
  const texts = sections.map((section) => {
    const backend = hasServers(section) ? backends.get(section.name) : undefined;
    const main = backends.get(section.name.replace(CANARY_BACKEND, ''));
    return backend === undefined ? section.text : disableIn(section.text, backend, main ?? backend, known);
  });
  // Each section starts with a line break, and the first with one that the file does not have.
  return texts.join('').slice(1);
}

/** @param main The main backend of a canary's, and otherwise the same. */
function disableIn(text: string, backend: Backend, main: Backend, known: KnownAddresses): string {
  const { pods, lastResort, canaryAddress } = backend;
  const disabled = new Set(pods.filter((pod) => stateOf(pod, known) === 'gone'));
  // Without a cluster IP, the last resort repeats a Pod.
  const repeated = [...pods, ...main.pods].find(({ address }) => address === lastResort?.address);
  if (lastResort && repeated && stateOf(repeated, known) === 'gone') disabled.add(lastResort);
  const relieved = relievedPods(pods, known);
  if (disabled.size === 0 && relieved.length === 0) return text;

  const { table } = known;
  const lines = text.split('\n');
  // A leader that is only a little behind will soon publish the new Pods, so the others keep their sessions.
  if (table === undefined) return withDisabled(lines, [...disabled, ...relieved]);

  const own = pods.filter(({ name }) => !CANARY_SERVER.test(name));
  const leadsToMain = backend !== main && lastResort?.address === main.lastResort?.address;
  const clusterAddress = canaryAddress ?? (repeated || leadsToMain ? undefined : lastResort?.address);
  if (lastResort && clusterAddress !== undefined && areTooFewLeft(own, disabled, table)) {
    for (const pod of own) disabled.add(pod);
    disabled.delete(lastResort);
    const server = `  server ${lastResortName(clusterAddress)} ${clusterAddress}`;
    lines[lastResort.line] = lines[lastResort.line]?.replace(SERVER_LINE, server) ?? '';
  }
  // A held backend would keep using the Pods in these comments.
  return withDisabled(lines, [...disabled, ...relieved]).replace(DRAINING_COMMENT, '');
}

/** A table decides what is gone, because the leader may have been lost before an address returned. */
function stateOf(pod: Server, { table, withdrawn }: KnownAddresses): Withdrawal[2] | 'ready' {
  const state = withdrawn.get(keyOf(pod))?.state ?? 'ready';
  if (table === undefined) return state;
  if (table.get(pod.owner)?.has(ipOf(pod.address)) !== true) return 'gone';
  return state === 'gone' ? 'ready' : state;
}

/**
 * The terminating Pods whose requests the other Pods of their Service can take. This proxy knows no new Pod, so half of
 * the old ones go on serving. Those that began first will stop first.
 */
function relievedPods(pods: readonly Server[], known: KnownAddresses): readonly Server[] {
  const terminating = pods.filter((pod) => stateOf(pod, known) === 'terminating');
  const rankOf = (pod: Server): number => known.withdrawn.get(keyOf(pod))?.rank ?? 0;
  terminating.sort((a, b) => rankOf(a) - rankOf(b));

  const services = new Set(terminating.map(({ owner }) => owner));
  return [...services].flatMap((service) => {
    const all = pods.filter(({ owner }) => owner === service);
    const serving = all.filter((pod) => stateOf(pod, known) !== 'gone');
    const spare = Math.max(0, serving.length - Math.ceil(all.length / 2));
    return terminating.filter(({ owner }) => owner === service).slice(0, spare);
  });
}

function keyOf({ owner, address }: Server): string {
  return `${owner} ${ipOf(address)}`;
}

function withDisabled(lines: readonly string[], servers: readonly Server[]): string {
  const disabled = new Set(servers.map(({ line }) => line));
  return lines.map((line, at) => (disabled.has(at) ? `${line} disabled` : line)).join('\n');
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
