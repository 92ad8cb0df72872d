import type { Logger } from 'pino';
import type { WalkEntry } from './manifest-files.js';
import type { ManifestProblem } from './manifest-problem.js';
import type { Conflict } from './manifest-set.js';

/** Something about the manifest files that a person should know. Never carries a value of a file. */
interface ManifestNotice extends ManifestProblem {
  readonly file: string;
  /** What follows for the objects of the file. */
  readonly effect: string;
}

export function noticeOfConflict({ holds, ignored, objects }: Conflict): ManifestNotice {
  const more = objects.length > 1 ? ` and ${objects.length - 1} more` : '';
  const message =
    holds === ignored ? `has ${objects[0]}${more} twice` : `has the same object as ${holds}: ${objects[0]}${more}`;
  const effect = holds === ignored ? 'the first one is used' : `the one in ${holds} is used, this one is ignored`;
  return { file: ignored, message, effect };
}

/** For a directory whose files are left out. */
export function noticeOfEntry({ kind, path }: WalkEntry): ManifestNotice {
  const message =
    kind === 'linked-directory' ? 'is a symbolic link to a directory' : 'is a directory that cannot be read';
  return { file: path || '.', message, effect: 'nothing in it is loaded' };
}

export function logNotice(log: Logger, notice: ManifestNotice, furtherProblems = 0): void {
  const { file, line, message, effect } = notice;
  const more = furtherProblems > 0 ? { furtherProblems } : {};
  const place = line === undefined ? file : `${file}:${line}`;
  log.warn({ file, line, problem: message, effect, ...more }, `Manifest ${place} ${verbal(message)}; ${effect}`);
}

/** Messages begin with a verb or name the thing that is wrong; both read well after the place. */
function verbal(message: string): string {
  return /^(?:is|has|nests|cannot) /.test(message) ? message : `is not valid: ${message}`;
}
