/** One Runtime API command. Its words and payload can hold secrets, so logs use only `verb` and `subject`. */
export interface Command {
  readonly verb: string;
  /** The server, backend or file. */
  readonly subject: string;
  readonly words?: readonly string[];
  readonly payload?: readonly string[];
  /** Applies to the map version that the last `prepare map` created. */
  readonly versioned?: boolean;
  /** Matches the answer on success. By default the answer must be empty. */
  readonly success?: RegExp;
}

/** A fixed set of values, suitable as a metric label. */
export const RELOAD_CAUSES = [
  ...(['configuration', 'server', 'map', 'certificate', 'file'] as const),
  ...(['command-failed', 'worker-changed', 'unknown-state'] as const),
];
export type ReloadCause = (typeof RELOAD_CAUSES)[number];

/** A change that the Runtime API cannot apply. The message names sections and files, never their contents. */
export class ReloadRequired extends Error {
  constructor(
    readonly kind: ReloadCause,
    reason: string,
  ) {
    super(reason);
  }
}

const MAX_WORDS = 56;
/** Room for the worker prefix and the map version. */
const PREFIX_BYTES = 32;
/** The master passes on one line at a time. Its buffers have the default size, whatever the configuration says. */
const MAX_LINE_BYTES = 15_360 - PREFIX_BYTES;

/** The master and the worker each parse a command line, with different rules. Words that need escaping are not sent. */
export function isPlainWord(word: string): boolean {
  return /^(?!#)[!-~]+$/.test(word) && !/[;\\<]/.test(word);
}

/** A payload is not interpreted, except that an empty line ends it. */
function isPayloadLine(line: string): boolean {
  return line.trim() !== '' && !/[\0\r\n]/.test(line);
}

export function formatCommand({ verb, subject, words = [], payload, versioned }: Command, version = ''): string {
  const line = [verb, ...(versioned ? [`@${version}`] : []), subject, ...words].join(' ');
  return payload === undefined ? line : `${line} <<\n${payload.join('\n')}\n`;
}

export function commandBytes(command: Command): number {
  return PREFIX_BYTES + Buffer.byteLength(formatCommand(command));
}

export function fitsBuffers(command: Command, maxBytes: number): boolean {
  const bytes = commandBytes(command);
  const lines = bytes > MAX_LINE_BYTES ? formatCommand(command).split('\n') : [];
  return bytes <= maxBytes && lines.every((line) => Buffer.byteLength(line) <= MAX_LINE_BYTES);
}

/** Throws unless HAProxy reads each command as exactly one command with the same arguments. */
export function assertSendable(commands: readonly Command[], maxBytes: number, kind: ReloadCause): void {
  for (const command of commands) {
    const { subject, words = [], payload = [] } = command;
    // In place of a map's name, `@` starts a version.
    if (subject.startsWith('@') || ![subject, ...words].every(isPlainWord) || !payload.every(isPayloadLine))
      throw new ReloadRequired(kind, `${subject} has characters that the Runtime API does not accept`);
    if (words.length > MAX_WORDS || !fitsBuffers(command, maxBytes))
      throw new ReloadRequired(kind, `the change to ${subject} is too large for a Runtime API command`);
  }
}
