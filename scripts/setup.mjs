// Brings a fresh clone to a state where the built program runs: installs what is missing, then builds.
// Plain JavaScript over Node alone, because it runs before anything is installed.
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('..', import.meta.url));

if (Number.parseInt(process.versions.node) < 26) {
  console.error(
    `rendergate needs Node.js 26 or newer, this is ${process.version}. Install it from https://nodejs.org and run the command again.`,
  );
  process.exit(2);
}

function run(command, args) {
  const { status, error } = spawnSync(command, args, {
    cwd: root,
    // Standard output belongs to the caller: `npm pack` prints the archive's name there.
    stdio: ['ignore', process.stderr, 'inherit'],
    shell: process.platform === 'win32',
  });
  if (status !== 0) {
    console.error(
      `setup: "${command} ${args.join(' ')}" failed${error ? `: ${error.message}` : ''}. Fix the error above and run the command again.`,
    );
    process.exit(status ?? 1);
  }
}

function isInstalled([path, { version, optional }]) {
  if (path === '' || optional) return true;
  const manifest = `${root}${path}/package.json`;
  // A package can write "v" before its version, which the lock file leaves out.
  return existsSync(manifest) && JSON.parse(readFileSync(manifest, 'utf8')).version.replace(/^v/, '') === version;
}

const { packages } = JSON.parse(readFileSync(`${root}package-lock.json`, 'utf8'));
if (!Object.entries(packages).every(isInstalled)) {
  console.error('setup: installing the packages of package-lock.json (npm ci) ...');
  // This script is also `prepare`: it must not start itself, nor inherit the flags of `npm pack` or `npm install -g`.
  const isolated = ['--ignore-scripts', '--include=dev', '--no-global', '--no-dry-run'];
  run('npm', ['ci', ...isolated, '--no-audit', '--no-fund', '--loglevel=error']);
}
run(process.execPath, [`${root}scripts/compile.mjs`]);
run(process.execPath, [`${root}scripts/assemble-controller.mjs`]);
run(process.execPath, [`${root}scripts/bundle.mjs`]);
run(process.execPath, [`${root}scripts/precompile.mjs`]);
run(process.execPath, [`${root}scripts/bundle-page.mjs`]);
run(process.execPath, [`${root}scripts/write-sbom.mjs`]);

if (!process.argv.includes('--build-only')) {
  const { ensureHaproxy } = await import('../dist/src/check/program/haproxy-download.js');
  if (!ensureHaproxy(console.error)) process.exit(2);
}
