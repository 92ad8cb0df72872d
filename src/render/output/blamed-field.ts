/** Finds the field that a checker's message is about. A wrong field misleads more than none, so a tie gives none. */
import type { TracePiece } from '../../template/template-io.js';
import { fieldsWhere, fieldWithValue, onlyField } from '../../util/find-field.js';
import type { CheckFinding } from '../protocol/finding.js';

const JSON_STRING = /^"(?:[^"\\\u0000-\u001f]|\\["\\/bfnrt]|\\u[\da-f]{4})*"$/;
const QUOTATION = /"((?:[^"\\]|\\.)*)"([:,])?/g;
const ANNOTATIONS = 'metadata.annotations';

/** The field whose value is in the named line. */
export function fieldOfLine(item: unknown, line: readonly TracePiece[], finding: CheckFinding): string | undefined {
  const values = line.filter(({ code }) => code !== '').map(({ text }) => unquoted(text));
  const source = line.map(({ code, text }) => (code === '' ? text : code)).join(' ');
  const fieldsOf = (texts: readonly string[]): string[] =>
    texts.flatMap((value) => fieldWithValue(item, value, source) ?? []);
  const unnamed = values.filter((value) => !finding.text.includes(value));

  if (finding.isOfOtherChecker === true) {
    const complaint = withoutContext(finding.text);
    const named = values.filter((value) => hasWord(complaint, value));
    const candidates = named.length > 0 ? named : unnamed;
    return (candidates.length === 1 ? fieldsOf(candidates)[0] : undefined) ?? quotedField(item, finding.text);
  }

  // The API server has validated the other fields, so annotations come first.
  const fields = fieldsOf([...values.filter((value) => finding.text.includes(value)), ...unnamed.toReversed()]);
  const isInValue = (text: string, path: string): boolean =>
    path.startsWith(ANNOTATIONS) && text.length > 1 && values.some((value) => hasWord(value, text));
  const annotation = fields.find((field) => field.startsWith(ANNOTATIONS));
  return annotation ?? onlyField(fieldsWhere(item, isInValue), source) ?? fields[0];
}

/** The one field that has what the message quotes last. */
export function quotedField(item: unknown, message: string): string | undefined {
  const [, quoted = '', contextMark] = [...message.matchAll(QUOTATION)].at(-1) ?? [];
  if (contextMark !== undefined || !/\w/.test(quoted)) return undefined;
  const isKey = fieldsWhere(item, (_, path) => hasWord(path, quoted)).length > 0;
  const fields = fieldsWhere(item, (text) => hasWord(text, quoted));
  return !isKey && fields.length === 1 ? fields[0] : undefined;
}

/** A quotation before a colon or a comma only says where the fault is, as in `group "a", rule "b": `. */
function withoutContext(message: string): string {
  return message.replace(QUOTATION, (quotation, _, contextMark) => (contextMark === undefined ? quotation : ''));
}

function hasWord(text: string, word: string): boolean {
  if (word === '') return false;
  for (let at = text.indexOf(word); at !== -1; at = text.indexOf(word, at + word.length)) {
    const neighbors = text.charAt(at - 1) + text.charAt(at + word.length);
    if (!/\w/.test(neighbors)) return true;
  }
  return false;
}

export function unquoted(word: string): string {
  if (JSON_STRING.test(word)) return JSON.parse(word) as string;
  return word.length > 1 && word.startsWith("'") && word.endsWith("'")
    ? word.slice(1, -1).replaceAll(String.raw`'\''`, "'")
    : word;
}
