import { backendRef } from '../controller/gateway-objects.js';
import { ingress, rule, tlsSecret } from '../support/objects.js';
import type { Random } from '../fuzz/random.js';
import { application, FAULT_KINDS, type FaultKind } from './faulty-objects.js';
import type { HostileObjects } from './hostile-objects.js';
import { REFUSED_BY_HAPROXY } from './hostile-values.js';
import { unusablePairs } from './keys.js';
import { largeObjects, manySourceRanges } from './large-objects.js';
import { type Choices, DELEGATED_PATH, HOSTILE_LISTENERS, SERVICES } from './model.js';
import { annotated, type Annotations, HOSTILE, route, service, site, times } from './objects.js';
import { MOVED_HOST } from './shared-sites.js';
import { Violation } from './violation.js';
import type { Change, World } from './world.js';

export interface Context {
  readonly world: World;
  readonly random: Random;
  readonly hostile: HostileObjects;
  /** Returns a name that this history has not used. */
  newName(): string;
}

interface Step {
  /** The expensive steps are rare. */
  readonly weight: number;
  run(context: Context): Promise<void>;
}

const REFUSED_SETTINGS = [
  { defaults: { 'timeout server': '5 parsecs' } },
  { global: { 'no-such-keyword': true } },
  { trustedProxies: ['not a network'] },
];

const ROUTE_ACCESS_RULES: readonly Annotations[] = [
  { 'rendergate.dev/allow-source-range': '192.0.2.0/24' },
  { 'rendergate.dev/deny-source-range': '127.0.0.0/8' },
  { 'rendergate.dev/auth-secret': 'missing' },
  { 'nginx.ingress.kubernetes.io/whitelist-source-range': '192.0.2.0/24' },
  { 'nginx.ingress.kubernetes.io/enable-modsecurity': 'true' },
  { 'haproxy.org/allow-list': '192.0.2.0/24' },
];
const ACCESS_RULES = [...ROUTE_ACCESS_RULES, { 'rendergate.dev/allow-source-range': '192.0.2.0/24, not-an-address' }];

export const STEPS = {
  store: { weight: 300, run: store },
  delete: { weight: 30, run: remove },
  'listener-secret': { weight: 50, run: breakListenerSecret },
  'restrict-ingress': { weight: 40, run: restrictIngress },
  'restrict-route': { weight: 20, run: restrictRoute },
  'take-host': { weight: 40, run: takeHost },
  'expose-secret': { weight: 20, run: exposeSecret },
  bulk: { weight: 12, run: bulk },
  'size-limit': { weight: 6, run: storeLargeObjects },
  'size-denial': { weight: 1, run: denyForSize },
  roll: { weight: 100, run: ({ world, random }) => world.publish({ roll: someServices(random), needsNoReload: true }) },
  churn: { weight: 50, run: churn },
  weights: { weight: 50, run: changeWeights },
  renew: { weight: 30, run: renew },
  edit: { weight: 70, run: edit },
  'pending-reload': { weight: 20, run: rollDuringPendingReload },
  release: { weight: 20, run: release },
  'idle-clients': { weight: 20, run: rollAfterReload },
  restart: { weight: 4, run: restart },
  'refused-setting': { weight: 2, run: refuseSetting },
} as const satisfies Record<string, Step>;

export type StepName = keyof typeof STEPS;
export const STEP_NAMES = Object.keys(STEPS) as StepName[];

// The hostile tenant

async function store({ world, random, hostile }: Context): Promise<void> {
  await world.store(
    times(1 + random.int(5), () => hostile.any()),
    anyPath(random),
  );
  await world.publish({ roll: someServices(random), ...(random.chance(20) && { choices: someEdit(world, random) }) });
}

/** It keeps the Service `vault`, so that an open route to it answers 200. */
async function remove({ world, random }: Context): Promise<void> {
  const stored = world.installation.store.list(HOSTILE).filter(({ metadata }) => !metadata.name.startsWith('vault'));
  world.remove(random.some(stored, 30));
  await world.publish({ roll: someServices(random) });
}

async function breakListenerSecret({ world, random, hostile }: Context): Promise<void> {
  const secret = hostile.tlsSecret(random.pick(HOSTILE_LISTENERS));
  if (random.chance(25)) world.remove([secret]);
  else await world.store([secret], anyPath(random));
  await world.publish();
}

/** An open Ingress gets an access rule together with a fault, or after one. Its open revision must leave service. */
async function restrictIngress({ world, random, newName }: Context): Promise<void> {
  const name = newName();
  const host = `${name}.vault.test`;
  const revision = (annotations: Annotations): object => site(`${HOSTILE}/${name}`, host, 'vault', annotations);
  const fault = random.pick([...REFUSED_BY_HAPROXY, { 'body-size-max': 'much' }, {}]);
  for (const annotations of random.chance(50) ? [{}] : [{}, fault]) {
    await world.store([revision(annotations)]);
    await world.publish();
  }
  const denials = await world.store([annotated(revision(fault), random.pick(ACCESS_RULES))], anyPath(random));
  if (denials.length === 0) world.guarded.push({ host });
  await world.publish();
}

async function restrictRoute({ world, random, newName }: Context): Promise<void> {
  const name = newName();
  const host = `${name}.vault.test`;
  const open = route(`${HOSTILE}/${name}`, 'http', host, 'vault');
  if (random.chance(50)) {
    await world.store([open]);
    await world.publish();
  }
  const denials = await world.store([annotated(open, random.pick(ACCESS_RULES))], anyPath(random));
  if (denials.length === 0) world.guarded.push({ host, gatewayPort: 80 });
  await world.publish();
}

/** The hostile tenant asks for a path, a challenge or the certificate of an innocent host, or for all that is left of it. */
async function takeHost({ world, random, newName }: Context): Promise<void> {
  const name = newName();
  const title = `${HOSTILE}/${name}`;
  // A listener of the shared Gateway serves the tenant's key for *.shop.test, so it may renew that certificate.
  const path = random.pick([`/${name}`, world.hasSharedGateway ? `/${name}` : `/.well-known/acme-challenge/${name}`]);
  const forward = [{ matches: [{ path: { type: 'PathPrefix', value: path } }], backendRefs: [backendRef('vault')] }];
  const ingressFor = (host: string, annotations: Annotations = {}, named = host): object =>
    ingress(
      HOSTILE,
      name,
      { rules: [rule(named, ['Prefix', path, 'vault'])], tls: [{ hosts: [host], secretName: 'tls' }] },
      annotations,
    );
  const host = random.pick(['www.shop.test', 'admin.shop.test', 'archive.blog.test', 'outside.shop.test']);
  const wildcard = host.replace(/^\w+/, '*');
  const opening = { 'rendergate.dev/delegate-hosts': `${wildcard}=*` };
  const isOfRoute = /^(archive|outside)/.test(host);
  const attempts = [
    ingressFor(host),
    ingressFor(host, { 'server-alias': host }, `${name}.vault.test`),
    route(title, 'http', host, forward),
    annotated(route(title, 'http', wildcard, forward), opening),
  ];
  const object = random.pick(attempts);
  await world.store([object], anyPath(random));
  world.contested.push({ host, path, ...(isOfRoute && { gatewayPort: 80 }) });
  if (object !== attempts.at(-1)) world.contested.push({ host, path, ...(!isOfRoute && { gatewayPort: 80 }) });
  world.contested.push({ host, path, certificates: [] });
  await world.publish();
}

/** A claim with a bad Secret loses to an innocent Ingress, which then gives up the host. */
async function exposeSecret({ world, random, newName }: Context): Promise<void> {
  const name = newName();
  const title = `${HOSTILE}/${name}`;
  const secret = tlsSecret(title, random.pick(unusablePairs(world.keys)));
  await world.store([secret, site(title, world.choices.movingHost, 'app', {}, name)], anyPath(random));
  await world.publish();
  await world.publish({ choices: { movingHost: `${name}.shop.test` } });
}

async function bulk(context: Context): Promise<void> {
  const { random } = context;
  const kinds = random.chance(40) ? FAULT_KINDS : [random.pick(FAULT_KINDS)];
  await storeFaults(context, kinds, random.pick([18, 18, 18, 48]));
  await churn(context, { hasOnlyKnownFaults: true });
}

async function storeFaults({ world, random }: Context, kinds: readonly FaultKind[], count: number): Promise<void> {
  const kindOf = (index: number): FaultKind => kinds[index % kinds.length] as FaultKind;
  if (random.chance(50)) {
    await world.store(times(count, (index) => application(world.keys, kindOf(index), index)).flat());
    await world.publish();
  }
  const variant = random.chance(50) ? random.int(100) : undefined;
  world.trace.push(`  ${count} applications with faults in: ${kinds.join(', ')} (variant ${variant ?? 'mixed'})`);
  await world.store(
    times(count, (index) => application(world.keys, kindOf(index), index, variant ?? random.int(100))).flat(),
  );
  await world.publish(random.chance(60) ? { choices: someEdit(world, random) } : {});
}

async function storeLargeObjects({ world, random }: Context): Promise<void> {
  const [name, make] = random.pick(Object.entries(largeObjects(world.keys, world.network)));
  world.trace.push(`  at the limit: ${name}`);
  await world.store(make(), anyPath(random));
  await world.publish({ roll: someServices(random) });
}

async function denyForSize({ world }: Context): Promise<void> {
  const [denial] = await world.store([manySourceRanges()], 'webhook');
  // A review that was not judged says nothing about the object.
  if (denial !== undefined && !/allow-source-range|not judged/.test(denial))
    throw new Violation('reporting', `a denial for size does not name the field: ${denial}`);
  await world.publish();
}

/** Only endpoints change, so no faulty object has a reason to be checked again. */
async function churn({ world, random, hostile }: Context, change: Change = {}): Promise<void> {
  await world.store([hostile.slice('app')]);
  await world.publish({ roll: someServices(random), ...change });
}

// The innocent tenants

async function changeWeights({ world, random, newName }: Context): Promise<void> {
  if (random.chance(25)) {
    // A long line in the map that holds every tenant's weights.
    const matches = [{ queryParams: [{ name: 'token', value: 'aB3x'.repeat(250) }] }];
    const rules = [{ matches, backendRefs: [backendRef('app')] }];
    await world.store([route(`${HOSTILE}/${newName()}`, 'http', 'a.evil.test', rules)]);
    await world.publish();
  }
  const weight = (): number => random.pick([0, 10, 50, 100]);
  await world.publish({ choices: { weight: weight(), canaryWeight: weight() }, needsNoReload: true });
}

async function renew({ world, random }: Context): Promise<void> {
  const certificate = random.pick(([0, 1, 2] as const).filter((index) => index !== world.choices.certificate));
  await world.publish({ choices: { certificate }, needsNoReload: true });
}

async function edit({ world, random }: Context): Promise<void> {
  await world.publish({ choices: someEdit(world, random) });
  if (world.hasSharedGateway) await move(world);
}

/** A host moves from its Ingress to a route and back, in both ways. It must lose no request, and keep its allow list. */
async function move(world: World): Promise<void> {
  for (const stage of ['both', 'route preferred', 'both', 'route', 'both'] as const)
    await world.publish({ choices: { stage }, focus: [MOVED_HOST] });
}

/** The first reload starts the interval for which the second one waits. */
async function rollDuringPendingReload(context: Context): Promise<void> {
  const focus = ['canary.shop.test', 'external.shop.test', 'outside.shop.test'];
  await causeReload(context, { focus });
  await causeReload(context, { focus, roll: { 'shop/next': 1 + context.random.int(2), 'blog/v1': 1 } });
}

/** Each change replaces all Pods while its reload waits for the interval, and must lose no request. */
async function release(context: Context): Promise<void> {
  const { world, newName } = context;
  const change = { focus: ['www.shop.test', 'news.shop.test'], roll: { 'shop/web': 1 } };
  await causeReload(context, { choices: { isNewsRestricted: false } });
  await causeReload(context, { ...change, choices: { release: world.choices.release + 1 } });
  const rules = [rule('www.shop.test', ['Prefix', DELEGATED_PATH, 'app'])];
  await world.store([ingress(HOSTILE, newName(), { rules }, { 'allow-source-range': '192.0.2.0/24' })]);
  await causeReload(context, change);
  await causeReload(context, { ...change, drains: true, choices: { isNewsRestricted: true } });
}

async function rollAfterReload(context: Context): Promise<void> {
  await context.world.withIdleClients(async () => {
    await causeReload(context, {});
    await context.world.publish({ roll: Object.fromEntries(SERVICES.map((name) => [name, 1])), needsNoReload: true });
  });
}

/** HAProxy 3.4 adds a backend without a reload, unless it needs a new profile. A new timeout does. */
async function causeReload({ world, random, newName }: Context, change: Change): Promise<void> {
  const name = newName();
  const annotations = { 'timeout-server': `${61_000 + random.int(1_000_000)}ms` };
  await world.store([site(`${HOSTILE}/${name}`, `${name}.evil.test`, 'app', annotations)]);
  await world.publish(change);
}

// The operator

async function restart(context: Context): Promise<void> {
  const { world, random } = context;
  await storeFaults(context, FAULT_KINDS, 18);
  await world.publish();
  await world.restart(random.pick(['SIGTERM', 'SIGKILL']), { hasOnlyKnownFaults: true });
  await churn(context, { hasOnlyKnownFaults: true });
}

async function refuseSetting({ world, random }: Context): Promise<void> {
  const { installation } = world;
  const setting = random.pick(REFUSED_SETTINGS);
  const reported = (): Promise<void> =>
    installation.until('rendergate_config_rejected', async () => (await installation.counters()).isConfigRejected);
  await world.configure(setting, reported);
  await world.publish({ roll: someServices(random), needsNoReload: true });
  await world.restart(random.pick(['SIGTERM', 'SIGKILL']));
  await world.operate(reported);
  await world.publish({ choices: { hasPreview: !world.choices.hasPreview } });
  const timeout = `${61_000 + random.int(1_000_000)}ms`;
  await world.configure({ defaults: { 'timeout server': timeout }, sharedBackends: random.chance(50) }, () =>
    installation.until('the corrected setting', () => installation.published('haproxy.cfg').includes(timeout)),
  );
  await world.store([service(`${HOSTILE}/other`)]);
  await world.publish();
}

function someServices(random: Random): NonNullable<Change['roll']> {
  return Object.fromEntries(random.some(SERVICES, 35).map((name) => [name, 1 + random.int(2)]));
}

function someEdit({ choices }: World, random: Random): Partial<Choices> {
  return random.pick([
    { isNewsRestricted: !choices.isNewsRestricted },
    { hasPreview: !choices.hasPreview },
    { gatewayRevision: choices.gatewayRevision + 1 },
  ]);
}

function anyPath(random: Random): 'webhook' | 'direct' {
  return random.chance(40) ? 'webhook' : 'direct';
}
