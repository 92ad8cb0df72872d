import { spawnSync } from 'node:child_process';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { rendergate } from '../cli/run-cli.js';
import { PROJECT_ROOT } from '../support/project.js';
import { makeScratch, type Scratch } from '../support/scratch.js';
import { captures, codeBlocks, PAGES, read, yamlExamples } from './pages.js';

const ALIASES = captures(read('README.md'), /^\$ (alias .+)/gm);

let scratch: Scratch;

beforeEach(() => {
  scratch = makeScratch();
  for (const name of ['dist', 'deploy']) symlinkSync(join(PROJECT_ROOT, name), join(scratch.path, name));
});
afterEach(() => scratch.remove());

function save(name: string, text: string): void {
  const path = join(scratch.path, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}

/** Runs each `$` line. Its output must contain the lines below it, where `...` stands for omitted lines. */
function expectTranscript(transcript: string): void {
  for (const step of transcript.split(/^\$ /m).slice(1)) {
    const [command = '', ...shown] = step.split('\n');
    const { status, stdout, stderr } = spawnSync(
      'bash',
      ['-O', 'expand_aliases', '-c', [...ALIASES, command].join('\n')],
      {
        cwd: scratch.path,
        env: { ...process.env, NODE_OPTIONS: '', NO_COLOR: '1' },
        encoding: 'utf8',
        timeout: 100_000,
      },
    );
    const expected = Number(/# exits with (\d)/.exec(command)?.[1] ?? 0);
    if (status !== expected) throw new Error(`${command}\nexited with ${status}:\n${stdout}${stderr}`);
    for (const part of shown.join('\n').split(/^\.\.\.\n/m)) expect(stdout + stderr).toContain(part);
  }
}

it.each(PAGES.filter((page) => read(page).includes('```console')))('the commands in %s work as printed', (page) => {
  for (const { language, title, text } of codeBlocks(page)) {
    if (title !== undefined) save(title, text);
    if (language === 'console') expectTranscript(text);
  }
});

it.each(yamlExamples('RenderConfig'))('the RenderConfig in $name renders and passes the check', async ({ text }) => {
  save('rendergate.yaml', text);
  // docs/configuration.md leaves this template to the reader.
  save('my-backends.eta', read('deploy/haproxy/templates/backends.eta'));
  const args = ['render', '--config', 'rendergate.yaml', '--resources', 'deploy/demo/manifests', '-o', 'out'];
  const { code, stderr } = await rendergate(args, { cwd: scratch.path });
  expect(code === 0 ? 'rendered' : `exit code ${code}: ${stderr}`).toBe('rendered');
});
