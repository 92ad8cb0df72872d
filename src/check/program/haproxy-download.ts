import { execFileSync } from 'node:child_process';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempDisposableSync,
  readdirSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { findProgram } from './find-program.js';
import { haproxyCache, haproxyInstallCommand, systemIds } from './haproxy-location.js';
import { messageOf } from '../../util/system-error.js';

const STEP_TIMEOUT_MS = 300_000;

/** Checks run with an empty environment, so the launcher uses shell built-ins only. */
const LAUNCHER = `#!/bin/sh
root=\${0%/*}/../root
LD_LIBRARY_PATH=$root/usr/lib
for folder in "$root"/usr/lib/*-linux-* "$root"/lib/*-linux-*; do LD_LIBRARY_PATH=$LD_LIBRARY_PATH:$folder; done
export LD_LIBRARY_PATH
exec "$root/usr/sbin/haproxy" "$@"
`;

/**
 * Makes sure that `findProgram` finds HAProxy. On Debian and Ubuntu it unpacks the distribution's package into the cache,
 * which needs no root. Returns false, after reporting the install command, if that is not possible.
 */
export function ensureHaproxy(report: (line: string) => void): boolean {
  if (findProgram('haproxy', process.env['PATH']).kind === 'found') return true;
  if (systemIds().some((id) => id === 'debian' || id === 'ubuntu')) {
    report(`HAProxy is not installed. Unpacking your distribution's package into ${haproxyCache()} ...`);
    try {
      install(haproxyCache());
      return true;
    } catch (error) {
      report(`That failed: ${messageOf(error).trim()}`);
    }
  }
  report(`HAProxy 2.6 or newer is required. Install it, then run this command again:\n  ${haproxyInstallCommand()}`);
  return false;
}

/** The target appears by one rename, after the program has been seen to start. */
function install(target: string): void {
  mkdirSync(dirname(target), { recursive: true });
  using folder = mkdtempDisposableSync(`${target}-`);
  const work = folder.path;
  const staged = join(work, 'haproxy');
  const launcher = join(staged, 'bin', 'haproxy');
  mkdirSync(dirname(launcher), { recursive: true });
  for (const archive of download(work)) run('dpkg-deb', ['--extract', archive, join(staged, 'root')], work);
  writeFileSync(launcher, LAUNCHER);
  for (const path of [dirname(target), staged, dirname(launcher), launcher]) chmodSync(path, 0o755);
  run(launcher, ['-v'], work);
  // Another process may have finished first.
  if (existsSync(join(target, 'bin', 'haproxy'))) return;
  rmSync(target, { recursive: true, force: true });
  renameSync(staged, target);
}

/**
 * Downloads the package and the dependencies that the system lacks. apt uses the system's sources and verifies their
 * signatures, but keeps private package lists: those of the system may be missing or stale, and only root can update them.
 */
function download(work: string): string[] {
  mkdirSync(join(work, 'lists', 'partial'), { recursive: true });
  const settings = [`Dir::State::Lists=${work}/lists`, `Dir::Cache=${work}`, 'Acquire::Languages=none'];
  const apt = (...args: string[]): string =>
    run('apt-get', [...args, ...settings.flatMap((setting) => ['-o', setting])], work);
  try {
    apt('update');
  } catch (error) {
    // One broken third-party source fails the update, although the distribution's lists have arrived.
    if (!readdirSync(join(work, 'lists')).some((name) => name.includes('_Packages'))) throw error;
  }
  const plan = apt('install', '--simulate', '--no-install-recommends', 'haproxy');
  apt('download', ...new Set(['haproxy', ...(plan.match(/(?<=^Inst )\S+/gm) ?? [])]));
  return readdirSync(work).filter((name) => name.endsWith('.deb'));
}

function run(program: string, args: readonly string[], cwd: string): string {
  return execFileSync(program, args, { cwd, encoding: 'utf8', stdio: 'pipe', timeout: STEP_TIMEOUT_MS });
}
