import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import {
  MALLOC_SETTINGS,
  restartWithMemorySettings,
  SEMI_SPACE_FLAG,
  WASM_FLAGS,
} from '../../src/cli/memory-settings.js';
import { PROJECT_ROOT } from '../support/project.js';

function restartOf(fields = {}) {
  let call;
  const running = { platform: 'linux', execPath: '/node', execArgv: ['--trace-warnings'], env: { HOME: '/home' } };
  const argv = ['/node', 'rendergate.js', 'serve', '--port', '1'];
  restartWithMemorySettings({ ...running, argv, execve: (file, args, env) => (call = { file, args, env }), ...fields });
  return call;
}

it('restarts once, with the same arguments and environment', () => {
  const { file, args, env } = restartOf();
  expect([file, env]).toEqual(['/node', { ...MALLOC_SETTINGS, HOME: '/home' }]);
  expect(args).toEqual(['/node', SEMI_SPACE_FLAG, '--trace-warnings', 'rendergate.js', 'serve', '--port', '1']);
  expect(restartOf({ execArgv: args.slice(1, 3), env })).toBeUndefined();
});

it("keeps the user's own settings", () => {
  expect(restartOf({ env: { NODE_OPTIONS: '--max_semi_space_size=64' } })).toBeUndefined();
  expect(restartOf({ env: { MALLOC_MMAP_THRESHOLD_: '1' } }).env).toEqual({
    MALLOC_MMAP_THRESHOLD_: '1',
    MALLOC_ARENA_MAX: '1',
  });
});

it.each([{ platform: 'win32' }, { send: () => true }])('goes on as it is with %p', (fields) => {
  expect(restartOf(fields)).toBeUndefined();
});

it('is not needed in the image, whose compile cache is made under the same flag', () => {
  const dockerfile = readFileSync(join(PROJECT_ROOT, 'deploy/Dockerfile'), 'utf8');
  expect(dockerfile).toMatch(new RegExp(`^ENV .*NODE_OPTIONS=${SEMI_SPACE_FLAG}\\b`, 'm'));
  for (const [name, value] of Object.entries(MALLOC_SETTINGS)) expect(dockerfile).toContain(` ${name}=${value}`);
  expect(dockerfile).toContain(`node ${SEMI_SPACE_FLAG} ${WASM_FLAGS} scripts/ship-compile-cache.mjs`);
});
