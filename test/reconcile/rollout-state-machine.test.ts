import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { INITIAL, mayRender, problemOf, transition } from '../../src/reconcile/rollout/state-machine.js';
import { failure } from '../support/scripted-applier.js';

const RESULTS = {
  success: { applied: 1, pruned: 0, failures: [] },
  transient: { applied: 0, pruned: 0, failures: [failure('unavailable')] },
  permanent: { applied: 0, pruned: 0, failures: [failure('conflict')] },
  isolated: { applied: 0, pruned: 0, failures: [failure('refused')], failedSources: [{ name: 'a' }] },
};

/** Plays the reconcile loop, HAProxy and the applier, and checks each effect against its own record of the history. */
class History {
  state = INITIAL;
  effects = [];
  /** The steps that remain of the running cycle. */
  cycle = [];
  /** By revision. */
  renders = [];
  /** Of this term. */
  published = [];
  running = undefined;
  isPublished = false;
  term = 0;
  applying = undefined;
  lastStarted = -1;
  lastDeployed = -1;
  lastPublishFailure = -1;
  rolledBack = new Set();

  send(event, ended = undefined) {
    const { state, effects } = transition(this.state, event, ({ resources }) => resources.length > 0);
    this.state = state;
    this.effects.push(...effects.map(({ type }) => type));
    for (const effect of effects) this.verify(effect, ended);
    expect(new Set(state.queue.map(({ resources }) => resources)).size).toBeLessThanOrEqual(4);
    if (this.applying?.term === this.term) expect(mayRender(state)).toBe(false);
    else if (state.phase.name === 'held' && state.queue.length === 0) expect(mayRender(state)).toBe(true);
    return effects;
  }

  verify(effect, ended) {
    if (effect.type === 'rollBack') this.rolledBack.add(effect.render.revision);
    if (effect.type === 'report') expect([effect.render, ended.term]).toEqual([ended.render, this.term]);
    if (effect.type === 'apply') {
      expect(this.applying).toBeUndefined();
      this.verifyStart(effect.render.revision);
      this.applying = { render: effect.render, term: this.term };
    }
    if (effect.type !== 'deployed') return;
    const revision = this.renders.length - 1 - effect.pending;
    expect(revision).toBeGreaterThan(Math.max(this.lastDeployed, this.lastPublishFailure));
    this.lastDeployed = revision;
    if (this.renders[revision].resources.length === 0) return this.verifyStart(revision);
    expect(ended).toMatchObject({
      render: { revision },
      term: this.term,
      result: expect.stringMatching(/success|isolated/),
    });
    expect(effect.failed).toEqual(RESULTS[ended.result].failedSources ?? []);
  }

  verifyStart(revision) {
    expect(this.running).toBeDefined();
    expect(this.renders[revision]).toMatchObject({ occurrence: this.running, term: this.term });
    expect(this.rolledBack).not.toContain(revision);
    expect(revision).toBeGreaterThan(this.lastStarted);
    this.lastStarted = revision;
  }

  /** Starts a cycle if the machine allows it. `step` runs its parts, so that other events can come in between. */
  start(output, set) {
    if (this.cycle.length > 0 || !mayRender(this.state)) return;
    const revision = this.renders.length;
    const render = { revision, resources: set === 0 ? [] : [{ name: `set ${set}` }], quarantined: [], term: this.term };
    this.renders.push(render);
    this.send({ type: 'accepted' });
    const queue = () => {
      render.occurrence = this.isPublished ? this.published.at(-1) : undefined;
      this.send({ type: 'queued', render });
    };
    const finish = () => {
      this.isPublished = output !== 'unwritable';
      if (this.isPublished) return void this.published.push(`occurrence ${revision}`);
      this.lastPublishFailure = revision;
      this.send({ type: 'publishFailed', problem: 'no room' });
    };
    if (output === 'deferred') this.isPublished = false;
    else if (output === 'same' && this.isPublished) this.cycle = [queue];
    else this.cycle = [() => this.send({ type: 'publishStarted' }), finish, queue];
  }

  step() {
    this.cycle.shift()?.();
  }

  run(output, set = 1) {
    this.start(output, set);
    while (this.cycle.length > 0) this.step();
  }

  confirm(lag = 0) {
    const occurrence = this.published.at(-1 - lag);
    if (occurrence === undefined) return;
    this.running = occurrence;
    this.send({ type: 'proxyReported', proxy: { name: 'running', occurrence } });
  }

  failReload() {
    this.running = undefined;
    this.send({ type: 'proxyReported', proxy: { name: 'failed', problem: 'no HAProxy' } });
  }

  endApply(result = 'success') {
    const ended = this.applying;
    if (ended === undefined) return;
    this.applying = undefined;
    this.send({ type: 'applyEnded', render: ended.render, result: RESULTS[result] }, { ...ended, result });
  }

  /** The receipt of an equal render changes nothing. */
  forgeReceipt() {
    if (this.applying === undefined) return;
    const before = this.state;
    expect(this.send({ type: 'applyEnded', render: { ...this.applying.render }, result: RESULTS.success })).toEqual([]);
    expect(this.state).toBe(before);
  }

  endTerm() {
    Object.assign(this, { term: this.term + 1, cycle: [], published: [], running: undefined, isPublished: false });
    expect(this.send({ type: 'roleChanged' })).toEqual([]);
    expect([mayRender(this.state), problemOf(this.state)]).toEqual([true, undefined]);
  }
}

const action = (weight, name, ...parameters) => ({ weight, arbitrary: fc.tuple(fc.constant(name), ...parameters) });
const OUTPUT = fc.constantFrom('new', 'new', 'new', 'same', 'unwritable', 'deferred');
const ACTION = fc.oneof(
  action(4, 'run', OUTPUT, fc.nat(6)),
  action(2, 'start', OUTPUT, fc.nat(6)),
  action(5, 'step'),
  action(3, 'confirm', fc.nat(2)),
  action(2, 'failReload'),
  action(3, 'endApply', fc.constantFrom(...Object.keys(RESULTS))),
  action(1, 'forgeReceipt'),
  action(1, 'endTerm'),
);

describe('the rollout state machine', () => {
  it('keeps the guarantees of decision 0024 in any history, and deploys the newest render once the faults end', async () => {
    const seen = new Set();
    const property = fc.property(fc.array(ACTION, { maxLength: 60, size: 'max' }), (actions) => {
      const history = new History();
      for (const [name, ...parameters] of actions) {
        history[name](...parameters);
        seen.add(history.state.phase.name);
      }
      while (history.cycle.length > 0) history.step();
      history.confirm();
      while (history.applying !== undefined) history.endApply();
      expect(mayRender(history.state)).toBe(true);
      history.run('new');
      history.confirm();
      while (history.applying !== undefined) history.endApply();
      expect([history.lastDeployed, problemOf(history.state)]).toEqual([history.renders.length - 1, undefined]);
      expect(history.state).toMatchObject({ phase: { name: 'waiting' }, queue: [] });
    });
    await fc.assert(property, { seed: 24, numRuns: 1_000 });
    expect([...seen].sort()).toEqual(['applying', 'cancelling', 'held', 'waiting']);
  });

  it.each(Object.keys(RESULTS))('ends the wait with the receipt of an apply whose result is %s', (result) => {
    const history = new History();
    history.run('new');
    history.confirm();
    expect(mayRender(history.state)).toBe(false);
    history.endApply(result);
    const verdict = result === 'success' || result === 'isolated' ? 'deployed' : 'notDeployed';
    expect([mayRender(history.state), history.effects]).toEqual([true, ['apply', 'report', verdict]]);
    expect(problemOf(history.state) === undefined).toBe(result === 'success');
  });

  it('holds the newest render while HAProxy fails, and applies it once', () => {
    const history = new History();
    history.run('new');
    history.failReload();
    history.run('new');
    history.failReload();
    expect(history.effects.splice(0)).toEqual([
      'notDeployed',
      'hold',
      'rollBack',
      'notDeployed',
      'hold',
      'notDeployed',
    ]);
    history.confirm();
    expect(problemOf(history.state)).toContain('resources are held');
    history.endApply();
    history.confirm();
    expect([history.effects, history.lastDeployed]).toEqual([['apply', 'report', 'deployed'], 1]);
  });

  it('forgets the problem of a held render when its successor has nothing to apply', () => {
    const history = new History();
    history.run('new');
    history.failReload();
    history.run('new', 0);
    history.confirm();
    expect([history.lastDeployed, problemOf(history.state)]).toEqual([1, undefined]);
  });

  it('pauses at four different sets of resources, however many renders share them', () => {
    const history = new History();
    for (const set of [1, 1, 1, 2, 2, 3, 3]) history.run('new', set);
    expect([history.renders.length, mayRender(history.state)]).toEqual([7, true]);
    history.run('new', 4);
    expect(mayRender(history.state)).toBe(false);
  });

  it("starts no apply while that of the previous term is running, and discards that one's result", () => {
    const history = new History();
    history.run('new');
    history.confirm();
    history.endTerm();
    history.run('new');
    history.confirm();
    expect([history.effects, mayRender(history.state)]).toEqual([['apply'], false]);
    history.endApply();
    expect(history.effects).toEqual(['apply', 'apply']);
  });
});
