import { createHaproxyChecker } from '../../src/check/haproxy-checker.js';
import { Random } from '../fuzz/random.js';
import { Difference } from './comparison.js';
import { gatewayWorkload } from './gateway-workload.js';
import { History } from './history.js';
import { permissiveWorkload } from './permissive-workload.js';
import { routeKindsWorkload } from './route-kinds-workload.js';
import { randomGraph, SCENARIOS } from './scenarios.js';
import { shippedWorkload } from './shipped-workload.js';
import { Tally } from './tally.js';
import { configOf, issueKeyPairs, type KeyPairs, type Workload } from './workload.js';

const PERMISSIVE = ['graph', ...Object.keys(SCENARIOS)];
export const SCENARIO_NAMES: readonly string[] = ['shipped', 'gateway', 'route-kinds', ...PERMISSIVE];

/** Consecutive seeds go through this list. About a quarter of the histories use the shipped configuration. */
const ROTATION = PERMISSIVE.flatMap((name, index) =>
  index % 3 === 0 ? [index % 2 === 0 ? 'shipped' : 'gateway', name] : [name],
);

export interface CampaignOptions {
  /** Changes to compare. Those that get a full check anyway do not count. */
  readonly changes: number;
  /** History number i has the seed `seed + i`. */
  readonly seed: number;
  /** Steps in each history. */
  readonly steps: number;
  readonly scenario?: string | undefined;
  /** Runs only the first history. */
  readonly replay?: boolean | undefined;
  readonly keepGoing?: boolean | undefined;
  readonly onDifference?: (report: string) => void;
  readonly onProgress?: (tally: Tally) => void;
}

export interface CampaignResult {
  readonly version: string | undefined;
  readonly tally: Tally;
  readonly differences: readonly string[];
}

export async function runCampaign(options: CampaignOptions): Promise<CampaignResult> {
  const { changes, steps } = options;
  const pairs = await issueKeyPairs();
  const checker = createHaproxyChecker({ settings: configOf({ extends: 'shipped' }).check });
  const tally = new Tally();
  const differences: string[] = [];
  // Ends a run in which almost nothing is scoped.
  const lastSeed = options.seed + (options.replay === true ? 0 : Math.ceil((5 * changes) / steps));
  try {
    for (let seed = options.seed; seed <= lastSeed && tally.compared < changes; seed++) {
      const scenario = options.scenario ?? ROTATION[seed % ROTATION.length] ?? 'shipped';
      const random = new Random(seed);
      const history = new History(workloadOf(scenario, random, pairs), random, checker, tally);
      let step = 0;
      try {
        await history.start();
        for (; step < steps && tally.compared < changes; step++) await history.step();
      } catch (error) {
        const replay = `--replay --scenario ${scenario} --seed ${seed} --steps ${step + 1}`;
        if (!(error instanceof Difference)) throw new Error(`the history failed (${replay})`, { cause: error });
        const report = `DIFFERENCE (${replay}): ${error.message}\n`;
        differences.push(report);
        options.onDifference?.(report);
        if (options.keepGoing !== true) break;
      } finally {
        await history.close();
      }
      options.onProgress?.(tally);
    }
    return { version: await checker.probeVersion(), tally, differences };
  } finally {
    await checker.close();
  }
}

function workloadOf(name: string, random: Random, pairs: KeyPairs): Workload {
  if (name === 'shipped') return shippedWorkload(random, pairs);
  if (name === 'gateway') return gatewayWorkload(random, pairs);
  if (name === 'route-kinds') return routeKindsWorkload(random, pairs);
  const scenario = SCENARIOS[name];
  return permissiveWorkload(random, pairs, [...(scenario ? [scenario] : []), randomGraph(random)]);
}
