import { join } from 'node:path';
import { buildRelease, PROGRAM, whyNoRelease } from '../../test/e2e/setup/released.js';
import type { ServeOptions } from '../../test/support/server.js';
import { median, medianRatio } from '../statistics.js';
import { atMost, type Row, skipped } from '../table.js';
import { tlsCluster } from './data.js';
import { allowed, coldStart, interleaved, SPARE } from './review-rows.js';
import { manifestDirectory } from './server.js';

/** Release 0.2.0. */
const RELEASE = '2b0ffa6f';
const SIZE = 10_000;
const STARTS = 2;

type Options = Omit<ServeOptions, 'output'>;

/** This checkout and the last release, in turn, on the same objects. */
export async function releaseRows(names: readonly string[]): Promise<readonly Row[]> {
  const obstacle = whyNoRelease(RELEASE);
  if (obstacle !== undefined) return names.map((name) => skipped(name, obstacle));
  const checkout = buildRelease(RELEASE);
  const ours = { resources: manifestDirectory(tlsCluster(SIZE, SPARE)) };
  const theirs = { ...ours, cli: join(checkout, PROGRAM), config: join(checkout, 'deploy/haproxy') };
  return [await firstVerdictRow(ours, theirs), await reviewRow(ours, theirs)];
}

async function firstVerdictRow(ours: Options, theirs: Options): Promise<Row> {
  let [now, before] = [Infinity, Infinity];
  for (let start = 0; start < STARTS; start++) {
    now = Math.min(now, await firstVerdictSeconds(ours));
    before = Math.min(before, await firstVerdictSeconds(theirs));
  }
  const note = `${now.toFixed(1)} s against ${before.toFixed(1)} s at ${SIZE} Ingresses; the fastest of ${STARTS} starts`;
  return atMost('first-verdict-to-0.2', now / before, 1.1, 'x', note);
}

async function firstVerdictSeconds(options: Options): Promise<number> {
  const server = await coldStart(options, SIZE);
  await server.stop('SIGKILL');
  return server.verdictMs / 1000;
}

async function reviewRow(ours: Options, theirs: Options): Promise<Row> {
  const [now, before] = [await coldStart(ours, SIZE), await coldStart(theirs, SIZE)];
  const times = await interleaved({ now: allowed(now, SIZE), before: allowed(before, SIZE) });
  const note = `${median(times.now).toFixed(1)} ms against ${median(times.before).toFixed(1)} ms at ${SIZE} Ingresses`;
  return atMost('review-to-0.2', medianRatio(times.now, times.before), 1.1, 'x', note);
}
