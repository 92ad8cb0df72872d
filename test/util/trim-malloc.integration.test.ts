import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { expect, it } from '@jest/globals';
import { MALLOC_SETTINGS } from '../../src/cli/memory-settings.js';
import { PROJECT_ROOT } from '../support/project.js';

/** Frees 62 of 64 MiB. Every 32nd buffer stays, so that the free memory is not at the top of malloc's heap. */
const FRAGMENT = `
  const { releaseMemory } = await import('${pathToFileURL(join(PROJECT_ROOT, 'dist/src/util/heap-tuning.js')).href}');
  let buffers = Array.from({ length: 1024 }, () => Buffer.alloc(65_536, 1));
  const before = process.memoryUsage.rss();
  buffers = buffers.filter((_, at) => at % 32 === 31);
  releaseMemory();
  releaseMemory();
  console.log((before - process.memoryUsage.rss()) / 2 ** 20);
`;

async function freedMiB(...flags: string[]): Promise<number> {
  const args = [...flags, '--input-type=module', '--eval', FRAGMENT];
  const { stdout, stderr } = await promisify(execFile)(process.execPath, args, { env: MALLOC_SETTINGS });
  expect(stderr).toBe('');
  return Number(stdout);
}

it("gives back the free pages within malloc's heap, without a warning", async () => {
  expect(await freedMiB()).toBeGreaterThan(40);
});

it('only collects where Node.js has no FFI', async () => {
  expect(await freedMiB('--no-experimental-ffi')).toBeLessThan(20);
});
