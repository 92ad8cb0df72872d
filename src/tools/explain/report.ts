/** What `explain` prints, in both formats. */
export interface Report {
  readonly json: object;
  readonly lines: readonly string[];
  readonly exitCode: 0 | 1 | 2;
}

/** Names and messages come from tenants: they must not send control sequences to a terminal. */
export function printable(text: string): string {
  return text.replace(/[^\x20-\x7e]/g, '?');
}

/** JSON.stringify leaves DEL, the C1 controls and the bidirectional controls as they are. */
export function printableJson(value: unknown): string {
  const escape = (character: string): string => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
  return JSON.stringify(value, null, 2).replace(/[^\n\x20-\x7e]/g, escape);
}
