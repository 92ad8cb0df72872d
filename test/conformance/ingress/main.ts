import { resolve } from 'node:path';
import { assertClusterCanStart } from '../../e2e/setup/test-cluster.js';
import { installChart, printResult, runCommand, withCluster } from '../harness.js';
import { ECHO_IMAGE, ECHO_REFERENCE } from './backends.js';
import { type Feature, readFeatures } from './features.js';
import { Fixture } from './fixture.js';
import { runSteps } from './steps.js';

const USAGE = `Usage: npm run conformance:ingress -- FOLDER

Runs the Ingress conformance scenarios (*.feature) in FOLDER against a default Helm install in a temporary cluster.
The scenarios are not part of this project. To get them:

  git clone https://github.com/kubernetes-sigs/ingress-controller-conformance /tmp/conformance
  npm run conformance:ingress -- /tmp/conformance/features

The exit code is 1 if a scenario fails, and 2 if the scenarios cannot run.`;

await runCommand(() => {
  const features = load(process.argv[2]);
  assertClusterCanStart();
  return withCluster(async (cluster) => {
    cluster.pushImage(ECHO_REFERENCE, ECHO_IMAGE);
    await installChart(cluster);
    let passed = 0;
    for (const feature of features) passed += await runFeature(new Fixture(cluster), feature);
    return { passed, failed: features.flatMap(({ scenarios }) => scenarios).length - passed };
  });
});

function load(folder: string | undefined): readonly Feature[] {
  if (folder === undefined || folder.startsWith('-')) throw new Error(USAGE);
  try {
    // npm runs scripts in the project's root, not in the caller's directory.
    const features = readFeatures(resolve(process.env['INIT_CWD'] ?? '.', folder));
    if (features.length === 0) throw new Error(`${folder} has no scenarios`);
    return features;
  } catch (cause) {
    throw new Error(`${(cause as Error).message}\n\n${USAGE}`, { cause });
  }
}

/** Returns how many scenarios passed. They do not change the background's objects, so it runs only once. */
async function runFeature(fixture: Fixture, { background, scenarios }: Feature): Promise<number> {
  const backgroundFailure = await runSteps(fixture, background);
  let passed = 0;
  for (const { title, steps } of scenarios) {
    const failure = backgroundFailure ?? (await runSteps(fixture, steps));
    printResult(title, failure);
    if (failure === undefined) passed++;
  }
  await fixture.deleteIngresses();
  return passed;
}
