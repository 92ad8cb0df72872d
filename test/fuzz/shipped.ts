/**
 * Usage: node dist/test/fuzz/shipped.js [--histories N] [--seed S] [--every-field]
 *
 * Random histories of the shipped configuration, with Ingresses and with valid and damaged Gateway API objects. A warm
 * render must equal a cold one and a rebased review a new one, no template may throw a JavaScript error, and
 * no route may be quarantined, unless it would take another namespace's host.
 * With --every-field, each field of the Gateway API objects gets each wrong value once.
 */
import { parseArgs } from 'node:util';
import { isMainThread, Worker, workerData } from 'node:worker_threads';
import { refKey } from '../../src/render/protocol/keys.js';
import type { ObjectChange } from '../../src/render/protocol/objects.js';
import type { RenderContext } from '../../src/render/session/render-context.js';
import { Renderer } from '../../src/render/worker/renderer.js';
import { createCompartment, lockdownThread } from '../../src/template/compartment.js';
import { GATEWAY_GROUP } from '../controller/gateway-objects.js';
import { gatewayWorkload } from '../differential/gateway-workload.js';
import { routeKindsWorkload } from '../differential/route-kinds-workload.js';
import { issueKeyPairs, type KeyPairs, type Workload } from '../differential/workload.js';
import { compareWithCold } from './cold-render.js';
import { Comparison, Difference } from './comparison.js';
import { damage, damageEveryField } from './damage.js';
import { LongReview } from './long-review.js';
import { Random } from './random.js';
import { recordingContext } from './recording-host.js';

const STEPS = 60;
const COLD_EVERY = 10;
const TAKES_HOST = /would take \S+ from the namespace/;

const tally = { damaged: 0, compared: 0, rebased: 0, withRoutes: 0, failures: 0 };
const triedFields = new Set<string>();

// The certificate library changes Reflect, so the thread that has used it cannot be locked down.
if (isMainThread) {
  const options = { argv: process.argv.slice(2), workerData: await issueKeyPairs() };
  new Worker(new URL(import.meta.url), options).on('exit', (code) => (process.exitCode = code));
} else {
  runHistories(workerData as KeyPairs);
}

function runHistories(pairs: KeyPairs): void {
  const { values } = parseArgs({
    options: {
      histories: { type: 'string', default: '100' },
      seed: { type: 'string', default: '1' },
      'every-field': { type: 'boolean', default: false },
    },
  });
  const run = values['every-field'] ? tryEveryField : runHistory;
  lockdownThread();
  const context = recordingContext(createCompartment(), gatewayWorkload(new Random(0), pairs).config);
  for (let index = 0; index < Number(values.histories); index++) {
    const seed = Number(values.seed) + index;
    const random = new Random(seed);
    try {
      run(context, (seed % 2 === 0 ? gatewayWorkload : routeKindsWorkload)(random, pairs), random);
    } catch (error) {
      if (!(error instanceof Difference)) throw error;
      tally.failures++;
      console.error(`--histories 1 --seed ${seed}: ${error.message}`);
    }
  }
  console.log(JSON.stringify(tally));
  const checks = values['every-field'] ? tally.damaged : tally.compared;
  process.exitCode = tally.failures === 0 && checks > 0 ? 0 : 1;
}

function runHistory(context: RenderContext, workload: Workload, random: Random): void {
  const renderer = new Renderer(context);
  const objects = new Map(workload.initial.map((change) => [refKey(change), change]));
  store(renderer, [...objects.values()]);
  const review = new LongReview(renderer);
  const earlier: ObjectChange[] = [];
  for (let step = 1; step <= STEPS; step++) {
    let change = workload.next();
    if (change.text?.includes(GATEWAY_GROUP) && random.chance(60)) {
      change = { ...change, text: damage(random, change.text) };
      tally.damaged++;
    }
    // Taking an earlier change back gives a review that the history does not store.
    earlier.push(objects.get(refKey(change)) ?? { ...change, text: undefined });
    if (review.step(earlier.at(-2) ?? change)) tally.rebased++;
    // Quarantine serves an older revision, which a cold render does not have.
    if (store(renderer, [change])) objects.set(refKey(change), change);
    else store(renderer, [objects.get(refKey(change)) ?? { ...change, text: undefined }]);
    // A bad Secret that was left out stays out until it changes, even if nothing uses it any more.
    // A host that a change gave up can have a new owner by the time that the change is taken back. A cold render goes by age.
    for (const entry of renderer.quarantine
      .entries()
      .filter(({ alias, servedOld, reason }) => (alias === 'secrets' && !servedOld) || TAKES_HOST.test(reason))) {
      const { alias, namespace, name } = entry;
      objects.delete(refKey(entry));
      store(renderer, [{ alias, namespace, name, text: undefined }]);
    }
    if (step % COLD_EVERY !== 0) continue;
    compareWithCold(renderer, context, [...objects.values()], new Comparison());
    tally.compared++;
    if (renderer.acceptedFiles().some(({ text }) => text.includes('backend route:'))) tally.withRoutes++;
  }
}

function tryEveryField(context: RenderContext, workload: Workload): void {
  const renderer = new Renderer(context);
  store(renderer, workload.initial);
  for (let step = 1; step <= STEPS; step++) {
    const change = workload.next();
    const texts = change.text?.includes(GATEWAY_GROUP) ? damageEveryField(change.text, triedFields) : [];
    for (const text of texts) {
      store(renderer, [{ ...change, text }]);
      tally.damaged++;
    }
    store(renderer, [change]);
  }
}

/** Returns false if an object is quarantined. */
function store(renderer: Renderer, changes: readonly ObjectChange[]): boolean {
  const failure = (cause: unknown): Difference =>
    new Difference(`${JSON.stringify(cause)}\n  after ${changes.map(({ text }) => text ?? 'a deletion').join('\n')}`);
  renderer.stores.apply(changes);
  const reply = renderer.reconcile({ timeoutMs: undefined });
  if (reply.kind !== 'rendered') throw failure(reply);
  const wrong = reply.quarantined.find(
    ({ alias, reason }) => (alias.endsWith('routes') && !TAKES_HOST.test(reason)) || /\w+Error: /.test(reason),
  );
  if (wrong) throw failure(wrong.faults);
  renderer.accept(reply.render);
  return reply.quarantined.length === 0;
}
