import { systemErrorCode } from '../../util/system-error.js';

const EFFECT = 'HAProxy still runs the previous configuration';

/** The published configuration is not in use. The message gives the reason, the effect and the fix on one line. */
export class ReloadError extends Error {
  override readonly name = 'ReloadError';
  readonly code = 'RELOAD_FAILED';

  constructor(
    readonly reason: string,
    readonly fix: string,
    readonly effect: string = EFFECT,
  ) {
    super(`HAProxy was not reloaded: ${reason}; ${effect}; ${fix}`);
  }
}

/** HAProxy was still loading when the time was up. */
export class ReloadTimeoutError extends ReloadError {
  constructor(reason: string, fix: string) {
    super(reason, fix, UNKNOWN_EFFECT);
  }
}

/** For a reload that was requested but whose outcome is unknown. */
export const UNKNOWN_EFFECT = 'HAProxy may still run the previous configuration';

const UNREACHABLE: ReadonlyMap<string, readonly [reason: string, fix: string]> = new Map([
  ['ENOENT', ['there is no socket', 'start HAProxy in master-worker mode with this socket (-W -S)']],
  [
    'ECONNREFUSED',
    ['nothing is listening on the socket', 'start HAProxy in master-worker mode with this socket (-W -S)'],
  ],
  ['EACCES', ['this user may not use the socket', "grant it access (-S 'PATH,mode,660,group,NAME')"]],
]);

/** Why a master socket could not be reached. */
export function unreachable(path: string, error: unknown): ReloadError {
  const code = systemErrorCode(error);
  const [reason, fix] = UNREACHABLE.get(code) ?? [
    `the socket cannot be used (${code})`,
    'check its path and permissions',
  ];
  return new ReloadError(`${reason}: ${path}`, fix);
}
