import { singleLine } from '../../input/summary.js';
import type { Finding } from './findings.js';

/** One GitHub Actions workflow command for each finding. */
export function formatGithub(findings: readonly Finding[]): string {
  const commands = findings.map(({ level, file, line, title, rule, message }) => {
    const place = file === undefined ? '' : `file=${escapeProperty(file)},line=${line},`;
    return `::${level} ${place}title=${escapeProperty(`${title} (${rule})`)}::${escapeData(message)}\n`;
  });
  return commands.join('');
}

function escapeData(text: string): string {
  return withoutCommands(text).replaceAll('%', '%25').split('\n').map(singleLine).join('%0A');
}

function escapeProperty(text: string): string {
  return escapeData(text).replace(/[:,]/g, encodeURIComponent);
}

/** A runner accepts `::` at the start of a line, and the older `##[` anywhere. */
export function withoutCommands(text: string): string {
  return text.replace(/^((?:[^\S\r\n]|\u0085)*)::/gm, '$1: :').replace(/##(?=(?:vso)?\[)/g, '## ');
}

/**
 * The runner also reads commands from stderr, where logs, summaries and fatal errors quote manifests. `stop-commands`
 * cannot protect them, because the runner does not keep the order between the two streams.
 */
export function guardStderr(): void {
  const write = process.stderr.write.bind(process.stderr);
  process.stderr.write = (chunk: string | Uint8Array, ...rest: unknown[]): boolean =>
    write(withoutCommands(Buffer.from(chunk).toString()), ...(rest as []));
}
