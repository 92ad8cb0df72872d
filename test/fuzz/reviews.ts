import type { ObjectChange } from '../../src/render/protocol/objects.js';
import type { Renderer } from '../../src/render/worker/renderer.js';
import { Reviewer } from '../../src/render/review/reviewer.js';
import { type Comparison, Difference, fileText } from './comparison.js';
import { LongReview } from './long-review.js';
import type { Edit } from './naive-changes.js';
import type { Oracle } from './oracle.js';
import type { RecordingHost } from './recording-host.js';
import { editOf, type Step } from './steps.js';
import type { Tally } from './tally.js';
import { placeKey } from './world.js';

interface Parts {
  readonly renderer: Renderer;
  readonly oracle: Oracle;
  readonly host: RecordingHost;
  readonly compare: Comparison;
  readonly tally: Tally;
}

/** Reviews of a history: each over a ledger, then one that is kept across steps, and the accepted render is as it was. */
export class Reviews {
  readonly #reviewer: Reviewer;
  readonly #long: LongReview;
  /** What was admitted, by the number under which the engine has it. */
  readonly #ledger = new Map<number, Edit>();
  #numbers = 0;

  constructor(
    private readonly parts: Parts,
    private readonly changeOf: (edit: Edit) => ObjectChange,
  ) {
    this.#reviewer = new Reviewer(parts.renderer, 0);
    this.#long = new LongReview(parts.renderer);
  }

  run({ ledger, changes, admits }: Step & { do: 'review' }): void {
    const { renderer, compare } = this.parts;
    const before = renderer.accepted;
    const files = fileText(renderer.acceptedFiles());
    this.#ledger.forEach((_, number) => this.#reviewer.forget({ number }));
    this.#ledger.clear();
    ledger.map(editOf).forEach((edit) => this.#remember(edit));
    const rendered = changes.map(editOf).flatMap((change) => {
      const reviewed = this.#reviewOne(change);
      if (admits) reviewed.forEach((render) => this.#remember(change, render));
      return reviewed;
    });
    const proposed = changes.map(editOf).map(this.changeOf);
    for (const [at, change] of proposed.entries())
      if (this.#long.step(change, proposed.slice(at + 1))) this.parts.tally.seen.rebased++;
    rendered.forEach((render) => this.#reviewer.release(render));
    compare.same('accepted root after a review', renderer.accepted, before);
    compare.same('accepted files after a review', fileText(renderer.acceptedFiles()), files);
  }

  #remember(edit: Edit, render?: number): void {
    const number = ++this.#numbers;
    this.#ledger.set(number, edit);
    this.#reviewer.remember({ number, change: this.changeOf(edit), render });
    if (render !== undefined) this.parts.oracle.admit();
  }

  /** Returns its render, if it has one. */
  #reviewOne(change: Edit): number[] {
    const own = [...this.#ledger].filter(([, { place }]) => placeKey(place) === placeKey(change.place));
    const body = {
      without: own.map(([number]) => number),
      change: this.changeOf(change),
      timeoutMs: 60_000,
      expiresAt: Infinity,
    };
    const { value, runs } = this.parts.host.during(() => this.#reviewer.review(body));
    const expected = this.parts.oracle.review([...this.#ledger.values()], change);
    if (expected.forgets === true) this.#ledger.clear();
    const { render: reply } = value;
    this.parts.tally.reviews++;
    this.parts.compare.same('kind of review', reply.kind, expected.kind);
    this.parts.tally.executions += expected.attempts.length;
    this.parts.compare.runs(runs, expected.attempts);
    if (expected.kind === 'cold' || !('executed' in reply)) return [];
    this.parts.compare.same('executed by the review', reply.executed, expected.executed.length);
    if (reply.kind === 'fault' && expected.kind === 'fault') {
      this.parts.tally.seen.reviewFaults++;
      const objects = reply.faults.flatMap(({ object }) =>
        object ? `${object.alias} ${object.namespace} ${object.name}` : [],
      );
      const each = (list: readonly string[]): string => [...new Set(list)].sort().join();
      this.parts.compare.same('objects at fault', each(objects), each(expected.objects));
    }
    if (reply.kind !== 'rendered' || expected.kind !== 'rendered') return [];
    this.parts.compare.same('warnings', [...reply.warnings].sort().join('\n'), expected.warnings.join('\n'));
    this.parts.tally.seen.warnings += expected.warnings.length;
    this.parts.tally.seen.takeovers += expected.warnings.filter((text) => text.includes('takes over')).length;
    this.parts.compare.files(this.parts.renderer.files(reply.render), expected.files, reply.digest);
    this.parts.compare.writers(this.parts.renderer.renders.of(reply.render).outputs, expected.files);
    if (reply.unchanged) {
      this.parts.tally.seen.unchanged++;
      this.parts.compare.same(
        'unchanged by the review',
        fileText(this.parts.oracle.accepted?.files),
        fileText(expected.files),
      );
    } else if (expected.quiet && fileText(expected.files) === fileText(this.parts.oracle.accepted?.files)) {
      throw new Difference('unchanged outputs count as changed');
    }
    return [reply.render];
  }
}
