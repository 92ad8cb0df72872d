import { execFileSync, spawnSync } from 'node:child_process';
import { copyFileSync, existsSync, mkdirSync, mkdtempSync, renameSync, rmSync, symlinkSync, unlinkSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { PROJECT_ROOT } from '../../support/project.js';

/** The release that upgrades are tested from. */
export const RELEASE = 'b392e9e';

export function whyNoRelease(): string | undefined {
  const { status } = spawnSync('git', ['cat-file', '-e', `${RELEASE}^{commit}`], { cwd: PROJECT_ROOT });
  return status === 0 ? undefined : `it needs commit ${RELEASE} in the Git history; run \`git fetch --unshallow\``;
}

/** Returns a built checkout of the release. Builds it into the user's cache once, with this checkout's node_modules. */
export function buildRelease(): string {
  const cache = join(process.env['XDG_CACHE_HOME'] ?? join(homedir(), '.cache'), 'rendergate');
  const checkout = join(cache, `release-${RELEASE}`);
  if (existsSync(checkout)) return checkout;
  mkdirSync(cache, { recursive: true });
  const cwd = mkdtempSync(`${checkout}-`);
  try {
    const paths = ['package.json', 'src', 'scripts', 'deploy'];
    const input = execFileSync('git', ['archive', RELEASE, ...paths], { cwd: PROJECT_ROOT, maxBuffer: Infinity });
    execFileSync('tar', ['-x'], { cwd, input });
    symlinkSync(join(PROJECT_ROOT, 'node_modules'), join(cwd, 'node_modules'));
    // The release's own build also checks types, which is slow and depends on the versions of type packages.
    copyFileSync(join(PROJECT_ROOT, 'scripts/compile.mjs'), join(cwd, 'scripts/compile.mjs'));
    for (const script of ['compile', 'bundle']) execFileSync(process.execPath, [`scripts/${script}.mjs`], { cwd });
    unlinkSync(join(cwd, 'node_modules'));
    if (!existsSync(checkout)) renameSync(cwd, checkout);
    return checkout;
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
}
