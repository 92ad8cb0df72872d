import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { buildRelease, PROGRAM } from '../test/e2e/setup/released.js';
import { CLI } from '../test/support/project.js';
import { FakeInstall } from '../test/tools/live/fake-install.js';
import { cluster, type Manifest, placeOf, TEAM_SIZE } from './data.js';
import { median } from './statistics.js';
import { atMost, type Row } from './table.js';

const ROUTES = 10_000;
const RUNS = 3;
const NAMESPACE_RUNS = 9;
/** Release 0.3.0, whose commands render the cluster. */
const RELEASE = 'f4339e16';

/** Times the commands as whole processes. The API server is a stand-in in this process. */
export async function routeListRows(): Promise<readonly Row[]> {
  const note = (paths: number): string =>
    `median of ${RUNS} processes; ${ROUTES / paths} Ingresses, each with its own Service; paths of each: ${paths}`;
  const [small, wide, large] = [
    await installWith(300, 1),
    await installWith(ROUTES / 5, 5),
    await installWith(ROUTES, 1),
  ];
  const release = join(buildRelease(RELEASE), PROGRAM);
  const ofAll = (install: FakeInstall, program = CLI): Promise<number> =>
    secondsOf(program, ['routes', '-A'], install, (text) => text.match(/ serving/g)?.length === ROUTES);
  const ofStatus = (program = CLI): Promise<number> =>
    secondsOf(program, ['status'], large, (text) => text.includes(`${ROUTES} serving`));
  const ofNamespace = (install: FakeInstall): Promise<number> =>
    secondsOf(
      CLI,
      ['routes', '-n', placeOf(0).namespace],
      install,
      (text) => text.match(/ serving/g)?.length === TEAM_SIZE,
    );
  const [routes, status] = [await medianOf(RUNS, () => ofAll(large)), await medianOf(RUNS, ofStatus)];
  const [oldRoutes, oldStatus] = [await ofAll(large, release), await ofStatus(release)];
  const growth = await medianOf(NAMESPACE_RUNS, async () => (await ofNamespace(large)) / (await ofNamespace(small)));
  const times = (now: number, then: number): string =>
    `${now.toFixed(2)} s and ${then.toFixed(1)} s, at ${ROUTES} Ingresses`;
  return [
    atMost('routes-10000-s', await medianOf(RUNS, () => ofAll(wide)), 5, 's', note(5)),
    atMost('routes-10000-ingresses-s', routes, 5, 's', note(1)),
    atMost('routes-to-0.3', routes / oldRoutes, 1 / 8, 'x', times(routes, oldRoutes)),
    atMost('status-to-0.3', status / oldStatus, 1 / 8, 'x', times(status, oldStatus)),
    atMost('routes-namespace-10000-to-300', growth, 1.3, 'x', `median of ${NAMESPACE_RUNS} pairs; ${TEAM_SIZE} routes`),
  ];
}

async function installWith(ingresses: number, paths: number): Promise<FakeInstall> {
  const install = await FakeInstall.start();
  await install.publish([cluster(ingresses).map((object) => withPaths(object, paths))]);
  return install;
}

async function medianOf(runs: number, measure: () => Promise<number>): Promise<number> {
  const values: number[] = [];
  while (values.length < runs) values.push(await measure());
  return median(values);
}

/** The stand-in has no Pods, so the exit code of `status` says nothing. */
async function secondsOf(
  program: string,
  args: readonly string[],
  { kubeconfig }: FakeInstall,
  isComplete: (output: string) => boolean,
): Promise<number> {
  const started = performance.now();
  const command = [program, ...args, '--kubeconfig', kubeconfig];
  const [stdout, stderr] = await new Promise<readonly [string, string]>((resolve) =>
    execFile(process.execPath, command, { maxBuffer: Infinity }, (_error, ...output) => resolve(output)),
  );
  if (!isComplete(stdout)) throw new Error(`${command.join(' ')} printed: ${stderr}${stdout.slice(0, 500)}`);
  return (performance.now() - started) / 1000;
}

function withPaths(object: Manifest, paths: number): Manifest {
  if (object['kind'] !== 'Ingress') return object;
  const copy = structuredClone(object) as { spec: { rules: [{ http: { paths: object[] } }] } };
  const { http } = copy.spec.rules[0];
  for (let number = 1; number < paths; number++) http.paths.push({ ...http.paths[0], path: `/section-${number}` });
  return copy as Manifest;
}
