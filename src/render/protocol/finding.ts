/** One message of the checker, made safe: valid text on one line, nothing quoted that the files do not show anyway. */
export interface CheckFinding {
  readonly severity: 'alert' | 'warning';
  /** File and line (from 1) that the checker blames, when it names them. */
  readonly file?: string;
  readonly line?: number;
  /** Other output files that the message names (a certificate, a map). */
  readonly mentions: readonly string[];
  /** The message without its place; empty when it had to be withheld. */
  readonly text: string;
}
