import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { delimiter, join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { findProgram } from '../../src/check/find-program.js';
import { findHaproxy } from '../../test/cases/checker-shim.js';
import { cacheRoot } from '../../test/e2e/setup/assets.js';
import { CLI } from '../../test/support/project.js';
import { ingressClass, type Manifest } from '../data.js';
import { type ApiServer, enableWebhook, startRendergate } from '../tls/live-cluster.js';
import { HTTP_PORT, HTTPS_PORT } from '../tls/traffic.js';
import { dependencies, ingressWithAffinity, isServed } from './applications.js';
import { untilIdle } from './process-usage.js';

/** An Ingress controller that serves the cluster and is idle. */
export interface Controller {
  readonly pids: readonly number[];
  /** From the start of its first process until the last application answered. */
  readonly startMs: number;
  /** So long after a change, the next one does not have to wait for a rate limit. */
  readonly quietMs: number;
  /** The application's object with the annotations that turn on cookie affinity. */
  withAffinity(number: number, cookie: string): Manifest;
  reloads(): Promise<number>;
  stop(): Promise<void>;
}

const START_LIMIT_MS = 900_000;
/** A little more than the default reload interval. */
const QUIET_MS = 3_200;
const TRAEFIK_PREFIX = join(cacheRoot(), 'traefik');
export const NO_TRAEFIK = `needs Traefik on PATH, or: micromamba create -y -p ${TRAEFIK_PREFIX} -c conda-forge traefik`;

export function findTraefik(): string | undefined {
  const found = findProgram('traefik', [process.env['PATH'], join(TRAEFIK_PREFIX, 'bin')].join(delimiter));
  return found.kind === 'found' ? found.path : undefined;
}

export function traefikVersion(program: string): string {
  const printed = execFileSync(program, ['version'], { encoding: 'utf8' });
  return /^Version:\s+v?(\S+)/m.exec(printed)?.[1] ?? 'of an unknown version';
}

/** Undefined if the HAProxy on PATH can add backends at run time. */
export function whyNoDynamicBackends(): string | undefined {
  const banner = execFileSync(findHaproxy() ?? 'haproxy', ['-v'], { encoding: 'utf8' });
  const [, major = 0, minor = 0] = /version (\d+)\.(\d+)/.exec(banner)?.map(Number) ?? [];
  if (major > 3 || (major === 3 && minor >= 4)) return undefined;
  return `needs HAProxy 3.4, not ${major}.${minor}; run it through scripts/with-haproxy-3.4.sh`;
}

/** @param cli The built program, by default that of this checkout. */
export async function runRendergate(api: ApiServer, last: number, cli: string = CLI): Promise<Controller> {
  await api.store.create([ingressClass()]);
  const started = performance.now();
  const { server, haproxy } = await startRendergate(api, { cli });
  const startMs = await msUntilServed(last, started);
  const disableWebhook = await enableWebhook(api, server);
  const pids = [server.pid, haproxy.pid];
  await untilIdle(pids);
  return {
    pids,
    startMs,
    quietMs: QUIET_MS,
    withAffinity: ingressWithAffinity,
    reloads: async () => (await haproxy.state()).reloads,
    stop: async () => {
      disableWebhook();
      await server.stop();
      await haproxy.stop();
      await api.store.remove(ingressClass());
    },
  };
}

export async function runTraefik({ plane, store }: ApiServer, last: number, program: string): Promise<Controller> {
  await store.create([{ ...ingressClass(), spec: { controller: 'traefik.io/ingress-controller' } }]);
  const args = [
    `--entrypoints.http.address=:${HTTP_PORT}`,
    `--entrypoints.https.address=:${HTTPS_PORT}`,
    '--entrypoints.https.http.tls=true',
    '--providers.kubernetesingress',
    // The default of 2 seconds would be most of what is measured.
    '--providers.providersthrottleduration=1ms',
    '--accesslog',
    '--global.checknewversion=false',
    '--global.sendanonymoususage=false',
  ];
  const started = performance.now();
  const child = spawn(program, args, { env: { KUBECONFIG: plane.kubeconfig }, stdio: ['ignore', 'ignore', 2] });
  const ended = once(child, 'exit');
  process.prependOnceListener('exit', () => child.kill('SIGKILL'));
  const startMs = await msUntilServed(last, started);
  const pids = [child.pid ?? 0];
  await untilIdle(pids);
  const stop = async (): Promise<void> => {
    child.kill('SIGKILL');
    await ended;
    await store.remove(ingressClass());
  };
  return { pids, startMs, stop, quietMs: 0, withAffinity: stickyService, reloads: () => Promise.resolve(0) };
}

/** Traefik reads these annotations from the Service. */
function stickyService(number: number, cookie: string): Manifest {
  const [service] = dependencies(number) as [{ readonly metadata: Manifest }];
  const annotations = {
    'traefik.ingress.kubernetes.io/service.sticky.cookie': 'true',
    'traefik.ingress.kubernetes.io/service.sticky.cookie.name': cookie,
  };
  return { ...service, metadata: { ...service.metadata, annotations } };
}

async function msUntilServed(number: number, started: number): Promise<number> {
  while (!(await isServed(number))) {
    if (performance.now() - started > START_LIMIT_MS) throw new Error('the controller did not serve its Ingresses');
    await setTimeout(50);
  }
  return performance.now() - started;
}
