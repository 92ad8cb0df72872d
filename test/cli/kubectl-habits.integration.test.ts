import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { packageVersion } from '../../src/util/package-root.js';
import { ingress, ingressClass, rule } from '../support/objects.js';
import { CLI, PROJECT_ROOT } from '../support/project.js';
import { makeScratch } from '../support/scratch.js';
import { FakeInstall } from '../tools/live/fake-install.js';
import { rendergate } from './run-cli.js';

const install = await FakeInstall.start();
await install.publish([[ingressClass, ingress('shop', 'web', { rules: [rule('web.test', ['Prefix', '/', 'web'])] })]]);
const MANIFESTS = join(PROJECT_ROOT, 'deploy/demo/manifests');
const flags = ['--kubeconfig', install.kubeconfig];

it('prints the versions of the command and of the leader', async () => {
  const { stdout } = await rendergate(['version', '--request-timeout', '5s', ...flags]);
  expect(stdout).toBe(`Client version: ${packageVersion()}\nServer version: 9.9.9\n`);
});

it('reads the file of a Ready proxy with kubectl, as the same user', async () => {
  const { path } = makeScratch();
  writeFileSync(join(path, 'kubectl'), '#!/bin/sh\necho "$@"\nexit 3\n', { mode: 0o755 });
  const ready = { metadata: { name: 'ready' }, status: { conditions: [{ type: 'Ready', status: 'True' }] } };
  install.answers.set('/api/v1/namespaces/edge/pods?haproxy', { items: [{ metadata: { name: 'starting' } }, ready] });
  expect(await rendergate(['proxy-config', '--as', 'ops', ...flags], { env: { PATH: path } })).toMatchObject({
    code: 3,
    stdout: expect.stringMatching(
      /^exec --namespace=edge .* --as=ops pod\/ready -c haproxy -- cat \S+\/haproxy.cfg\n$/,
    ),
  });
  expect(await rendergate(['proxy-config', '--file', '../secret', ...flags])).toMatchObject({ code: 2 });
});

it.each([
  ['rou', 'routes'],
  ['routes --all', '--all-namespaces'],
  ['routes -o y', 'yaml'],
])('completes "%s" in Bash', (words, expected) => {
  const script = `rendergate() { "${process.execPath}" "${CLI}" "$@"; }; eval "$(rendergate completion bash)"
    COMP_WORDS=(rendergate ${words}); COMP_CWORD=$((\${#COMP_WORDS[@]} - 1)); _rendergate; echo "\${COMPREPLY[@]}"`;
  expect(execFileSync('bash', ['-c', script], { encoding: 'utf8' })).toBe(`${expected}\n`);
});

it('groups the commands by who uses them', async () => {
  expect((await rendergate(['--help'])).stdout).toMatch(
    /For application developers:\n +routes[^]*For operators:\n +status/,
  );
});

it('suggests the current templates for the name of another release', async () => {
  const file = join(makeScratch().path, 'rendergate.yaml');
  writeFileSync(file, 'apiVersion: rendergate.dev/v1alpha1\nkind: RenderConfig\nspec: { extends: shipped-0.3 }\n');
  const { stderr } = await rendergate(['config', '--config', file]);
  expect(stderr).toContain('use "shipped" for the current release');
  expect(stderr).not.toContain('shipped-0.1');
});

it.each(['ingress/shop', 'ing shop', 'Ingress/shop', 'ingresses.networking.k8s.io/shop'])(
  'explains the object `%s -n shop`',
  async (object) => {
    const { code, stdout } = await rendergate([
      'explain',
      ...object.split(' '),
      '-n',
      'shop',
      '--resources',
      MANIFESTS,
    ]);
    expect(stdout).toMatch(/^ingresses shop\/shop\n/);
    expect(code).toBe(0);
  },
);

it('warns that `render -o json` writes a folder', async () => {
  const cwd = makeScratch().path;
  const { code, stderr } = await rendergate(['render', '--resources', MANIFESTS, '-o', 'json'], { cwd });
  expect(stderr).toContain('-o names a folder here, so the files are written to ./json/');
  expect(code).toBe(0);
});

it.each([[['.']], [['-f', '.']], [['--config', '.']], [['--config', 'web.yaml']]])(
  'points from `validate %j` on manifests to review',
  async (args) => {
    const cwd = makeScratch().path;
    writeFileSync(join(cwd, 'web.yaml'), JSON.stringify(ingressClass));
    const { code, stderr } = await rendergate(['validate', ...args], { cwd });
    expect(stderr).toContain('run rendergate review -f PATH');
    expect(code).toBe(2);
  },
);

it('says that `validate` alone does not read the manifests of the current folder', async () => {
  const { stderr } = await rendergate(['validate', '--filter', 'no such test'], { cwd: MANIFESTS });
  expect(stderr).toMatch(/this tests the shipped configuration; .*rendergate review/);
});
