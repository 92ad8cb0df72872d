import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  blockedSecrets,
  crashingChecker,
  type Fault,
  fullEtcd,
  proxyWithoutApi,
  silentApi,
  slowApi,
} from './faults.js';
import { eventually, type Installation, OWN } from './installation.js';
import { SHOP } from './shop-objects.js';

export interface Incident {
  readonly title: string;
  readonly fault: Fault;
  /** How long the fault lasts. */
  readonly seconds: number;
  /** The second of the fault at which an endpoint changes, and the seconds that rendergate has to serve that. */
  readonly change?: { readonly at: number; readonly within: number };
  /** Asserts more about rendergate during the fault, and returns what it saw. */
  readonly check?: (install: Installation, seconds: number) => Promise<string>;
}

/** Longer than the 60 s after which a proxy gives up addresses that nobody confirms. */
const PAST_CONFIRMATION = 75;

async function leaseStays(install: Installation, seconds: number): Promise<string> {
  const leader = await install.leader();
  await sleep(seconds * 1000);
  assert.equal(await install.leader(), leader, 'the Lease has moved');
  // The Lease does not show that its holder stopped leading and started again.
  const log = await install.kubectl('logs', leader, ...OWN, '-c=rendergate', `--since=${seconds}s`);
  assert.deepEqual(log.match(/.*stopped leading.*/g), null);
  return 'the Lease stayed';
}

/** One review may still take an open connection to the broken server. */
async function siblingTakesOver(install: Installation, seconds: number): Promise<string> {
  const leader = await install.leader();
  const refusals: unknown[] = [];
  let count = 0;
  for (const end = Date.now() + seconds * 1000; Date.now() < end; await sleep(1000)) {
    const name = `added-${++count}`;
    await install
      .kubectl('create', 'ingress', name, '-n', SHOP, '--class=rendergate', `--rule=${name}.test/*=ordinary:8080`)
      .catch((error) => refusals.push(error));
  }
  const result = `${refusals.length} of ${count} applies failed`;
  assert.ok(refusals.length <= 1, `${result}: ${refusals.at(-1)}`);
  assert.notEqual(await install.leader(), leader, 'the broken server keeps the Lease');
  await eventually(() => install.get(`added-${count}`), 10_000);
  return `${result}, and the Lease moved`;
}

export const INCIDENTS: Readonly<Record<string, Incident>> = {
  'full-etcd': { title: 'etcd is full', fault: fullEtcd, seconds: PAST_CONFIRMATION },
  'blocked-secrets': {
    title: "Another product's webhook blocks Secrets",
    fault: blockedSecrets,
    seconds: PAST_CONFIRMATION,
    change: { at: 0, within: 5 },
  },
  'slow-api': {
    title: 'API requests take 4 s',
    fault: slowApi,
    seconds: 60,
    // By then, both products have opened their watches again.
    change: { at: 40, within: 5 },
    check: leaseStays,
  },
  'silent-api': {
    title: 'API connections hang silently',
    fault: silentApi,
    seconds: PAST_CONFIRMATION,
    change: { at: 0, within: 50 },
  },
  'proxy-without-api': {
    title: 'One proxy loses only the API server',
    fault: proxyWithoutApi,
    seconds: PAST_CONFIRMATION,
    change: { at: 0, within: 5 },
  },
  'crashing-checker': {
    title: "The leader's checker crashes (Traefik has none)",
    fault: crashingChecker,
    seconds: 40,
    change: { at: 0, within: 25 },
    check: siblingTakesOver,
  },
};
