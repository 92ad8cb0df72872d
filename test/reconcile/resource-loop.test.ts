import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import pino from 'pino';
import { Occurrence, OccurrenceBoard, publishAndWait, type Receipt } from '../../src/reconcile/occurrence.js';
import { type ApplyReport, ResourceLoop } from '../../src/reconcile/resource-loop.js';
import type { RenderedResource } from '../../src/render/protocol/outputs.js';
import { failure, ScriptedApplier } from '../support/scripted-applier.js';

const RESOURCES: readonly RenderedResource[] = [
  {
    ...{ apiVersion: 'v1', kind: 'ConfigMap', resource: 'configmaps', namespace: undefined, name: 'a' },
    ...{ text: '{}', from: 'sites shop/a, component site', sensitive: false },
  },
];

let term: AbortController;
beforeEach(() => void (term = new AbortController()));

function occurrence(isInUse = true, revision = 1): Occurrence {
  return new Occurrence(revision, RESOURCES, term.signal, isInUse);
}

/** Lets everything run that waits for nothing from outside. */
async function idle(): Promise<void> {
  for (let turn = 0; turn < 20; turn++) await Promise.resolve();
}

async function isPending(promise: Promise<unknown>): Promise<boolean> {
  await idle();
  return (await Promise.race([promise.then(() => 'ended'), Promise.resolve('pending')])) === 'pending';
}

describe('the wait for a receipt', () => {
  const applied = (of: Occurrence): Receipt => ({ occurrence: of, outcome: 'applied' });

  it('ends with the receipt of exactly this occurrence, not with one of an equal occurrence', async () => {
    const board = new OccurrenceBoard();
    const own = occurrence();
    const wait = publishAndWait(board, own);
    board.acknowledge(applied(occurrence()));
    board.acknowledge(applied({ ...own } as Occurrence));
    expect(await isPending(wait)).toBe(true);
    board.acknowledge(applied(own));
    expect(await wait).toEqual({ occurrence: own, outcome: 'applied' });
    expect(board.listeners).toBe(0);
  });

  it.each(['applied', 'failed', 'held'] as const)('ends with a receipt for what was %s', async (outcome) => {
    const board = new OccurrenceBoard();
    const own = occurrence();
    const wait = publishAndWait(board, own);
    board.acknowledge({ occurrence: own, outcome });
    expect(await wait).toMatchObject({ outcome });
  });

  it('listens before it publishes: a receipt that comes at once is not lost', async () => {
    const board = new OccurrenceBoard();
    board.onOccurrence((taken) => board.acknowledge(applied(taken)));
    expect(await publishAndWait(board, occurrence())).toMatchObject({ outcome: 'applied' });
  });

  it('ends with the term, without a receipt, and leaves no listener; a term that is over begins none', async () => {
    const board = new OccurrenceBoard();
    const taken: Occurrence[] = [];
    board.onOccurrence((one) => taken.push(one));
    const wait = publishAndWait(board, occurrence());
    term.abort();
    expect([await wait, board.listeners]).toEqual([undefined, 0]);
    expect([await publishAndWait(board, occurrence()), taken.length]).toEqual([undefined, 1]);
  });

  it('knows an occurrence by its identity, which cannot be changed', () => {
    expect(Object.isFrozen(occurrence())).toBe(true);
  });
});

describe('the loop that applies', () => {
  let loop: ResourceLoop | undefined;
  afterEach(() => loop?.reset());

  function open(applier: ScriptedApplier): {
    loop: ResourceLoop;
    reports: ApplyReport[];
    applied: number[];
    log: string[];
  } {
    const reports: ApplyReport[] = [];
    const applied: number[] = [];
    const log: string[] = [];
    const logger = pino(
      { base: null },
      { write: (line: string) => void log.push((JSON.parse(line) as { msg: string }).msg) },
    );
    const opened = new ResourceLoop({
      ...{ applier, resyncMs: 60_000, log: logger, again: () => undefined },
      onReport: (report) => reports.push(report),
      onApplied: ({ revision }) => applied.push(revision),
    });
    loop = opened;
    return { loop: opened, reports, applied, log };
  }

  it('tells success only when the occurrence was applied whole', async () => {
    const applier = new ScriptedApplier();
    const { loop: opened, reports, applied, log } = open(applier);
    applier.failures = [failure('conflict')];
    opened.publish(occurrence(true, 1));
    await opened.handled();
    expect([applied, opened.problem]).toEqual([[], expect.stringContaining('it is conflict')]);
    opened.publish(occurrence(true, 2));
    await opened.handled();
    applier.failures = [];
    opened.publish(occurrence(true, 3));
    await opened.handled();
    expect([applied, opened.problem]).toEqual([[3], undefined]);
    expect(reports.map(({ outcome }) => outcome)).toEqual(['failed', 'failed', 'applied']);
    // The same failure is told once.
    expect(log).toEqual(['resource not applied', 'resources failed', 'resources applied']);
  });

  it('holds what HAProxy does not run yet, acknowledges that, and applies it when it is released', async () => {
    const applier = new ScriptedApplier();
    const { loop: opened, reports, applied } = open(applier);
    opened.publish(occurrence(false, 1));
    await opened.handled();
    expect([applier.calls, reports.map(({ outcome }) => outcome)]).toEqual([[], ['held']]);
    expect(opened.problem).toContain('held');
    opened.release();
    await idle();
    expect([applier.calls.length, applied, opened.problem]).toEqual([1, [1], undefined]);
    opened.release();
    await idle();
    expect(applier.calls).toHaveLength(1);
  });

  it('never applies what is rolled back, by name or by a newer occurrence', async () => {
    const applier = new ScriptedApplier();
    const { loop: opened, applied, log } = open(applier);
    opened.publish(occurrence(false, 1));
    opened.rollBack();
    opened.release();
    opened.publish(occurrence(false, 2));
    opened.publish(occurrence(true, 3));
    await opened.handled();
    opened.release();
    await idle();
    expect([applier.calls.length, applied]).toEqual([1, [3]]);
    expect(log.filter((line) => line === 'held resources rolled back')).toHaveLength(2);
  });

  it('releases nothing of a term that is over', async () => {
    const applier = new ScriptedApplier();
    const { loop: opened } = open(applier);
    opened.publish(occurrence(false));
    term.abort();
    opened.release();
    await idle();
    expect([applier.calls, opened.problem]).toEqual([[], expect.stringContaining('held')]);
    opened.reset();
    expect(opened.problem).toBeUndefined();
  });

  it('applies one occurrence after the other, a late released one too', async () => {
    const applier = new ScriptedApplier(true);
    const { loop: opened, applied } = open(applier);
    opened.publish(occurrence(false, 1));
    opened.release();
    opened.publish(occurrence(true, 2));
    await idle();
    expect(applier.calls).toHaveLength(1);
    applier.end();
    await applier.begun(2);
    applier.end();
    await opened.handled();
    expect(applied).toEqual([1, 2]);
  });

  it('fails an occurrence whose applier throws, instead of waiting for ever', async () => {
    const { loop: opened, reports } = open(new ScriptedApplier());
    const broken = new ResourceLoop({
      applier: { apply: () => Promise.reject(new Error('a fault of ours')) },
      ...{ resyncMs: 60_000, log: pino({ level: 'silent' }), again: () => undefined },
      onReport: (report) => reports.push(report),
    });
    broken.publish(occurrence());
    await broken.handled();
    broken.reset();
    opened.reset();
    expect(reports).toMatchObject([{ outcome: 'failed', failures: [{ message: 'a fault of ours' }] }]);
  });
});
