import { spawnSync } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { PROJECT_ROOT } from '../support/project.js';
import { makeScratch } from '../support/scratch.js';

const onDebian = existsSync('/usr/share/keyrings/debian-archive-keyring.gpg') ? it : it.skip;

const STAND_INS = {
  // Root would use the machine's cache.
  id: 'echo 1000',
  // It prints its sources, and has no package.
  'apt-get': 'test "$4" = update && cat "${3%/*}/sources.list"',
};

onDebian('tries the snapshot if the mirror lacks HAProxy 3.4, and accepts an expired index only there', () => {
  const scratch = makeScratch('rg-with-haproxy-');
  const bin = scratch.folder('bin');
  for (const [name, script] of Object.entries(STAND_INS)) {
    writeFileSync(join(bin, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  }
  const env = {
    PATH: `${bin}:${process.env['PATH']}`,
    XDG_CACHE_HOME: scratch.path,
    DEBIAN_MIRROR: 'file:/mirror',
    DEBIAN_SNAPSHOT: 'file:/snapshot',
  };

  const script = join(PROJECT_ROOT, 'scripts/with-haproxy-3.4.sh');
  const { status, stderr } = spawnSync(script, ['true'], { env, encoding: 'utf8' });

  expect(stderr).toMatch(/^deb \[signed-by=\S+\] file:\/mirror experimental main$/m);
  expect(stderr).toMatch(/^deb \[signed-by=\S+ check-valid-until=no\] file:\/snapshot experimental main$/m);
  expect(stderr).toContain('set DEBIAN_MIRROR or DEBIAN_SNAPSHOT');
  expect(status).toBe(2);
});
