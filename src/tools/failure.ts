import { ConfigError } from '../config/render-config.js';

/** Codes of errors whose message is written for a person; of any other the name is given too, where it has one of its own. */
const KNOWN_CODES: ReadonlySet<string> = new Set([
  'USAGE',
  'CONFIG_INVALID',
  'CONFIG_TOO_LARGE',
  'MANIFESTS_UNREADABLE',
  'TEMPLATE_INVALID',
  'CERTIFICATE_UNUSABLE',
  'RENDER_THREAD_LOST',
]);

/** Prints an error as kubectl does, on stderr, and gives the exit code. */
export function reportFailure(error: unknown, exitCode: number): number {
  if (error instanceof ConfigError) {
    const count = error.diagnostics.length;
    process.stderr.write(`error: the configuration has ${count} mistake${count === 1 ? '' : 's'}\n${error.message}\n`);
    return 2;
  }

  const { message, code } =
    error instanceof Error ? (error as Error & { code?: string }) : { message: String(error), code: undefined };
  const name = error instanceof Error ? error.name : 'unexpected';
  const isNamed = name !== 'Error' && (code === undefined || !KNOWN_CODES.has(code));
  process.stderr.write(`error: ${isNamed ? `${name}: ` : ''}${message}\n`);
  return ['MANIFESTS_UNREADABLE', 'TEMPLATE_INVALID', 'RENDER_THREAD_LOST'].includes(code ?? '') ? 2 : exitCode;
}
