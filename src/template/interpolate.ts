import type { OutputKind } from '../config/render-config.js';
import { shown, TemplateFault } from './faults.js';

const CONTROL = /[\u0000-\u001f\u007f-\u009f\u2028\u2029]/;
/** Characters that HAProxy's parser gives no meaning to, at any place of a word. */
const PLAIN_HAPROXY = /^[A-Za-z0-9_./:@,+=*~^!<>?&;|()[\]{}-]+$/;

/** What a template writes: an output of some kind, or the JSON of a bindings template, which no output holds. */
export type TemplateKind = OutputKind | 'json';

/**
 * Safe interpolation (docs/internals/architecture.md#templates): the value as exactly one word of the output's kind, because one newline or blank that a
 * tenant wrote can otherwise begin a directive or a section of its own. Throws TemplateFault naming the value.
 */
export function interpolate(value: unknown, kind: TemplateKind, tag?: number): string {
  if (kind === 'json') return jsonText(value, tag);
  if (kind === 'resources') return jsonScalar(value, tag);
  const text = scalarText(value, tag);
  if (CONTROL.test(text)) throw refusal('contains a control character or a line break', text, tag);
  if (!text.isWellFormed()) throw refusal('contains an unpaired Unicode surrogate', text, tag);
  return WORDS[kind](text, tag);
}

function scalarText(value: unknown, tag: number | undefined): string {
  if (typeof value === 'string') return value;
  if (typeof value === 'number' || typeof value === 'boolean' || typeof value === 'bigint') return String(value);
  const what =
    value === null
      ? 'null'
      : value === undefined
        ? 'undefined'
        : Array.isArray(value)
          ? 'a list'
          : `of type ${typeof value}`;
  throw new TemplateFault(`the value is ${what}, but a string, number or boolean is needed`, undefined, undefined, tag);
}

/** In JSON a word is a whole value. */
function jsonText(value: unknown, tag: number | undefined): string {
  const text = JSON.stringify(value) as string | undefined;
  if (text !== undefined) return text;
  throw new TemplateFault(`the value is ${typeof value}, which JSON cannot represent`, undefined, undefined, tag);
}

function refusal(reason: string, text: string, tag: number | undefined): TemplateFault {
  return new TemplateFault(`the value ${shown(text)} ${reason}`, undefined, text, tag);
}

const WORDS: Readonly<Record<Exclude<OutputKind, 'resources'>, (text: string, tag: number | undefined) => string>> = {
  haproxy(text, tag) {
    if (text.includes('%')) {
      throw refusal(
        'contains a percent sign, which HAProxy may evaluate; the template has to use fmt() here',
        text,
        tag,
      );
    }
    return haproxyWord(text);
  },
  map: fileWord,
  crtList(text, tag) {
    if (/[[\]]/.test(text))
      throw refusal('contains a bracket, which has a special meaning in a certificate list', text, tag);
    return fileWord(text, tag);
  },
  text: (text) => text,
};

/** YAML's own marks inside of a string: where they stand outside of its quotes, they begin or end something. */
const YAML_MARKS = /[[\]{},]|[:#](?=[ "])|(?<=[ "])[:#]|[\u007f-\u009f\u2028\u2029\ufeff\ufffe\uffff]/g;

/**
 * One JSON scalar, which is one scalar of YAML too; control characters are escaped in it. Where the template has put it
 * into quotes of its own its text stands outside of all quotes: so it holds nothing that could begin a field there, and
 * the document can't be read, instead of being read otherwise.
 */
function jsonScalar(value: unknown, tag: number | undefined): string {
  const text = scalarText(value, tag);
  if (typeof value === 'number' && !Number.isFinite(value)) throw refusal('is not a valid JSON number', text, tag);
  if (typeof value !== 'string') return text;
  if (!text.isWellFormed()) throw refusal('contains an unpaired Unicode surrogate', text, tag);
  return JSON.stringify(text).replace(YAML_MARKS, unicodeEscape);
}

export function unicodeEscape(character: string): string {
  return `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
}

/** Strong quotes take everything literally but their own kind. */
export function haproxyWord(text: string): string {
  if (PLAIN_HAPROXY.test(text)) return text;
  return `'${text.replaceAll("'", String.raw`'\''`)}'`;
}

/** Map files and certificate lists have no quoting, so a value that would need it is refused. */
function fileWord(text: string, tag: number | undefined): string {
  if (/\s/.test(text)) throw refusal('contains whitespace, which would end the word', text, tag);
  if (text.startsWith('#')) throw refusal('begins with #, which would start a comment', text, tag);
  if (text === '') throw refusal('is empty', text, tag);
  return text;
}

/** One word for a place where HAProxy evaluates log-format: a doubled percent sign is a plain one there. */
export function formatWord(value: unknown): string {
  const text = scalarText(value, undefined);
  if (CONTROL.test(text)) throw refusal('contains a control character or a line break', text, undefined);
  if (!text.isWellFormed()) throw refusal('contains an unpaired Unicode surrogate', text, undefined);
  return haproxyWord(text.replaceAll('%', '%%'));
}
