import { once } from 'node:events';
import { get, type IncomingMessage } from 'node:http';
import { text as readText } from 'node:stream/consumers';
import { ApiError } from '../../cluster/client/api-error.js';
import { type Component, NAME, selectorOf } from '../../install/manifest.js';
import { HEALTH_PORT } from '../../install/ports.js';
import type { HealthDocument } from '../../server/contract.js';
import { within } from '../../util/limited-signal.js';
import { systemErrorCode } from '../../util/system-error.js';
import type { Install } from '../live/install.js';
import type { PodStatus, Problem } from './report.js';

interface ContainerStatus {
  readonly name: string;
  readonly restartCount: number;
  readonly state?: { readonly waiting?: { readonly reason?: string } };
}

interface ApiPod {
  readonly metadata: { readonly name: string; readonly deletionTimestamp?: string; readonly generateName?: string };
  readonly spec?: {
    readonly nodeName?: string;
    readonly containers?: readonly {
      readonly name: string;
      readonly resources?: Partial<Record<'requests' | 'limits', { readonly memory?: string }>>;
      readonly ports?: readonly { readonly name?: string; readonly containerPort: number }[];
    }[];
  };
  readonly status?: {
    readonly phase?: string;
    readonly podIP?: string;
    readonly conditions?: readonly { readonly type: string; readonly status: string; readonly message?: string }[];
    readonly initContainerStatuses?: readonly ContainerStatus[];
    readonly containerStatuses?: readonly ContainerStatus[];
  };
}

export interface Pod extends PodStatus {
  readonly node: string | undefined;
  readonly address?: string | undefined;
  /** The same for the Pods of one ReplicaSet. */
  readonly template?: string | undefined;
  readonly healthPort: number;
  /** The port of HAProxy's metrics. */
  readonly statusPort?: number | undefined;
  /** The quantities of each container. */
  readonly memory: ReadonlyMap<string, { readonly request: string | undefined; readonly limit: string | undefined }>;
  /** What Kubernetes says about a Pod that is not ready. */
  readonly whyNotReady: string;
}

type ReadyCheck = HealthDocument['checks'][number];

export interface Health<Facts> {
  readonly checks: ReadonlyMap<string, ReadyCheck>;
  readonly facts: Facts | undefined;
}

const ANSWER_MS = 5_000;

/** Leaves out the Pods that have ended or are terminating. Undefined if they cannot be listed. */
export function listPods(install: Install, component: Component): Promise<readonly Pod[] | undefined> {
  const labels = Object.entries(selectorOf(component)).map(([label, value]) => `${label}=${value}`);
  const call = { path: `/api/v1/namespaces/${install.namespace}/pods`, query: { labelSelector: labels.join() } };
  return install.attempt(`the ${component} Pods`, async () => {
    const { items } = await install.client.json<{ readonly items: readonly ApiPod[] }>(call);
    const hasEnded = ({ metadata, status }: ApiPod): boolean =>
      metadata.deletionTimestamp !== undefined || status?.phase === 'Failed' || status?.phase === 'Succeeded';
    return items.filter((pod) => !hasEnded(pod)).map(podOf);
  });
}

function podOf({ metadata: { name, generateName }, spec, status = {} }: ApiPod): Pod {
  const { conditions = [], initContainerStatuses = [], containerStatuses = [] } = status;
  const containers = [...initContainerStatuses, ...containerStatuses];
  const waiting = containers.find(({ state }) => state?.waiting?.reason !== undefined);
  const unmet = conditions.find((condition) => condition.status === 'False' && condition.message !== undefined);
  // The chart value server.ports moves the port of a server.
  const health = spec?.containers?.find(({ name }) => name === NAME)?.ports?.find(({ name }) => name === 'health');
  const ports = spec?.containers?.flatMap((container) => container.ports ?? []);
  return {
    name,
    node: spec?.nodeName,
    address: status.podIP,
    template: generateName,
    memory: new Map(
      spec?.containers?.map(({ name, resources }) => [
        name,
        { request: resources?.requests?.memory, limit: resources?.limits?.memory },
      ]),
    ),
    healthPort: health?.containerPort ?? HEALTH_PORT,
    statusPort: ports?.find(({ name }) => name === 'status')?.containerPort,
    ready: conditions.some((condition) => condition.type === 'Ready' && condition.status === 'True'),
    restarts: containers.reduce((sum, { restartCount }) => sum + restartCount, 0),
    whyNotReady: waiting
      ? `its container ${waiting.name} is in ${waiting.state?.waiting?.reason}`
      : (unmet?.message ?? 'Kubernetes reports it as not ready'),
  };
}

/** Asks the Pod through the API server, so the user needs `get` on pods/proxy. */
function request(install: Install, pod: Pod, path: string, port: number = pod.healthPort): Promise<string> {
  const signal = AbortSignal.timeout(ANSWER_MS);
  if (install.isInCluster) return within(signal, requestDirectly(pod, port, path, signal));
  const target = `/api/v1/namespaces/${install.namespace}/pods/${pod.name}:${port}/proxy${path}`;
  return install.client.text({ path: target, signal });
}

/** Many clouds let the API server reach only the ports of webhooks. */
async function requestDirectly({ address }: Pod, port: number, path: string, signal: AbortSignal): Promise<string> {
  if (address === undefined) throw new Error('it has no address');
  const [response] = (await once(get({ host: address, port, path, signal, agent: false }), 'response')) as [
    IncomingMessage,
  ];
  return readText(response);
}

export async function askPod<T>(
  install: Install,
  pod: Pod,
  path: string,
  parse: (text: string) => T,
): Promise<T | undefined> {
  const ask = async (): Promise<T> => parse(await request(install, pod, path));
  // A Pod that is not ready is reported anyway.
  return pod.ready ? install.attempt(`the health of Pod ${pod.name}`, ask) : ask().catch(() => undefined);
}

/** A failure is no gap, because operators may close the status port or turn its metrics off. */
export async function askHaproxy(install: Install, pod: Pod, path: string): Promise<string | undefined> {
  if (pod.statusPort === undefined) return undefined;
  return request(install, pod, path, pod.statusPort).catch(() => undefined);
}

/** `closed`: the API server reaches the Pod, and nothing listens on its health port. */
export type PortState = 'open' | 'closed' | 'silent' | 'unknown';

export async function portStateOf(install: Install, pod: Pod): Promise<PortState> {
  try {
    await request(install, pod, '/livez');
    return 'open';
  } catch (error) {
    if (install.isInCluster && systemErrorCode(error) === 'ECONNREFUSED') return 'closed';
    if (error instanceof ApiError) return error.message.includes('connection refused') ? 'closed' : 'unknown';
    return error instanceof DOMException && error.name === 'TimeoutError' ? 'silent' : 'unknown';
  }
}

export function healthOf<Facts>(install: Install, pod: Pod): Promise<Health<Facts> | undefined> {
  return askPod(install, pod, '/readyz?verbose&output=json', (text) => {
    const { checks, facts } = JSON.parse(text) as HealthDocument<Facts>;
    return { checks: new Map(checks.map((check) => [check.name, check])), facts };
  });
}

/** The Pod's metrics at one moment. The name of a gauge includes its labels. */
export interface Gauges {
  readonly read: (gauge: string) => number | undefined;
  /** Whether the gauge is 1. */
  readonly isSet: (gauge: string) => boolean;
}

export async function gaugesOf(install: Install, pod: Pod): Promise<Gauges> {
  const lines = (await askPod(install, pod, '/metrics', (text) => text.split('\n'))) ?? [];
  const read = (gauge: string): number | undefined => {
    const line = lines.find((one) => one.startsWith(`${gauge} `));
    return line === undefined ? undefined : Number(line.slice(gauge.length));
  };
  return { read, isSet: (gauge) => read(gauge) === 1 };
}

export function notReady(install: Install, pod: Pod, checks: ReadonlyMap<string, ReadyCheck> | undefined): Problem {
  const failed = [...(checks?.values() ?? [])].find(({ passes }) => !passes);
  const fix = `see kubectl -n ${install.namespace} describe pod ${pod.name}, and its log`;
  return { subject: `Pod ${pod.name}`, type: 'not ready', cause: failed?.note ?? pod.whyNotReady, fix };
}
