import { hash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { type CheckSettings, USUAL_COMMAND } from '../../config/render-config.js';
import { flatFiles, type Outputs, outputsDigest } from '../output/output-tree.js';
import type { CertificateSettings, CheckPlan, CheckScope, ScopeReason } from '../protocol/check-scope.js';
import type { CheckFinding } from '../protocol/finding.js';
import type { FlatFile } from '../protocol/outputs.js';
import { layoutOf } from './layout.js';
import { outputsOfChanges } from './partial-outputs.js';
import { planCheck, type PlannedCheck } from './plan-check.js';
import type { ReducedOutput } from './reduced-output.js';
import { ScopeIndex } from './scope-index.js';
import { hasSameFrame } from './text-changes.js';

export interface CheckedRender {
  readonly outputs: Outputs;
  /** A review rendered raw lines of a tenant. */
  readonly hasRawLines?: boolean;
  /** A review was rendered on top of admitted changes that the accepted root lacks. */
  readonly includesLedger?: boolean;
}

/** An output that has passed its check. */
interface Base {
  readonly outputs: Outputs;
  /** Empty if the objects are independent. */
  readonly index: ScopeIndex;
  readonly digest: string;
}

interface Plan extends PlannedCheck, CheckPlan {
  /** What is checked in place of the render's outputs. */
  readonly partial?: Outputs;
}

/** Plans checks against an output that has passed. A render keeps its plan, because that base can move while it is checked. */
export class CheckPlanner {
  readonly #alwaysFull: ScopeReason | undefined;
  readonly #isIndependent: boolean;
  readonly #plans = new WeakMap<CheckedRender, Plan>();
  /** The renders that are compared with an earlier render of their own review, and the bases that those give. */
  readonly #ownBases = new WeakMap<CheckedRender, Base>();
  #accepted: Base | undefined;
  #admitted: Base | undefined;
  #prepared: Base | undefined;

  constructor({ scope, command }: CheckSettings) {
    this.#isIndependent = scope === 'independent';
    if (this.#isIndependent) return;
    if (scope !== 'change') this.#alwaysFull = 'configured';
    else if (!isDeepStrictEqual(command, USUAL_COMMAND)) this.#alwaysFull = 'custom-command';
  }

  /** Indexes the first output while it is being checked, so that `accept` has only a difference to apply. */
  prepare(outputs: Outputs): void {
    if (this.#alwaysFull === undefined && this.#accepted === undefined)
      this.#prepared = this.#advance(undefined, outputs);
  }

  accept(outputs: Outputs): void {
    if (this.#alwaysFull !== undefined) return;
    this.#accepted = this.#advance(this.#accepted ?? this.#prepared, outputs);
    this.#admitted = undefined;
    this.#prepared = undefined;
  }

  /** Makes a review that passed the base for the next ones. Otherwise each would check every change in the ledger again. */
  admit(render: CheckedRender): void {
    const base = this.#baseOf(render);
    if (base !== undefined) this.#admitted = this.#advance(base, render.outputs);
  }

  /** `passed` is an earlier render of the same change, so only what others have changed since needs a check. */
  plan(render: CheckedRender, passed?: CheckedRender): CheckPlan {
    const below = passed && this.#baseOf(passed);
    if (passed !== undefined && below !== undefined) this.#ownBases.set(render, this.#advance(below, passed.outputs));
    const { scope, reason, digest } = this.#planned(render);
    return digest === undefined ? { scope, reason } : { scope, reason, digest };
  }

  /** Has the check of a render that has no plan yet see only this part of its outputs. */
  planAlone(render: CheckedRender, partial: Outputs): Required<CheckPlan> {
    const plan = { scope: 'change', reason: 'alone', digest: outputsDigest(partial) } as const;
    this.#plans.set(render, { ...plan, partial });
    return plan;
  }

  /** Null if the outputs have no index, or a line that can reach any file. */
  certificateSettings(outputs: Outputs): CertificateSettings | null {
    if (this.#accepted === undefined || this.#isIndependent) return null;
    const { needsFull, tlsSettings } = layoutOf(this.#accepted.index.advance(outputs).index);
    return needsFull === undefined ? tlsSettings : null;
  }

  files(render: CheckedRender, scope: CheckScope): readonly FlatFile[] {
    return this.#reduced(render, scope)?.files() ?? flatFiles(this.outputs(render, scope), 'haproxy');
  }

  /** The outputs that a restored finding refers to. */
  outputs(render: CheckedRender, scope: CheckScope): Outputs {
    return (scope === 'full' ? undefined : this.#planned(render).partial) ?? render.outputs;
  }

  /** The finding with the line numbers of `outputs`. */
  restore(render: CheckedRender, scope: CheckScope, finding: CheckFinding): CheckFinding {
    return this.#reduced(render, scope)?.restore(finding) ?? finding;
  }

  #reduced(render: CheckedRender, scope: CheckScope): ReducedOutput | undefined {
    if (scope === 'full') return undefined;
    const planned = this.#planned(render);
    if (planned.scope !== scope) throw new Error(`the check of this render has scope ${planned.scope}, not ${scope}`);
    return planned.reduced;
  }

  #planned(render: CheckedRender): Plan {
    return this.#plans.getOrInsertComputed(render, () => this.#makePlan(render));
  }

  #baseOf(render: CheckedRender): Base | undefined {
    const admitted = render.includesLedger === true ? this.#admitted : undefined;
    return this.#ownBases.get(render) ?? admitted ?? this.#accepted;
  }

  #makePlan(render: CheckedRender): Plan {
    const { outputs } = render;
    const hasRawLines = render.hasRawLines === true && !this.#ownBases.has(render);
    const base = this.#baseOf(render);
    if (base === undefined) return { scope: 'full', reason: this.#alwaysFull ?? 'no-accepted-root' };
    if (this.#isIndependent) return planIndependent(base.outputs, outputs);
    const planned = planCheck(base.index, outputs, hasRawLines);
    if (planned.scope === 'full') return planned;
    return { ...planned, digest: hash('sha256', `${planned.scope} ${base.digest} ${outputsDigest(outputs)}`) };
  }

  #advance(from: Base | undefined, outputs: Outputs): Base {
    const before = from?.index ?? ScopeIndex.EMPTY;
    const index = this.#isIndependent ? before : before.advance(outputs).index;
    return { outputs, index, digest: outputsDigest(outputs) };
  }
}

function planIndependent(base: Outputs, outputs: Outputs): Plan {
  if (!hasSameFrame(base, outputs)) return { scope: 'full', reason: 'shared-section' };
  const partial = outputsOfChanges(base, outputs);
  return { scope: 'change', reason: 'independent', partial, digest: outputsDigest(partial) };
}
