import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { ProxyUpdater } from '../../../src/dataplane/reload/proxy-updater.js';
import { makeScratch } from '../../support/scratch.js';

const scratch = makeScratch('rg-updater-');
afterAll(() => scratch.remove());

it('updates the new worker if the same occurrence was written again while it loaded', async () => {
  const current = join(scratch.path, 'current');
  symlinkSync('.', current);
  const { signal } = new AbortController();
  const steps = [];
  const publish = () => updater.publish('one.withdrawn', async () => ({ changes: undefined }), signal);
  const updater = new ProxyUpdater({
    current,
    intervalMs: 0,
    reloader: {
      async reload(_, hooks) {
        await hooks.withRelease(async () => undefined);
        await publish();
        hooks.onLoaded();
      },
    },
    runtime: {
      resume() {},
      loaded: () => steps.push('loaded'),
      update() {
        steps.push('update');
        return { commands: 0 };
      },
    },
    metrics: { recordReload() {}, setReloadPending() {} },
    log: { info() {} },
  });
  await publish();
  await updater.reload();
  expect(steps).toEqual(['update', 'update', 'loaded', 'update']);
});
