import { parseArgs } from 'node:util';
import { findAssets, HOW_TO_GET } from '../e2e/setup/assets.js';
import { Random } from '../fuzz/random.js';
import { type Length, soak } from './soak.js';
import { embeddedCluster, realCluster } from './soak-cluster.js';

const USAGE = `Usage: npm run soak -- [--changes N | --minutes N] [--seed S] [--size APPS] [--faults PERCENT] [--embedded]

Serves N changes (12000), or for N minutes, at 20 changes and 4 reviews a second, on a real kube-apiserver where there is
one, with a network that fails PERCENT (1) of the calls: nothing may be judged wrongly, the heap may not grow, and in the end
the outputs have to be those of a cold process. The seed S (1) decides the changes. Exit code 1 when something was wrong.`;

interface Options {
  readonly length: Length;
  readonly seed: number;
  readonly size: number;
  readonly faults: number;
  readonly embedded: boolean;
}

process.exitCode = await main();

async function main(): Promise<number> {
  const options = readOptions();
  if (options === undefined) {
    console.error(USAGE);
    return 2;
  }
  const { length, seed, size, faults, embedded } = options;
  const assets = embedded ? undefined : findAssets();
  // The number of calls depends on timing, so they must not draw from the same sequence as the changes.
  const network = new Random(seed + 1);
  const isFailing = (): boolean => network.int(1_000) < faults * 10;
  const cluster = assets === undefined ? await embeddedCluster(size) : await realCluster(assets, size, isFailing);
  console.log(`soak: seed ${seed}, ${size} applications in ${cluster.title}`);
  if (assets === undefined && !embedded) console.log(`soak: for a real one ${HOW_TO_GET}`);
  try {
    const findings = await soak(cluster, size, length, new Random(seed), console.log);
    for (const { ok, text } of findings) console.log(`${ok ? 'passed' : 'FAILED'}: ${text}`);
    const failed = findings.filter(({ ok }) => !ok).length;
    console.log(`${findings.length - failed} passed, ${failed} failed`);
    return failed === 0 ? 0 : 1;
  } finally {
    await cluster.close();
  }
}

function readOptions(): Options | undefined {
  const text = { type: 'string' } as const;
  try {
    const { values } = parseArgs({
      options: {
        changes: text,
        minutes: text,
        seed: text,
        size: text,
        faults: text,
        embedded: { type: 'boolean', default: false },
      },
    });
    if (values.changes !== undefined && values.minutes !== undefined) return undefined;
    const amount = Number(values.minutes ?? values.changes ?? 12_000);
    const options = {
      length: values.minutes === undefined ? { changes: amount } : { minutes: amount },
      seed: Number(values.seed ?? 1),
      size: Number(values.size ?? 200),
      faults: Number(values.faults ?? 1),
      embedded: values.embedded,
    };
    const isGood = amount > 0 && options.size > 0 && options.faults >= 0 && Number.isInteger(options.seed);
    return isGood ? options : undefined;
  } catch {
    return undefined;
  }
}
