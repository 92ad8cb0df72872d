import { SECTION_KEYWORDS } from '../../haproxy/keywords.js';
import { splitWords } from '../../haproxy/tokenize.js';

export interface Section {
  /** Unique in the file: `backend web`, or `defaults (2)` for a repeated header. */
  readonly title: string;
  readonly keyword: string;
  readonly name: string;
  readonly text: string;
}

export type Sections = readonly Section[];

export interface Line {
  readonly words: readonly string[];
  /** False if the line depends on HAProxy's environment, through a variable or a conditional block. */
  readonly literal: boolean;
}

const HEADER = new RegExp(`\\n[ \\t]*(${[...SECTION_KEYWORDS].join('|')})(?![^\\s#])[ \\t]*([^\\s#]*)`, 'g');

/** Splits a configuration without parsing its lines. An unchanged section is the same object as in `previous`. */
export function splitSections(config: string, previous?: Sections): Sections {
  const text = `\n${config}`;
  if (previous === undefined) return split(text);
  const aligned = splitAlong(text, previous);
  if (aligned !== undefined) return aligned;
  const known = byTitle(previous);
  return split(text).map((section) => reuse(section, known.get(section.title)));
}

function split(text: string): Section[] {
  const sections: Section[] = [];
  const counts = new Map<string, number>();
  let [start, keyword, name] = [0, 'preamble', ''];
  const close = (end: number): void => {
    const header = name === '' ? keyword : `${keyword} ${name}`;
    const count = (counts.get(header) ?? 0) + 1;
    counts.set(header, count);
    sections.push({ title: count > 1 ? `${header} (${count})` : header, keyword, name, text: text.slice(start, end) });
  };
  for (const header of text.matchAll(HEADER)) {
    close(header.index);
    [start, keyword, name] = [header.index, header[1] ?? '', header[2] ?? ''];
  }
  close(text.length);
  return sections;
}

/** The common case, which needs no index: the headers are those of `previous`. Otherwise undefined. */
function splitAlong(text: string, previous: Sections): Sections | undefined {
  const headers = new RegExp(HEADER);
  const sections: Section[] = [];
  let start = 0;
  for (const known of previous) {
    const [header, next] = [headers.exec(text), previous[sections.length + 1]];
    if (header?.[1] !== next?.keyword || header?.[2] !== next?.name) return undefined;
    const body = text.slice(start, header?.index);
    sections.push(body === known.text ? known : reuse({ ...known, text: body }, known));
    start += body.length;
  }
  return sections;
}

/** Without the copy, each changed section would keep its whole version of the file in memory. */
function reuse(section: Section, known: Section | undefined): Section {
  return known?.text === section.text ? known : structuredClone(section);
}

export function byTitle(sections: Sections): Map<string, Section> {
  return new Map(sections.map((section) => [section.title, section]));
}

/** The header and the directives of a section, without comments and blank lines. */
export function linesOf({ text }: Section): Line[] {
  const lines: Line[] = [];
  let depth = 0;
  for (const line of text.split('\n')) {
    const exact = splitWords(line);
    const words = exact ?? line.trim().split(/[ \t]/);
    if (words[0] === '.if') depth++;
    if (words.length > 0) lines.push({ words, literal: exact !== undefined && depth === 0 });
    if (words[0] === '.endif') depth--;
  }
  return lines;
}

export function hasServers({ keyword }: Section): boolean {
  return keyword === 'backend' || keyword === 'listen';
}

export function isServerLine({ words, literal }: Line): boolean {
  return literal && words[0] === 'server';
}

/** Describes the first difference other than server lines, comments and spacing. */
export function structuralChange(before: Sections, after: Sections): string | undefined {
  for (let at = 0; at < Math.max(before.length, after.length); at++) {
    const [old, now] = [before[at], after[at]];
    if (old === now) continue;
    if (old && now && old.title === now.title) {
      if (settingsOf(old) === settingsOf(now)) continue;
      return `the settings of ${now.title} changed`;
    }
    if (now && !before.some(({ title }) => title === now.title)) return `${now.title} was added`;
    return `${old?.title} was ${after.some(({ title }) => title === old?.title) ? 'moved' : 'removed'}`;
  }
  return undefined;
}

const settings = new WeakMap<Section, string>();

export function settingsOf(section: Section): string {
  const text =
    settings.get(section) ??
    JSON.stringify(linesOf(section).filter((line) => !(hasServers(section) && isServerLine(line))));
  settings.set(section, text);
  return text;
}
