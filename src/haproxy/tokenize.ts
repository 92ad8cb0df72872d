/** HAProxy's MAX_LINE_ARGS: it refuses a line with more words. */
export const MAX_WORDS = 64;

/** Why the text of a line does not determine its words. */
export interface Refusal {
  readonly reason: string;
}

/** The `\x` escapes to accept. NUL would end the word, and a byte above 0x7f is not a character. */
const HEX_ESCAPES = { ascii: /^(?!00)[0-7][0-9a-f]$/i, printable: /^(?!7f)[2-7][0-9a-f]$/i };

const SPACES = ' \t\v\f';
const NEEDS_SCANNING = /['"\\#\r\n\0]/;
const PLAIN_WORD = /[^ \t\v\f]+/g;
const ESCAPES: ReadonlyMap<string, string> = new Map([
  ...[...' #\\\'"'].map((character) => [character, character] as const),
  ['n', '\n'],
  ['r', '\r'],
  ['t', '\t'],
]);

/**
 * Splits one configuration line into words as `parse_line` does in HAProxy 2.6 and newer, resolving quotes and escapes and
 * dropping the comment: `"lua-load"` and `lua\x2dload` are both `lua-load`.
 */
export function tokenize(line: string, hex: keyof typeof HEX_ESCAPES): string[] | Refusal {
  if (!NEEDS_SCANNING.test(line)) return line.match(PLAIN_WORD) ?? [];
  if (line.includes('\0')) return { reason: 'it contains a NUL' };
  const words: string[] = [];
  let word: string | undefined;
  let quote = '';
  for (let at = 0; at < line.length; at++) {
    let character = line.charAt(at);
    if (character === '\r' || character === '\n' || (character === '#' && quote === '')) break;
    if (character === '$' && quote === '"') return { reason: '"$" in double quotes expands an environment variable' };
    if (quote === '' && SPACES.includes(character)) {
      if (word !== undefined) words.push(word);
      word = undefined;
      continue;
    }
    if (character === quote || (quote === '' && (character === '"' || character === "'"))) {
      quote = quote === '' ? character : '';
      character = '';
    } else if (character === '\\' && quote !== "'") {
      const escape = readEscape(line, at + 1, quote, HEX_ESCAPES[hex]);
      if ('reason' in escape) return escape;
      character = escape.value;
      at += escape.length;
    }
    word = (word ?? '') + character;
  }
  if (word !== undefined) words.push(word);
  return quote === '' ? words : { reason: 'a quote is not closed' };
}

/** Undefined if the line has an environment variable, an unclosed quote, a NUL or a non-ASCII escape. */
export function splitWords(line: string): string[] | undefined {
  const words = tokenize(line, 'ascii');
  return Array.isArray(words) ? words : undefined;
}

/** Reads what follows a backslash. An unknown escape keeps its backslash. */
function readEscape(line: string, at: number, quote: string, hex: RegExp): { value: string; length: number } | Refusal {
  const character = line.charAt(at);
  if (character === 'x') {
    const digits = line.slice(at + 1, at + 3);
    if (!hex.test(digits))
      return { reason: `the escape "\\x${digits.replace(/[^ -~]/g, '?')}" is not a printable character` };
    return { value: String.fromCharCode(Number.parseInt(digits, 16)), length: 3 };
  }
  const value = character === '$' && quote === '"' ? '$' : ESCAPES.get(character);
  return value === undefined ? { value: '\\', length: 0 } : { value, length: 1 };
}
