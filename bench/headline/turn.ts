// What is measured of one controller between its start and its stop.
import { setTimeout as sleep } from 'node:timers/promises';
import { askHttp, inTurn, POLL_MS, timeCreate, timeDelete, timeEndpointChange } from '../creation/applications.js';
import type { Controller } from '../creation/controllers.js';
import { untilIdle, usageOf } from '../creation/process-usage.js';
import { placeOf } from '../data.js';
import type { KubeStore } from '../kube-store.js';
import { timeUntil } from '../time-until.js';
import { HTTP_PORT } from '../tls/traffic.js';
import { runWrk } from '../wrk.js';

export const FIGURES = {
  create: { unit: 'ms', label: 'New Ingress, until it answers over TLS' },
  endpoint: { unit: 'ms', label: 'New endpoint, until the Pod answers' },
  delete: { unit: 'ms', label: 'Deleted Ingress, until the first 404' },
  cpu: { unit: 'ms', label: 'CPU time for one such change' },
  edit: { unit: 'ms', label: 'Annotation edit that needs a reload' },
  request: { unit: 'µs', label: 'CPU time for one request' },
  start: { unit: 'ms', label: 'Start, until the last host answers' },
  memory: { unit: 'MiB', label: 'Memory of controller and proxy' },
} as const;

export type Figure = keyof typeof FIGURES;

export type Turn = Readonly<Record<Figure, readonly number[]>> & {
  /** During the changes that should need none. */
  readonly reloads: number;
};

/** The numbers of applications that no other turn uses. */
export interface Workload {
  /** These have no Ingress yet. */
  readonly created: readonly number[];
  readonly edited: readonly number[];
  readonly sendsRequests: boolean;
}

const NEW_POD = '10.200.0.1';

export async function measureTurn(store: KubeStore, controller: Controller, workload: Workload): Promise<Turn> {
  try {
    const changes = await measureChanges(store, controller, workload.created);
    const edit = await inTurn(workload.edited, (number) => timeLoneEdit(store, controller, number));
    const request = workload.sendsRequests ? [await cpuMicrosPerRequest(controller)] : [];
    return { ...changes, edit, request, start: [controller.startMs] };
  } finally {
    await controller.stop();
  }
}

async function measureChanges(
  store: KubeStore,
  controller: Controller,
  numbers: readonly number[],
): Promise<Omit<Turn, 'edit' | 'request' | 'start'>> {
  const reloadsBefore = await controller.reloads();
  const before = (await usageOf(controller.pids)).own;
  let latest = before;
  let peakMiB = before.mib;
  // Reading the memory of a process holds it up, so that is done between the timed changes.
  const timeEach = async (change: (number: number) => Promise<number>): Promise<number[]> => {
    const times = await inTurn(numbers, change);
    latest = (await usageOf(controller.pids)).own;
    peakMiB = Math.max(peakMiB, latest.mib);
    return times;
  };

  const times = {
    create: await timeEach((number) => timeCreate(store, number)),
    endpoint: await timeEach((number) => timeEndpointChange(store, number, NEW_POD)),
    delete: await timeEach((number) => timeDelete(store, number)),
  };
  return {
    ...times,
    cpu: [(latest.cpuMs - before.cpuMs) / Object.values(times).flat().length],
    memory: [peakMiB],
    reloads: (await controller.reloads()) - reloadsBefore,
  };
}

/** Turns on cookie affinity after a quiet period, and waits for the cookie. */
async function timeLoneEdit(store: KubeStore, controller: Controller, number: number): Promise<number> {
  await Promise.all([sleep(controller.quietMs), untilIdle(controller.pids)]);
  const cookie = `session${number}`;
  const edited = controller.withAffinity(number, cookie);
  const setsCookie = async (): Promise<boolean> => (await askHttp(number)).cookie?.startsWith(`${cookie}=`) === true;
  return timeUntil(() => store.put(edited), setsCookie, POLL_MS);
}

/** Requests per second would measure the client and the Pods, which share the machine. */
async function cpuMicrosPerRequest({ pids }: Controller): Promise<number> {
  await untilIdle(pids);
  const before = (await usageOf(pids)).own.cpuMs;
  const { requests } = await runWrk(`http://127.0.0.1:${HTTP_PORT}/v0`, ['-H', `Host: ${placeOf(0).host}`]);
  const cpuMs = (await usageOf(pids)).own.cpuMs - before;
  return (1000 * cpuMs) / requests;
}
