import * as fs from 'node:fs';
import { afterEach, expect, it, jest } from '@jest/globals';

/** As on network drives, or when the system has no inotify handles left. */
jest.unstable_mockModule('node:fs', () => ({
  ...fs,
  watch: () => {
    throw Object.assign(new Error('no space left'), { code: 'ENOSPC' });
  },
}));
const { eventually, service, WatchedFolder } = await import('./manifest-fixture.js');

const folder = new WatchedFolder();
afterEach(() => folder.stop());

it('A folder that cannot be watched may lose its last manifest', async () => {
  folder.write('a.yaml', service('a'));
  await folder.start({ rescanMs: 50 });
  fs.rmSync(folder.path('a.yaml'));
  await eventually(
    () => folder.objects.size,
    (size) => size === 0,
  );
  expect(folder.warnings()).toEqual(['Manifest directory cannot be watched']);
});
