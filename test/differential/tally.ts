import type { CheckPlan } from '../../src/render/protocol/check-scope.js';
import type { Workload } from './workload.js';

/** How a render came about. `stale` is a review whose accepted root was replaced before its check. */
export const PATHS = ['review', 'ledger', 'combined', 'stale', 'reconcile'] as const;
export type RenderPath = (typeof PATHS)[number];
export type Verdict = 'passed' | 'refused';

export interface Observation extends CheckPlan {
  readonly workload: Workload['name'];
  readonly path: RenderPath;
  readonly verdict: Verdict;
  /** The scoped files are smaller than the full ones. */
  readonly isReduced: boolean;
  /** A fault is blamed on an object that did not change. */
  readonly blamesOther: boolean;
}

const AUDITED = 'audit without passed certificates';

/** A run proves little unless it has both verdicts in each of these rows. */
const REQUIRED = [
  'scope: shipped, change',
  'scope: permissive, change',
  'scope: permissive, text',
  'smaller than the full files: change',
  'smaller than the full files: text',
  AUDITED,
  ...PATHS.map((path) => `path: ${path}`),
];
const BLAMES_OTHER = 'unchanged object blamed: change';

export class Tally {
  /** Changes that got both a scoped and a full check. */
  compared = 0;
  readonly #rows = new Map<string, Record<Verdict, number>>();

  add({ workload, scope, reason, path, verdict, isReduced, blamesOther }: Observation): void {
    const labels = [`scope: ${workload}, ${scope}`, `reason: ${reason}`];
    if (scope !== 'full') {
      this.compared++;
      labels.push(`path: ${path}`);
      if (isReduced) labels.push(`smaller than the full files: ${scope}`);
      if (blamesOther) labels.push(`unchanged object blamed: ${scope}`);
    }
    this.#count(labels, verdict);
  }

  addAudit(verdict: Verdict): void {
    this.#count([AUDITED], verdict);
  }

  #count(labels: readonly string[], verdict: Verdict): void {
    for (const label of labels) {
      const row = this.#rows.get(label) ?? { passed: 0, refused: 0 };
      row[verdict]++;
      this.#rows.set(label, row);
    }
  }

  /** The required cases that never occurred. */
  missing(): string[] {
    const without = (verdict: Verdict, labels: readonly string[]): string[] =>
      labels.filter((label) => !this.#rows.get(label)?.[verdict]).map((label) => `${label} (${verdict})`);
    return [...without('passed', REQUIRED), ...without('refused', [...REQUIRED, BLAMES_OTHER])];
  }

  toString(): string {
    const line = (label: string, ...cells: readonly (string | number)[]): string =>
      label.padEnd(40) + cells.map((cell) => String(cell).padStart(9)).join('');
    const rows = [...this.#rows].map(([label, { passed, refused }]) => line(label, passed, refused));
    return [line('', 'passed', 'refused'), ...rows.sort()].join('\n');
  }
}
