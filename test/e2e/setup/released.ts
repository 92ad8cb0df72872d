import { execFileSync, spawnSync } from 'node:child_process';
import { copyFileSync, existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { PROJECT_ROOT } from '../../support/project.js';

/** Release 0.7.0, from which the upgrade and the rollback are tested. */
export const LATEST_RELEASE = 'f772e365';

/** The built program, in any checkout. */
export const PROGRAM = 'dist/bin/rendergate.js';

export function whyNoRelease(release: string): string | undefined {
  const { status } = spawnSync('git', ['cat-file', '-e', `${release}^{commit}`], { cwd: PROJECT_ROOT });
  return status === 0 ? undefined : `it needs commit ${release} in the Git history; run \`git fetch --unshallow\``;
}

/** Installs from the release's lock file, and from npm's cache where it can. */
function installPackages(cwd: string): void {
  const flags = ['--ignore-scripts', '--include=dev', '--prefer-offline', '--no-audit', '--no-fund'];
  execFileSync('npm', ['ci', ...flags, '--loglevel=error'], { cwd });
}

/** Returns a built checkout of the release. Builds it into the user's cache once, with the packages that it had. */
export function buildRelease(release: string): string {
  const cache = join(process.env['XDG_CACHE_HOME'] ?? join(homedir(), '.cache'), 'rendergate');
  const checkout = join(cache, `locked-release-${release}`);
  if (existsSync(checkout)) return checkout;
  const obstacle = whyNoRelease(release);
  if (obstacle !== undefined) throw new Error(`The release cannot be built: ${obstacle}`);
  mkdirSync(cache, { recursive: true });
  const cwd = mkdtempSync(`${checkout}-`);
  try {
    const paths = ['.', ':!test', ':!bench'];
    const input = execFileSync('git', ['archive', release, ...paths], { cwd: PROJECT_ROOT, maxBuffer: Infinity });
    execFileSync('tar', ['-x'], { cwd, input });
    installPackages(cwd);
    // The release's own build also checks types, which is slow.
    copyFileSync(join(PROJECT_ROOT, 'scripts/compile.mjs'), join(cwd, 'scripts/compile.mjs'));
    for (const script of ['compile', 'assemble-controller', 'bundle', 'precompile'].map(
      (name) => `scripts/${name}.mjs`,
    ))
      if (existsSync(join(cwd, script))) execFileSync(process.execPath, [script], { cwd });
    rmSync(join(cwd, 'node_modules'), { recursive: true });
    if (!existsSync(checkout)) renameSync(cwd, checkout);
    return checkout;
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
}

/** The last good revision of each quarantined object, which is stored nowhere else. */
export function acceptedRevisions(record: string): unknown[] {
  return (JSON.parse(record) as { entries: { accepted: unknown }[] }).entries.map(({ accepted }) => accepted);
}
