import { rowNamesAt } from '../headline/comparisons.js';
import type { Row } from '../table.js';

export interface Suite {
  /** Rows that it measures; every name once. */
  readonly rows: readonly string[];
  /** Sends traffic to Pod addresses, so it runs in a network namespace. */
  readonly isolated?: true;
  /** Downloads what the suite needs, outside its network namespace. If it rejects, the suite is skipped. */
  readonly prepare?: () => Promise<void>;
  run(): Promise<readonly Row[]>;
}

export type Suites = Readonly<Record<string, Suite>>;

export async function downloadGatewayCrds(): Promise<void> {
  (await import('../../test/conformance/gateway/go-module.js')).gatewayCrdDirectory();
}

export async function buildLastRelease(): Promise<void> {
  (await import('../headline/last-release.js')).lastReleaseProgram();
}

/** Its clusters have network namespaces of their own. */
export function controllerSuite(size: number): Suite {
  return {
    rows: rowNamesAt(size),
    prepare: buildLastRelease,
    run: async () => (await import('../headline/controller-rows.js')).controllerRows(size),
  };
}
