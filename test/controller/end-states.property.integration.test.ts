import { expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { refKey } from '../../src/render/protocol/keys.js';
import type { ObjectChange } from '../../src/render/protocol/objects.js';
import '../support/seeded-fast-check.js';
import { assertNoneQuarantined, deleted, openCluster, stored } from './cluster.js';
import { FAMILIES, type Family, PLATFORM } from './end-states.js';

const PAIRS_PER_FAMILY = Number(process.env['END_STATE_PAIRS'] ?? 4);
/** The text of warnings that name a claim, without the claims that have a title. */
const UNTITLED_CLAIM = /^\S+ (loses|takes over) (?!(host|route|alias|address|port|the|TLS) )/;

const cluster = await openCluster(PLATFORM, { hostOwnership: { mode: 'first' } });
const live = new Map<string, { object: object; creationTimestamp: string }>();
let seconds = 0;

const idOf = (object: object): string => refKey(changeOf(object));
const isReviewed = (object: object): boolean => !changeOf(object).alias.startsWith('referenced');

function changeOf(object: object): ObjectChange {
  const change = stored(object);
  return (object as { type?: string }).type === 'Opaque' ? { ...change, alias: 'referencedSecrets' } : change;
}

/** The API server gives a new object the current time. */
function withAge(object: object): { metadata: { creationTimestamp: string } } {
  const now = new Date(Date.UTC(2026, 0, 1, 0, 0, seconds++)).toISOString().replace('.000', '');
  const { creationTimestamp = now } = live.get(idOf(object)) ?? {};
  return { ...object, metadata: { ...(object as { metadata: object }).metadata, creationTimestamp } };
}

async function store(objects: readonly object[]): Promise<void> {
  const changes = objects.map((object) => {
    const aged = withAge(object);
    live.set(idOf(object), { object, creationTimestamp: aged.metadata.creationTimestamp });
    return changeOf(aged);
  });
  await cluster.store(...changes);
}

async function denialsOf(object: object, operation?: 'DELETE'): Promise<string[]> {
  if (!isReviewed(object)) return [];
  const { allowed, message, warnings } = await cluster.review(withAge(object), operation);
  expect(warnings.filter((warning) => UNTITLED_CLAIM.test(warning))).toEqual([]);
  return allowed ? [] : [message];
}

async function prune(kept: readonly object[]): Promise<void> {
  const stale = [...live.values()].filter(({ object }) => !kept.map(idOf).includes(idOf(object)));
  for (const { object } of stale) expect(await denialsOf(object, 'DELETE')).toEqual([]);
  for (const { object } of stale) live.delete(idOf(object));
  if (stale.length > 0) await cluster.store(...stale.map(({ object }) => deleted(changeOf(object))));
}

/** Dry-runs all objects as Flux does, applies them one by one, and prunes. Stops at a denial, and returns the denials. */
async function commit(objects: readonly object[]): Promise<string[]> {
  const denials: string[] = [];
  for (const object of objects) denials.push(...(await denialsOf(object)));
  for (const object of objects) {
    if (denials.length === 0) denials.push(...(await denialsOf(object)));
    if (denials.length === 0) await store([object]);
  }
  if (denials.length > 0) return denials;
  await prune(objects);
  assertNoneQuarantined(cluster);
  return denials;
}

/** Stores a state without a review. The first object is the oldest. */
async function reset(objects: readonly object[]): Promise<void> {
  await prune([]);
  if (objects.length > 0) await store(objects);
}

it.each<[string, Family]>(Object.entries(FAMILIES))(
  'a commit between valid states of %s is admitted in both directions and any order, or told of two steps',
  async (_, { states, twoSteps }) => {
    const names = ['nothing', ...Object.keys(states)];
    const pairs = names.flatMap((from, at) => names.slice(at + 1).map((to) => [from, to] as const));
    const [chosen = []] = await fc.sample(fc.shuffledSubarray(pairs, { minLength: pairs.length }), 1);
    const shuffled = async (objects: readonly object[], index: number): Promise<object[]> =>
      (await fc.sample(fc.shuffledSubarray([...objects], { minLength: objects.length }), index + 1))[index] ?? [];

    for (const [index, pair] of chosen.slice(0, PAIRS_PER_FAMILY).entries()) {
      for (const [from = '', to = ''] of [pair, pair.toReversed()]) {
        const change = `${from} > ${to}`;
        await reset(states[from] ?? []);

        const denials = await commit(await shuffled(states[to] ?? [], index));

        const unexpected = denials.filter((denial) => !(twoSteps?.test(change) && denial.includes('use two steps')));
        expect({ change, unexpected }).toEqual({ change, unexpected: [] });
      }
    }
  },
);
