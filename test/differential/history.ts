import type { Checker } from '../../src/check/checker.js';
import { NO_PROOFS } from '../../src/check/passed-certificates.js';
import { RenderHost } from '../../src/render/host/render-host.js';
import { refKey } from '../../src/render/protocol/keys.js';
import type { ObjectChange } from '../../src/render/protocol/objects.js';
import type { Random } from '../fuzz/random.js';
import { renderReview } from '../support/rooted-host.js';
import { compareAudit, compareChecks, proofsOf, requirePassAlone } from './comparison.js';
import type { RenderPath, Tally } from './tally.js';
import type { Workload } from './workload.js';

/** Drives one render thread through reviews and reconciles, and compares the checks of every changed output. */
export class History {
  readonly #host: RenderHost;
  readonly #accepted = new Map<string, ObjectChange>();
  #ledgerNumber = 0;
  /** Of an accepted output. As in a server, that can be older than the accepted root. */
  #proofs = NO_PROOFS;
  #acceptedOutputs = 0;

  constructor(
    private readonly workload: Workload,
    private readonly random: Random,
    private readonly checker: Checker,
    private readonly tally: Tally,
  ) {
    this.#host = new RenderHost({ config: workload.config, objects: () => [] });
  }

  async start(): Promise<void> {
    if (!(await this.#reconcile(this.workload.initial))) throw new Error('the initial objects are not valid');
  }

  async step(): Promise<void> {
    const steps: Record<RenderPath, () => Promise<unknown>> = {
      review: () => this.#review(),
      ledger: () => this.#reviewOverLedger(),
      combined: () => this.#reviewCombined(),
      stale: () => this.#reviewStale(),
      reconcile: () => this.#reconcile(Array.from({ length: this.random.pick([1, 1, 2, 3]) }, () => this.#next())),
    };
    await steps[this.random.weighted({ review: 3, ledger: 1, combined: 1, stale: 1, reconcile: 4 })]();
  }

  close(): Promise<void> {
    return this.#host.close();
  }

  #next(): ObjectChange {
    for (;;) {
      const change = this.workload.next();
      if (change.text !== this.#accepted.get(refKey(change))?.text) return change;
    }
  }

  async #review(): Promise<void> {
    const change = this.#next();
    await this.#withRender(change, (render) => this.#passes(render, 'review', [change]));
  }

  async #reviewOverLedger(): Promise<void> {
    const first = this.#next();
    const second = this.#next();
    await this.#withRender(first, async (render) => {
      if (!(await this.#passes(render, 'review', [first]))) return;
      const number = ++this.#ledgerNumber;
      this.#host.tell('remember', { number, change: first, render });
      await this.#withRender(second, (next) => this.#passes(next, 'ledger', [first, second]));
      this.#host.tell('forget', { number });
    });
  }

  /** A shared check that passes is the verdict of each of its members, so each must pass a full check alone too. */
  async #reviewCombined(): Promise<void> {
    const changes = Array.from({ length: this.random.pick([2, 3, 4]) }, () => this.#next());
    const replies = await Promise.all(changes.map((change) => renderReview(this.#host, change)));
    const rendered = replies.filter((reply) => reply.kind === 'rendered');
    const renders = rendered.filter(({ shareable, unchanged }) => shareable && !unchanged).map(({ render }) => render);
    if (!this.random.chance(75)) renders.reverse();
    const combined = await this.#host.request('combine', { renders, timeoutMs: 10_000 });
    if (combined.render !== undefined) {
      const passes = await this.#passes(combined.render, 'combined', changes);
      if (passes) await requirePassAlone(this.#host, this.checker, combined);
      this.#host.tell('release', { render: combined.render });
    }
    for (const { render } of rendered) this.#host.tell('release', { render });
  }

  async #reviewStale(): Promise<void> {
    const reviewed = this.#next();
    const stored = this.#next();
    await this.#withRender(reviewed, async (render) => {
      if (this.random.chance(50)) await this.#host.request('checkPlan', { render });
      const hasNewRoot = await this.#reconcile([stored]);
      await this.#passes(render, hasNewRoot ? 'stale' : 'review', [reviewed, stored]);
    });
  }

  /** Skips a change that the templates reject or that leaves the output as it is: it never reaches HAProxy. */
  async #withRender(change: ObjectChange, use: (render: number) => Promise<unknown>): Promise<void> {
    const reply = await renderReview(this.#host, change);
    if (reply.kind === 'fault') return;
    if (reply.kind !== 'rendered') throw new Error(`the review did not render: ${JSON.stringify(reply)}`);
    if (!reply.unchanged) await use(reply.render);
    this.#host.tell('release', { render: reply.render });
  }

  /** Accepts the changes if they pass, and otherwise restores the stored objects. */
  async #reconcile(changes: readonly ObjectChange[]): Promise<boolean> {
    await this.#host.request('store', { changes });
    const reply = await this.#host.request('reconcile', { timeoutMs: undefined });
    if (reply.kind !== 'rendered') throw new Error(`the reconcile did not render: ${JSON.stringify(reply)}`);
    const passes = reply.unchanged || (await this.#passes(reply.render, 'reconcile', changes));
    if (passes) {
      await this.#host.accept(reply.render);
      if (this.#acceptedOutputs++ % 2 === 0) this.#proofs = await proofsOf(this.#host, this.checker, reply.render);
      for (const change of changes) this.#accepted.set(refKey(change), change);
    } else {
      const restored = changes.map((change) => this.#accepted.get(refKey(change)) ?? { ...change, text: undefined });
      await this.#host.request('store', { changes: restored });
    }
    this.#host.tell('release', { render: reply.render });
    return passes;
  }

  async #passes(render: number, path: RenderPath, changes: readonly ObjectChange[]): Promise<boolean> {
    const { plan, verdict, faults, isReduced } = await compareChecks(this.#host, this.checker, render);
    if (await compareAudit(this.#host, this.checker, { render, verdict }, this.#proofs)) this.tally.addAudit(verdict);
    const changed = new Set(changes.map(refKey));
    const blamesOther = faults.some(({ object }) => object !== undefined && !changed.has(refKey(object)));
    this.tally.add({ ...plan, workload: this.workload.name, path, verdict, isReduced, blamesOther });
    return verdict === 'passed';
  }
}
