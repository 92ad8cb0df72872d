import { setTimeout as delay } from 'node:timers/promises';
import type { FollowerFacts } from '../../app/pod-facts.js';
import { type FollowerReport, parseFollowerReport } from '../../dataplane/follow/followers.js';
import { comparePositions, type Position } from '../../dataplane/publish/published-occurrence.js';
import { HAPROXY_NAME } from '../../install/manifest.js';
import type { Install } from '../live/install.js';
import { limitPeerWarnings } from './limit-peers.js';
import { type MemoryUse, memoryWarnings } from './memory.js';
import { overloadWarning } from './overload.js';
import { askPod, gaugesOf, healthOf, listPods, notReady, type Pod, portStateOf } from './pods.js';
import type { Findings, Problem, ProxyStatus } from './report.js';
import { publicationOf } from './servers.js';

interface Inspected {
  readonly proxy: ProxyStatus;
  readonly problem: Problem | undefined;
  readonly warnings?: readonly Problem[];
  readonly memory?: readonly MemoryUse[];
}

/** A proxy may wait 3 s between reloads, so it is stale only if it stays behind for longer. */
export const POLLS = 6;
export const POLL_MS = 1_000;

const FORBIDDEN =
  'the proxy may not read the Secrets with the published configuration; the leader still sends it updates, but no new proxy can start';

export async function proxyFindings(install: Install, leader?: Pod): Promise<Findings<ProxyStatus>> {
  const pods = await listPods(install, 'haproxy');
  if (pods?.length === 0) {
    const fix = `see kubectl -n ${install.namespace} get deployments,daemonsets,pods`;
    return {
      items: [],
      problems: [{ subject: HAPROXY_NAME, type: 'no proxy', cause: 'no request is served', fix }],
      warnings: [],
    };
  }
  const peerWarnings = limitPeerWarnings(install, pods ?? []);
  const down = await downFollowers(install, pods ?? []);
  const following = (pods ?? []).filter((pod) => !down.has(pod));
  const { reports, digests } = await awaitCurrent(install, following, leader);
  const inspected = await Promise.all(
    (pods ?? []).map(async (pod) => {
      const cause = down.get(pod);
      return cause === undefined
        ? inspect(install, pod, reports.get(pod), digests)
        : withoutFollower(install, pod, cause);
    }),
  );
  const ofMemory = memoryWarnings(inspected.flatMap(({ memory }) => memory ?? []));
  return {
    items: inspected.map(({ proxy }) => proxy),
    problems: inspected.flatMap(({ problem }) => problem ?? []),
    warnings: [...inspected.flatMap(({ warnings }) => warnings ?? []), ...(await peerWarnings), ...ofMemory],
  };
}

/** The Ready Pods whose follower does not work, each with the cause. */
async function downFollowers(install: Install, pods: readonly Pod[]): Promise<ReadonlyMap<Pod, string>> {
  const ready = pods.filter((pod) => pod.ready);
  const states = await Promise.all(ready.map((pod) => portStateOf(install, pod)));
  const down = new Map<Pod, string>();
  for (const [at, pod] of ready.entries()) {
    if (states[at] === 'closed')
      down.set(pod, 'the container follow is not running, so HAProxy serves without updates');
    // If no Pod answers, a NetworkPolicy is the likelier cause.
    if (states[at] === 'silent' && states.includes('open'))
      down.set(pod, 'the container follow does not answer, so HAProxy may serve without updates');
  }
  return down;
}

function withoutFollower({ namespace }: Install, { name, ready, restarts }: Pod, cause: string): Inspected {
  const fix = `see kubectl -n ${namespace} logs ${name} -c follow; if it lacks memory or CPU, raise haproxy.followerResources`;
  return {
    proxy: { name, ready, restarts, haproxyVersion: undefined, state: 'stale' },
    problem: { subject: `Pod ${name}`, type: 'follower down', cause, fix },
  };
}

/** Under constant change a proxy may never run the newest output, so any that was published during the wait counts. */
async function awaitCurrent(
  install: Install,
  pods: readonly Pod[],
  leader: Pod | undefined,
): Promise<{ readonly reports: ReadonlyMap<Pod, FollowerReport | undefined>; readonly digests: ReadonlySet<string> }> {
  const reports = new Map<Pod, FollowerReport | undefined>();
  const digests = new Set<string>();
  for (let poll = 0, behind = pods; poll < POLLS && behind.length > 0; poll++) {
    if (poll > 0) await delay(POLL_MS);
    const index = await publicationOf(install, leader);
    if (index !== undefined) digests.add(index.digest);
    const ask = async (pod: Pod): Promise<unknown> =>
      reports.set(pod, await askPod(install, pod, '/occurrence', parseFollowerReport));
    await Promise.all(behind.map(ask));
    const newest = index?.position && newestAfter(index.position, [...reports.values()]);
    if (newest?.digest !== undefined) digests.add(newest.digest);
    behind = behind.filter((pod) => runsOneOf(reports.get(pod), digests) === false);
  }
  return { reports, digests };
}

/** Without a leader only the Secrets can be read, and the stream may have brought the proxies further. */
function newestAfter(stored: Position, reports: readonly (FollowerReport | undefined)[]): FollowerReport | undefined {
  const ahead = reports.filter((report) => comparePositions(report?.position, stored) > 0);
  return ahead.sort((a, b) => comparePositions(b?.position, a?.position))[0];
}

/** Undefined if that is unknown. */
export function runsOneOf(report: FollowerReport | undefined, digests: ReadonlySet<string>): boolean | undefined {
  return report === undefined || digests.size === 0 ? undefined : digests.has(report.digest ?? report.previous ?? '');
}

async function inspect(
  install: Install,
  pod: Pod,
  report: FollowerReport | undefined,
  digests: ReadonlySet<string>,
): Promise<Inspected> {
  const { name, ready, restarts } = pod;
  const { checks, facts } = (await healthOf<FollowerFacts>(install, pod)) ?? {};
  const isCurrent = runsOneOf(report, digests);
  const gauges = checks && (await gaugesOf(install, pod));
  const reported = facts?.problem ?? report?.problem;
  const cause = reported ?? (isCurrent === false ? 'HAProxy has not loaded the published configuration' : undefined);
  const state = cause !== undefined ? 'stale' : isCurrent ? 'current' : 'unknown';
  if (ready && state === 'unknown' && install.gaps.size === 0) install.gaps.add(`Pod ${name} sent no valid report`);
  const proxy = { name, ready, restarts, haproxyVersion: report?.version, state } as const;
  const warnings = (facts?.warnings ?? []).map((warning) => linkWarning(install, pod, warning));
  const overload = gauges && overloadWarning(pod, gauges);
  if (overload !== undefined) warnings.push(overload);
  const memory: MemoryUse[] = [
    { pod, container: 'haproxy', bytes: gauges?.read('rendergate_proxy_memory_bytes') },
    { pod, container: 'follow', bytes: facts?.memoryBytes },
  ];
  if (!ready) return { proxy, warnings, memory, problem: notReady(install, pod, checks) };
  // A new Pod may not start either, so deleting this one is no fix.
  const fix =
    facts?.isForbidden === true
      ? "apply the install again to restore the proxies' RBAC rules"
      : `remove the cause, and the proxy catches up; see kubectl -n ${install.namespace} logs ${name} -c follow`;
  const subject = `Pod ${name}`;
  if (cause !== undefined) return { proxy, warnings, memory, problem: { subject, type: 'stale', cause, fix } };
  const forbidden = { subject, type: 'missing permission', cause: FORBIDDEN, fix };
  return { proxy, warnings, memory, problem: facts?.isForbidden === true ? forbidden : undefined };
}

function linkWarning({ namespace }: Install, { name }: Pod, cause: string): Problem {
  const fix = `restore the connection, and the proxy uses it again; see kubectl -n ${namespace} logs ${name} -c follow`;
  return { subject: `Pod ${name}`, type: 'connection lost', cause, fix };
}
