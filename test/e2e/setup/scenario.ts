import { afterAll, beforeAll, describe, it } from '@jest/globals';
import { assertClusterCanStart, TEST_MS, TestCluster } from './test-cluster.js';

export type Step = (name: string, run: (cluster: TestCluster) => Promise<void>) => void;

/** Defines tests that build on each other in one cluster. After a failure, the logs are kept and later steps fail at once. */
export function scenario(title: string, define: (step: Step) => void): void {
  describe(title, () => {
    let cluster: TestCluster | undefined;
    let unfinished: string | undefined;

    beforeAll(async () => {
      assertClusterCanStart();
      cluster = await TestCluster.start();
    }, TEST_MS);

    afterAll(async () => {
      if (cluster !== undefined && unfinished !== undefined)
        process.stderr.write(`${cluster.containerFailures()}The logs of "${title}" are in ${cluster.saveLogs()}\n`);
      await cluster?.stop();
    });

    define((name, run) => {
      const test = async (): Promise<void> => {
        if (cluster === undefined || unfinished !== undefined)
          throw new Error(`not run, because "${unfinished ?? 'start'}" failed`);
        unfinished = name;
        await run(cluster);
        unfinished = undefined;
      };
      it(name, test, TEST_MS);
    });
  });
}
