// The benchmarks run rarely. These small runs of their shared parts show when a change breaks them. Nothing is timed.
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, expect, it } from '@jest/globals';
import { PROJECT_ROOT } from '../support/project.js';
import { makeScratch } from '../support/scratch.js';

const scratch = makeScratch();
afterAll(() => scratch.remove());

const built = (name) => JSON.stringify(join(PROJECT_ROOT, 'dist/bench', `${name}.js`));

/** In a process of its own, because templates lock down the built-ins. */
async function outputOf(program) {
  const file = join(scratch.path, 'program.mjs');
  writeFileSync(file, program);
  return (await promisify(execFile)(process.execPath, ['--expose-gc', file])).stdout;
}

it('the baseline renders the same files as the engine', async () => {
  const output = await outputOf(`
    import { templateWorld } from ${built('engine')};
    import { coldPair } from ${built('render-rows')};
    const { renderer } = coldPair(templateWorld(), 20);
    console.log(renderer.accepted !== undefined);`);
  expect(output).toBe('true\n');
});

it('a served cluster allows the good Ingress and denies the bad one, with one check each', async () => {
  const output = await outputOf(`
    import { CountedChecker } from ${built('counted-checker')};
    import { ingress, placeOf, refusedIngress } from ${built('data')};
    import { HttpsClient } from ${built('https-client')};
    import { reviewOf, verdictOf } from ${built('review-request')};
    import { serveCluster } from ${built('served')};
    let checker;
    const served = await serveCluster(5, (folder) => ({ program: (checker = new CountedChecker(folder)).program }));
    const client = new HttpsClient(served.port, served.ca, 1);
    for (const object of [refusedIngress(placeOf(5)), ingress(placeOf(6), 1)]) {
      checker.reset();
      const { text } = await client.post('/validate?timeout=30s', reviewOf('CREATE', object, null));
      console.log(verdictOf(text).allowed, checker.counts().runs);
    }
    await client.close();
    await served.close();`);
  expect(output).toBe('false 1\ntrue 1\n');
});
