// A file in a directory of crt-lists is one unit, but a check rarely needs all its entries.
import { factsOf } from './unit-facts.js';
import type { Unit } from './units.js';

const ENTRY = /^[ \t]*([^#\s]\S*)/;

export function upToFirstEntry(crtList: Unit): Unit {
  const entry = /(?:^|\n)[ \t]*[^#\s][^\n]*\n/.exec(crtList.text);
  return entry === null ? crtList : { ...crtList, text: crtList.text.slice(0, entry.index + entry[0].length) };
}

/**
 * Blanks the entries that have passed before and whose files are unchanged, except for the first. Entries can conflict
 * through their options, so a list with options stays whole, as does any other kind of unit.
 * @param acceptedText The unit's text in the accepted output.
 */
export function withoutUnaffectedEntries(unit: Unit, acceptedText: string, changedPaths: ReadonlySet<string>): Unit {
  const { segment, text } = unit;
  const isCrtList = segment.kind === 'directory' && segment.syntax === 'crt-list';
  if (!isCrtList || text.includes('[') || !text.endsWith('\n') || !factsOf(unit).isUnderstood) return unit;
  const accepted = new Set(acceptedText.split('\n'));
  const lines = text.split('\n');
  const first = lines.findIndex((line) => ENTRY.test(line));
  const isUnaffected = (line: string): boolean => {
    const path = ENTRY.exec(line)?.[1];
    return path !== undefined && accepted.has(line) && !changedPaths.has(path);
  };
  return { ...unit, text: lines.map((line, at) => (at > first && isUnaffected(line) ? '' : line)).join('\n') };
}
