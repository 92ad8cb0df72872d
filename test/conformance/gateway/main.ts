import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { assertClusterCanStart, type TestCluster } from '../../e2e/setup/test-cluster.js';
import { PROJECT_ROOT } from '../../support/project.js';
import { runCommand, type Totals, withCluster } from '../harness.js';
import { ATTACHED_RESOURCES, install } from './install.js';
import { buildPrograms, listTests, type TestList } from './programs.js';
import { summarize } from './results.js';
import { runSuite } from './suite.js';

const REPORT = join(PROJECT_ROOT, 'gateway-conformance-report.yaml');

const USAGE = `Usage: npm run conformance:gateway -- [OPTION...] [TEST...]

Runs the HTTP, GRPC, TLS and TCP profiles of the Gateway API conformance suite against a Helm install in a temporary
cluster, with the CRDs of the experimental channel. It needs root, Go 1.27 and \`npm run e2e:setup\`.

  TEST               run only the named tests, such as HTTPRouteWeight
  --core             run only the core tests, and any that are named, with the CRDs of the standard channel
  --build-only       download and build the suite, then exit
  --set KEY=VALUE    set a value of the chart (repeatable)
  --suite-flag=FLAG  pass a flag to the suite, such as -debug or -fail-fast (repeatable)

GATEWAY_API=1.6 selects the suite and the CRDs of that release, instead of 1.7.

The exit code is 1 if a test fails or a core or named test does not run, and 2 if the suite cannot start.`;

const OPTIONS = {
  core: { type: 'boolean', default: false },
  'build-only': { type: 'boolean', default: false },
  set: { type: 'string', multiple: true },
  'suite-flag': { type: 'string', multiple: true },
  help: { type: 'boolean', short: 'h', default: false },
} as const;

await runCommand(main);

async function main(): Promise<Totals | undefined> {
  const { values: options, positionals: named } = parseArgs({ options: OPTIONS, allowPositionals: true });
  if (options.help) {
    console.log(USAGE);
    return undefined;
  }
  if (!options['build-only']) assertClusterCanStart();
  console.log('Building the suite (a few minutes the first time)');
  const programs = buildPrograms();
  if (options['build-only']) return undefined;

  const tests = listTests(programs);
  const required = [...tests.profiles.flatMap(({ core }) => core), ...named];
  const selected = select(tests, options.core ? required : named);
  const flags = [
    `-conformance-profiles=${tests.profiles.map(({ name }) => name).join()}`,
    `-skip-tests=${tests.all.filter((name) => !selected.includes(name)).join()}`,
    `-report-output=${REPORT}`,
    ...(options['suite-flag'] ?? []),
  ];
  rmSync(REPORT, { force: true });
  return withCluster(async (cluster) => {
    await install(cluster, programs, options.core ? 'standard' : 'experimental', options.set ?? []);
    console.log('Starting the suite and its backends');
    const { results, succeeded } = await runSuite(cluster, programs.suite, flags);
    const summary = summarize(tests.profiles, { selected, required }, results);
    console.log(summary.lines.join('\n'));
    if (existsSync(REPORT)) console.log(`The report is in ${REPORT}`);
    if (!succeeded) await saveObjects(cluster);
    if (!succeeded && summary.failed === 0) throw new Error('The suite failed outside its tests. See suite.log.');
    return summary;
  });
}

/** Without names, selects all tests except those for meshes and UDP. A few of them are in no profile. */
function select({ all }: TestList, names: readonly string[]): readonly string[] {
  const unknown = names.filter((name) => !all.includes(name));
  if (unknown.length > 0)
    throw new Error(`The suite has no test ${unknown.join(', ')}. Its tests are:\n  ${all.join('\n  ')}`);
  return all.filter((name) => (names.length > 0 ? names.includes(name) : !/^Mesh|^UDP/.test(name)));
}

async function saveObjects(cluster: TestCluster): Promise<void> {
  const kinds = `gatewayclasses,gateways,${ATTACHED_RESOURCES.join()},backendtlspolicies,services,pods,events`;
  writeFileSync(join(cluster.logs, 'objects.yaml'), await cluster.kubectl(['get', kinds, '-A', '-o', 'yaml']));
}
