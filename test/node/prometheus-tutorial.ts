import assert from 'node:assert/strict';
import { parse } from 'yaml';
import { codeBlocks, PROMETHEUS_TUTORIAL, read } from '../docs/pages.js';
import { type Bash, followPage } from '../docs/transcript.js';
import { eventually, IMAGE, type Installation } from './installation.js';
import { readerShell } from './reader-shell.js';

const ALERTS = '--install-namespace=alerts';

/** Follows the page beside the ingress install. The nodes have the images under the page's names, so no word is replaced. */
export async function prometheusTutorial(install: Installation, state: string): Promise<string> {
  const { directory, bash, outputs } = readerShell(install, state, 'tutorial');
  const { repository, tag } = parse(read('examples/prometheus/values.yaml')).image;
  for (const node of install.machine.nodes)
    await install.shell(`ctr -n k8s.io images tag --force ${IMAGE}:test ${repository}:${tag}`, node);

  try {
    await followPage(PROMETHEUS_TUTORIAL, directory, bash);
    await assertOnlyValidRules(install);
    await assertNoWordOfHaproxy(install, outputs);
    await assertSandbox(install);
    await assertUpgradeIsChecked(bash);
    await assertFailedReloadIsReported(install, bash);
    await install.untilServed();
    return 'the tutorial works as printed beside the ingress install, and status shows a failed reload';
  } catch (error) {
    console.error(error, outputs.join('\n'), await install.kubectl('get', 'pods', '-A'));
    throw error;
  } finally {
    const removal = codeBlocks(PROMETHEUS_TUTORIAL).at(-1)?.text ?? '';
    const { status, output } = await bash(['-ec', removal]);
    assert.equal(status, 0, output);
  }
}

async function assertOnlyValidRules(install: Installation): Promise<void> {
  const path = '/api/v1/namespaces/monitoring/services/prometheus:9090/proxy/api/v1/rules';
  const { groups } = JSON.parse(await install.kubectl('get', '--raw', path)).data;
  assert.deepEqual(groups.map(({ name }) => name).sort(), ['team-a/errors', 'team-b/down']);
}

async function assertNoWordOfHaproxy(install: Installation, outputs: readonly string[]): Promise<void> {
  const log = await install.kubectl('logs', '-n=monitoring', 'deployment/prometheus', '-c=follow');
  const leader = await install.kubectl('get', 'lease/rendergate', '-n=alerts', '-o=jsonpath={.spec.holderIdentity}');
  const ready = await install.kubectl(
    'get',
    '--raw',
    `/api/v1/namespaces/alerts/pods/${leader.replace(/_.*/, '')}:8081/proxy/readyz?verbose`,
  );
  assert.match(log, /the program reloaded/);
  for (const output of [...outputs, log, ready])
    assert.doesNotMatch(output, /proxy|proxies|\broutes?\b|load balancer/i);
}

async function assertSandbox(install: Installation): Promise<void> {
  const checker = ['-n=alerts', 'deployment/rendergate', '-c=checker'];
  assert.match(await install.kubectl('logs', ...checker), /"network":"closed"/);
  const script = 'id -u; command -v promtool; test ! -e /var/run/secrets/kubernetes.io';
  assert.equal(await install.kubectl('exec', ...checker, '--', 'sh', '-ec', script), '65533\n/opt/checker/promtool');
}

/** The hook needs promtool to tell these two apart. */
async function assertUpgradeIsChecked(bash: Bash): Promise<void> {
  const upgrade = 'helm upgrade alerts deploy/chart -n alerts -f alerts/values.yaml --set-file ownConfig=changed.yaml';
  const upgradeWith = (edit: string) => bash(['-ec', `sed '${edit}' alerts/rendergate.yaml >changed.yaml; ${upgrade}`]);
  const refused = await upgradeWith('s/groups:/grups:/');
  assert.match(refused.output, /pre-upgrade hooks failed/);
  const accepted = await upgradeWith('s/team:/owner:/');
  assert.equal(accepted.status, 0, accepted.output);
}

/** Without its lifecycle API, Prometheus answers a reload with 403. */
async function assertFailedReloadIsReported(install: Installation, bash: Bash): Promise<void> {
  const patch = JSON.stringify([{ op: 'remove', path: '/spec/template/spec/containers/0/args/2' }]);
  await install.kubectl('patch', 'deployment/prometheus', '-n=monitoring', '--type=json', '-p', patch);
  await eventually(async () => {
    const { output } = await bash(['-c', `node dist/bin/rendergate.js status ${ALERTS}`]);
    assert.match(output, /Follower prometheus-\S+: stale\n.*got the status 403/);
  }, 90_000);
}
