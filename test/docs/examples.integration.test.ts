import { spawnSync } from 'node:child_process';
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { findProgram } from '../../src/check/program/find-program.js';
import { rendergate } from '../cli/run-cli.js';
import { DOUBT } from '../mistakes/doubtful-values.js';
import { PROJECT_ROOT } from '../support/project.js';
import { makeScratch, type Scratch } from '../support/scratch.js';
import {
  DESIGN_NOTES,
  LOGINS,
  PAGES,
  PROMETHEUS_TUTORIAL,
  read,
  SHARED_GATEWAY_GUIDE,
  TASKS,
  TUTORIAL,
  TWO_CLASSES,
  yamlExamples,
} from './pages.js';
import { followPage, save } from './transcript.js';

let scratch: Scratch;

beforeEach(() => {
  scratch = makeScratch();
  for (const name of ['dist', 'deploy']) symlinkSync(join(PROJECT_ROOT, name), join(scratch.path, name));
});
afterEach(() => scratch.remove());

const WITH_COMMANDS = [...PAGES, ...DESIGN_NOTES].filter(
  (page) =>
    ![TUTORIAL, PROMETHEUS_TUTORIAL, SHARED_GATEWAY_GUIDE, TWO_CLASSES, ...TASKS, ...LOGINS].includes(page) &&
    read(page).includes('```console'),
);

const NEEDS_NGINX = 'docs/guides/other-checker.md';
const hasNginx = findProgram('nginx', process.env['PATH']).kind === 'found';

for (const page of WITH_COMMANDS) {
  (page !== NEEDS_NGINX || hasNginx ? it : it.skip)(`the commands in ${page} work as printed`, () =>
    followPage(page, scratch.path, async (args) => {
      const env = { ...process.env, NODE_OPTIONS: '', NO_COLOR: '1' };
      const options = { cwd: scratch.path, env, encoding: 'utf8', timeout: 100_000 } as const;
      const { status, stdout, stderr } = spawnSync('bash', args, options);
      return { status, output: stdout + stderr };
    }),
  );
}

it.each(yamlExamples('RenderConfig'))('the RenderConfig in $name renders and passes the check', async ({ text }) => {
  save(scratch.path, 'rendergate.yaml', text);
  const args = ['render', '--config', 'rendergate.yaml', '--resources', 'deploy/demo/manifests', '-o', 'out'];
  const { code, stderr } = await rendergate(args, { cwd: scratch.path });
  expect(code === 0 ? 'rendered' : `exit code ${code}: ${stderr}`).toBe('rendered');
  expect(stderr).not.toMatch(DOUBT);
});
