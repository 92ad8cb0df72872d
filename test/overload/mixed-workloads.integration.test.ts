// OVERLOAD_SEED chooses the first history, and OVERLOAD_RUNS their number. Each fifth has no stalling namespace.
import { setTimeout as delay } from 'node:timers/promises';
import { expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { closeAtEnd } from '../support/cleanup.js';
import { Clients } from './clients.js';
import { startSampling, violationsOf } from './oracle.js';
import { openSite } from './site.js';
import { MOVING, ORDINARY, STALLS } from './workloads.js';

const MEMORY = 256 << 20;
const NAMESPACES = ['blog', 'chat', 'shop'];
const STALLING = 'video';
/** Longer than a proxy would wait before it takes a stream for stalled. */
const HOLD_MS = 6_000;

const first = Number(process.env['OVERLOAD_SEED'] ?? 0);
const seeds = Array.from({ length: Number(process.env['OVERLOAD_RUNS'] ?? 2) }, (_, at) => first + at);
const STALL_NAMES = [...Object.keys(STALLS), 'no stall'];

const histories = fc.record({
  owners: fc.array(fc.constantFrom(...NAMESPACES), { minLength: 10, maxLength: 10 }),
  stallAfterMs: fc.nat(1_500),
  reloadsAfterMs: fc.array(fc.nat(4_000), { maxLength: 2 }),
});

it.each(seeds.map((seed) => [seed, STALL_NAMES[seed % STALL_NAMES.length]]))(
  'history %i, with %s, costs no ordinary request',
  async (seed, stall) => {
    const [{ owners, stallAfterMs, reloadsAfterMs }] = await fc.sample(histories, { seed, numRuns: 1, unbiased: true });
    const site = await openSite([...NAMESPACES, STALLING], MEMORY);
    const stopSampling = closeAtEnd(startSampling(site, await site.metric('proxy_socket_limit')));
    const running: Clients[] = [];
    const start = (namespace, name, workload) => {
      const clients = new Clients(site, namespace, name);
      closeAtEnd(() => clients.stop());
      running.push(clients);
      return workload(clients);
    };

    for (const [at, [name, workload]] of Object.entries(ORDINARY).entries()) void start(owners[at], name, workload);
    for (const [name, workload] of Object.entries(MOVING)) void start(STALLING, name, workload);
    const reload = async () => {
      for (const pauseMs of reloadsAfterMs) await delay(pauseMs).then(site.reload);
    };
    await Promise.all([reload(), delay(stallAfterMs).then(() => start(STALLING, stall, STALLS[stall] ?? String))]);
    await delay(HOLD_MS);

    const samples = stopSampling();
    const failures = running.flatMap((clients) => clients.failures);
    expect(violationsOf(site, samples, failures, stall in STALLS ? STALLING : 'none')).toEqual([]);
    // Otherwise the stall was too small to test anything.
    expect(failures.length > 0).toBe(stall in STALLS);
  },
);
