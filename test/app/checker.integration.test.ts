import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { CLI } from '../support/project.js';
import { makeScratch } from '../support/scratch.js';
import { collectLog } from '../support/server.js';

const scratch = makeScratch('rg-checker-');
afterAll(() => scratch.remove());

async function logOfStart(text: string): Promise<readonly object[]> {
  const config = join(scratch.path, 'rendergate.yaml');
  writeFileSync(config, text);
  const args = [CLI, 'checker', '--socket', join(scratch.path, 'socket'), '--config', config];
  const child = spawn(process.execPath, args, { env: { ...process.env, NODE_OPTIONS: '' } });
  const closed = once(child, 'close');
  try {
    const log = collectLog(child);
    await log.wait(({ msg }) => msg === 'listening');
    return log.lines;
  } finally {
    child.kill();
    await closed;
  }
}

it.each([
  ['spec: { componets: {}, check: { timeout: 5s } }', 'only its check section is used'],
  ['spec: { check: { timeout: soon } }', 'the default check settings are used until the checker restarts'],
])('the checker starts with the invalid file %s, so that the server can fall back', async (text, effect) => {
  expect(await logOfStart(text)).toContainEqual(
    expect.objectContaining({ msg: 'the RenderConfig is invalid', effect }),
  );
});
