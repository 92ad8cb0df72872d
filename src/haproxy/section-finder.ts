import { keywordsOf } from './keywords.js';
import { splitWords } from './tokenize.js';

export interface SectionHeader {
  readonly keyword: string;
  /** Empty for a section without a name, such as `global`. */
  readonly name: string;
  /** The `defaults` section that it names as its parent. */
  readonly from: string | undefined;
}

export interface SectionText extends SectionHeader {
  /** From the line break before the header to the one before the next header. */
  readonly text: string;
}

const KEYWORDS = keywordsOf('section');
/** Only a line that starts with a section keyword, or has a quote or an escape in its first word, can be a header. */
const CANDIDATE = new RegExp(`\\n[ \\t\\v\\f]*(?:${[...KEYWORDS].join('|')}|[a-z-]*["'\\\\])[^\\n]*`, 'g');

/** The header that a line with these words is, if any. */
export function parseHeader(words: readonly string[]): SectionHeader | undefined {
  const keyword = words[0] ?? '';
  if (!KEYWORDS.has(keyword)) return undefined;
  const at = words.indexOf('from', keyword === 'defaults' && words.length === 3 ? 1 : 2);
  return { keyword, name: at === 1 ? '' : (words[1] ?? ''), from: at === -1 ? undefined : words[at + 1] };
}

/** Splits a text that starts with a line break. The first section, `preamble`, has the text before the first header. */
export function findSections(text: string): SectionText[] {
  const sections: SectionText[] = [];
  let { keyword, name, from }: SectionHeader = { keyword: 'preamble', name: '', from: undefined };
  let start = 0;
  for (let found; (found = CANDIDATE.exec(text)) !== null;) {
    const line = found[0].slice(1);
    // A header with an environment variable still starts a section.
    const next = parseHeader(splitWords(line) ?? line.replace(/#.*/, '').trim().split(/\s+/));
    if (next === undefined) continue;
    sections.push({ keyword, name, from, text: text.slice(start, found.index) });
    ({ keyword, name, from } = next);
    start = found.index;
  }
  sections.push({ keyword, name, from, text: text.slice(start) });
  return sections;
}
