// What was written for `rendergate` works as `kubectl rendergate`. Only the default input of some commands differs.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { program } from '../../src/cli/program.js';
import { repository } from '../support/git.js';
import { ingress, ingressClass, rule, service } from '../support/objects.js';
import { makeScratch } from '../support/scratch.js';
import { FakeInstall } from '../tools/live/fake-install.js';
import { runInSharedProcess } from './command-runner.js';
import { documents, invocationOf } from './run-cli.js';

const web = (annotations = {}) =>
  ingress('shop', 'web', { rules: [rule('web.test', ['Prefix', '/', 'web'])] }, annotations);
const objects = [ingressClass, ...service('shop', 'web', 8080)];
const guarded = documents([...objects, web({ 'allow-source-range': '192.0.2.0/24' })]);
const open = documents([...objects, web()]);
const CONFIG = 'apiVersion: rendergate.dev/v1alpha1\nkind: RenderConfig\nspec: { extends: shipped }\n';

const cwd = repository(makeScratch().path, {
  'old/app.yaml': guarded,
  'new/app.yaml': guarded,
  'settings/config.yaml': CONFIG,
  'settings/values.yaml': '{}',
  'settings/diff.yaml': '{}',
});
writeFileSync(join(cwd, 'new/app.yaml'), open);

const install = await FakeInstall.start();
await install.publish([[...objects, web()]]);
const NO_CLUSTER = join(makeScratch().path, 'kubeconfig');
writeFileSync(NO_CLUSTER, '');

async function run(name: string, line: string, kubeconfig: string) {
  const invocation = invocationOf(line.split(' '), { cwd, env: { KUBECONFIG: kubeconfig } });
  const { code, stdout, stderr } = await runInSharedProcess(invocation, name);
  return { code, stdout: stdout.replaceAll('kubectl rendergate', 'rendergate'), stderr };
}

const WITHOUT_CLUSTER: [line: string, code: number][] = [
  ['completion bash', 0],
  ['config --config settings/config.yaml', 0],
  ['diff old new', 0],
  ['diff old new --fail-on access-removed -o json', 1],
  ['diff old new --settings settings/diff.yaml', 0],
  ['diff --git HEAD new', 0],
  ['diff --git HEAD --fail-on reload --settings settings/missing.yaml', 2],
  ['diff --init old', 2],
  ['diff --resources new --config settings/config.yaml', 0],
  // These two need --resources.
  ['diff --old-config settings/config.yaml --config settings/config.yaml', 2],
  ['diff --old-values settings/values.yaml --values settings/values.yaml', 2],
  ['explain ingresses/shop/web --resources new', 0],
  ['explain --url http://web.test/ --resources new', 0],
  ['host-ownership --resources new', 0],
  ['manifests --no-check', 0],
  ['migrate --resources new', 0],
  ['render --resources new -o .out', 0],
  ['review -f new/app.yaml --resources old', 0],
  ['routes --resources new -A', 0],
  ['upgrade-check --resources new --from 0.5.0', 0],
  ['version --client', 0],
];

/** The plugin needs no --kube for these. */
const CLUSTER_BY_DEFAULT = [
  'diff --config settings/config.yaml',
  'explain --url http://web.test/',
  'routes -A',
  'upgrade-check --from 0.5.0',
];

it.each(WITHOUT_CLUSTER)('`%s` exits with %i and prints the same under both names', async (line, code) => {
  const direct = await run('rendergate', line, NO_CLUSTER);
  const plugin = await run('kubectl-rendergate', line, NO_CLUSTER);

  expect(direct).toMatchObject({ code });
  expect(plugin).toMatchObject({ code, stdout: direct.stdout });
  if (code === 2) expect(plugin.stderr).toBe(direct.stderr);
});

describe('the plugin reads the cluster without --kube', () => {
  it.each(CLUSTER_BY_DEFAULT)('for `%s`', async (line) => {
    const direct = await run('rendergate', `${line} --kube`, install.kubeconfig);
    install.methods.clear();
    const plugin = await run('kubectl-rendergate', line, install.kubeconfig);

    expect(plugin).toMatchObject({ code: direct.code, stdout: direct.stdout });
    expect([...install.methods]).toEqual(['GET']);
  });
});

it.each(['status', 'version', 'wait --timeout 1', 'proxy-config'])(
  '`%s` reads the cluster under both names',
  async (line) => {
    const codes = [];
    for (const name of ['rendergate', 'kubectl-rendergate']) {
      install.methods.clear();
      codes.push((await run(name, line, install.kubeconfig)).code);
      expect([...install.methods]).toEqual(['GET']);
    }
    expect(codes[1]).toBe(codes[0]);
  },
);

it.each(program().commands.map((command) => command.name()))('%s has the same flags under both names', async (name) => {
  const flagsOf = ({ stdout }) => stdout.match(/^ +(-\w, )?--[\w-]+/gm);
  const direct = await run('rendergate', `${name} --help`, NO_CLUSTER);
  const plugin = await run('kubectl-rendergate', `${name} --help`, NO_CLUSTER);

  expect(plugin.code).toBe(0);
  expect(flagsOf(plugin)).toEqual(flagsOf(direct));
});

it('tries each command that can read both manifests and a cluster', () => {
  const tried = WITHOUT_CLUSTER.map(([line]) => line.split(' ')[0]);
  const readsBoth = program().commands.filter(({ options }) =>
    ['--kube', '--resources'].every((flag) => options.some(({ long }) => long === flag)),
  );
  // These run until they are stopped.
  const untried = ['playground', 'serve'];

  expect(readsBoth.map((command) => command.name()).filter((name) => !tried.includes(name))).toEqual(untried);
});
