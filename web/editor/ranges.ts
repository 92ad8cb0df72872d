import type { Text } from '@codemirror/state';

export interface Place {
  readonly line: number;
  readonly column?: number;
}

/** The rest of the line from the column, or the line without its indentation. */
export function rangeAt(doc: Text, { line, column }: Place): { from: number; to: number } {
  const { from, to, text } = doc.line(Math.max(1, Math.min(line, doc.lines)));
  const start = column !== undefined && column <= text.length ? column - 1 : text.search(/\S/);
  return { from: from + Math.max(0, start), to };
}

/** New text for the characters from one offset to another. */
export interface Replacement {
  readonly from: number;
  readonly to: number;
  readonly insert: string;
}

/** Replaces only the part that differs, which preserves the cursor and the scroll position. */
export function replacement(before: string, after: string): Replacement | undefined {
  if (before === after) return undefined;
  const shared = Math.min(before.length, after.length);
  let prefix = 0;
  while (prefix < shared && before[prefix] === after[prefix]) prefix++;
  let suffix = 0;
  while (prefix + suffix < shared && before.at(-suffix - 1) === after.at(-suffix - 1)) suffix++;
  return { from: prefix, to: before.length - suffix, insert: after.slice(prefix, after.length - suffix) };
}
