import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { delimiter, join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { findProgram } from '../../src/check/find-program.js';
import { findHaproxy } from '../../test/cases/checker-shim.js';
import { cacheRoot } from '../../test/e2e/setup/assets.js';
import { CLI } from '../../test/support/project.js';
import { ingressClass } from '../data.js';
import { type ApiServer, enableWebhook, type Rendergate, startRendergate } from '../tls/live-cluster.js';
import { HTTP_PORT, HTTPS_PORT } from '../tls/traffic.js';
import { isServed } from './applications.js';
import { untilIdle } from './process-usage.js';

/** An Ingress controller that serves the cluster and is idle. */
export interface Controller {
  readonly pids: readonly number[];
  /** From the start of its first process until the last application answered. */
  readonly startMs: number;
  reloads(): Promise<number>;
  stop(): Promise<void>;
}

const START_LIMIT_MS = 900_000;
const TRAEFIK_PREFIX = join(cacheRoot(), 'traefik');
export const NO_TRAEFIK = `needs Traefik on PATH, or: micromamba create -y -p ${TRAEFIK_PREFIX} -c conda-forge traefik=3.7`;

export function findTraefik(): string | undefined {
  const found = findProgram('traefik', [process.env['PATH'], join(TRAEFIK_PREFIX, 'bin')].join(delimiter));
  return found.kind === 'found' ? found.path : undefined;
}

/** Undefined if the HAProxy on PATH can add backends at run time. */
export function whyNoDynamicBackends(): string | undefined {
  const banner = execFileSync(findHaproxy() ?? 'haproxy', ['-v'], { encoding: 'utf8' });
  const [, major = 0, minor = 0] = /version (\d+)\.(\d+)/.exec(banner)?.map(Number) ?? [];
  if (major > 3 || (major === 3 && minor >= 4)) return undefined;
  return `needs HAProxy 3.4, not ${major}.${minor}; run it through scripts/with-haproxy-3.4.sh`;
}

/** @param cli The built program, by default that of this checkout. */
export async function runRendergate(api: ApiServer, last: number, cli?: string): Promise<Controller> {
  const { server, haproxy, startMs, stop } = await startServing(api, last, cli);
  const disableWebhook = await enableWebhook(api, server);
  const pids = [server.pid, haproxy.pid];
  await untilIdle(pids);
  return {
    pids,
    startMs,
    reloads: async () => (await haproxy.state()).reloads,
    stop: () => {
      disableWebhook();
      return stop();
    },
  };
}

/** The `startMs` of a rendergate that is stopped at once. */
export async function timeStart(api: ApiServer, last: number, cli?: string): Promise<number> {
  const { startMs, stop } = await startServing(api, last, cli);
  await stop();
  return startMs;
}

async function startServing(
  api: ApiServer,
  last: number,
  cli: string = CLI,
): Promise<Rendergate & { readonly startMs: number; readonly stop: () => Promise<void> }> {
  await api.store.create([ingressClass()]);
  const started = performance.now();
  const running = await startRendergate(api, { cli });
  const startMs = await msUntilServed(last, started);
  const stop = async (): Promise<void> => {
    await running.server.stop();
    await running.haproxy.stop();
    await api.store.remove(ingressClass());
  };
  return { ...running, startMs, stop };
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
  return { pids, startMs, stop, reloads: () => Promise.resolve(0) };
}

async function msUntilServed(number: number, started: number): Promise<number> {
  while (!(await isServed(number))) {
    if (performance.now() - started > START_LIMIT_MS) throw new Error('the controller did not serve its Ingresses');
    await setTimeout(50);
  }
  return performance.now() - started;
}
