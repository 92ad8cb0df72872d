import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';
import { PROJECT_ROOT } from './project.js';
import { makeScratch } from './scratch.js';

const scratch = makeScratch('rg-left-out-');
afterAll(() => scratch.remove());

/** What a run of jest says that has nothing to run. */
function said(assets: string): string {
  const jest = join('node_modules', 'jest', 'bin', 'jest.js');
  const args = ['--experimental-vm-modules', jest, '--passWithNoTests', 'none-of-this-name'];
  const env = { ...process.env, KUBEBUILDER_ASSETS: assets, XDG_CACHE_HOME: scratch.path, RENDERGATE_E2E: '' };
  return spawnSync(process.execPath, args, { cwd: PROJECT_ROOT, env, encoding: 'utf8' }).stderr;
}

describe('a run of the tests', () => {
  it('says in one line that those on a control plane were left out, and how to get its programs', () => {
    expect(said(scratch.path)).toMatch(
      /^The end-to-end tests .* left out: etcd, .* are not here; .*`npm run e2e:setup`/m,
    );
  });

  it('says how to run them where the programs are there', () => {
    const folder = scratch.folder('bin');
    for (const program of ['etcd', 'kube-apiserver', 'kubectl']) writeFileSync(join(folder, program), '');
    expect(said(folder)).toMatch(
      /^The end-to-end tests .* left out, because they take minutes; `npm run e2e` runs them$/m,
    );
  });
});
