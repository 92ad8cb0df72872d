// Most tests run commands in a shared process. These run the commands that no other test starts as a process.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { expect, it } from '@jest/globals';

import { CLI, PROJECT_ROOT } from '../support/project.js';
import { rendergate, spawnRendergate } from './run-cli.js';

const DEMO = 'deploy/demo/manifests';

it.each([
  'config',
  `diff ${DEMO} ${DEMO}`,
  `explain ingresses/shop/shop --resources ${DEMO}`,
  `migrate --resources ${DEMO}`,
  `host-ownership --resources ${DEMO}`,
])('the bundled program runs "%s" to its end, with the result of the shared process', async (line) => {
  const args = line.split(' ');
  const spawned = await spawnRendergate(args, { cwd: PROJECT_ROOT });
  expect(spawned).toMatchObject({ code: 0, stdout: expect.stringMatching(/\w/) });
  expect(await rendergate(args, { cwd: PROJECT_ROOT })).toEqual(spawned);
});

it.each([
  ['migrate --help', 'stdout', 0],
  ['config', 'stdout', 0],
  ['migrate --no-such-option', 'stderr', 2],
] as const)('"%s" ends quietly and keeps its exit code if the reader of its %s is gone', async (line, closed, code) => {
  const child = spawn(process.execPath, [CLI, ...line.split(' ')], { env: { ...process.env, NODE_OPTIONS: '' } });
  child[closed].destroy();
  const other = closed === 'stdout' ? child.stderr : child.stdout;
  expect(await Promise.all([text(other), once(child, 'exit')])).toEqual(['', [code, null]]);
});
