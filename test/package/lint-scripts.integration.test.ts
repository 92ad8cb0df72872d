import { execFileSync, spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { PROJECT_ROOT } from '../support/project.js';
import { makeScratch } from '../support/scratch.js';

const hasLinters = ['shellcheck', 'luacheck'].every((program) => spawnSync(program, ['--version']).status === 0);
const withLinters = hasLinters ? it : it.skip;

const GOOD_FILES = { 'good.sh': '#!/bin/sh\necho "$1"\n', good: '#!/bin/sh\ntrue\n', 'good.lua': 'return 1\n' };

withLinters.each([
  ['new.sh', 1, '#!/bin/sh\nrm $1\n'],
  ['no extension', 1, '#!/usr/bin/env bash\nrm $1\n'],
  ['new.lua', 1, 'return misspelled\n'],
  ['example.md', 0, 'An example:\n#!/bin/sh\nrm $1\n'],
])('with a fault in the new file "%s", .ci/lint-scripts exits with %i', (name, code, content) => {
  const cwd = makeScratch('rg-lint-').path;
  execFileSync('git', ['init', '--quiet'], { cwd });
  for (const [file, text] of Object.entries({ ...GOOD_FILES, [name]: content })) writeFileSync(join(cwd, file), text);

  const { status, stdout } = spawnSync(join(PROJECT_ROOT, '.ci/lint-scripts'), { cwd, encoding: 'utf8' });

  expect(status).toBe(code);
  expect(stdout.includes(name)).toBe(code === 1);
});
