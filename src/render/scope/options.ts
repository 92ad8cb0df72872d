import { keywordsOf } from '../../haproxy/keywords.js';
import { readExpression } from './expressions.js';
import { type FileRole, type References, VARIABLE } from './references.js';

const FLAGS = keywordsOf('serverFlag', 'local');
const LITERALS = keywordsOf('serverOption', 'local');

const FILES: ReadonlyMap<string, FileRole> = new Map([
  ['ca-file', 'content'],
  ['ca-verify-file', 'content'],
  ['crl-file', 'content'],
  ['crt', 'certificate'],
  ['crt-list', 'crt-list'],
]);

/** Reads the options of a server or a crt-list entry. */
export function readOptions(words: readonly string[], into: References): void {
  for (let at = 0; at < words.length; at++) {
    const option = words[at] ?? '';
    const role = FILES.get(option);
    if (option === 'check' || option === 'agent-check') into.descriptors++;
    if (role !== undefined) into.file(words[++at], role);
    else if (option === 'resolvers' || option === 'track') into.name(words[++at]);
    else if (option === 'sni') readExpression(words[++at], into);
    else if (option === 'guid') into.define(`guid ${words[++at]}`);
    else if (LITERALS.has(option)) at++;
    else if (!FLAGS.has(option)) into.unknown();
  }
}

/** Every check has all `bind` lines, so only their files have to be understood. */
export function readBind(words: readonly string[], into: References): void {
  for (let at = 2; at < words.length; at++) {
    const option = words[at] ?? '';
    const role = FILES.get(option);
    if (option === 'name') at++;
    else if (role === undefined) into.mention([option]);
    else into.file(words[++at], role);
  }
}

/** Reads `certificate [options] filters`. A crt-list has no quotes, escapes or trailing comments. */
export function readCrtListEntry(line: string, into: References): void {
  const entry = /^\s*([^\s[\]]+)(?:\s*\[([^[\]]*)\][^[\]]*|\s[^[\]]*)?$/.exec(line);
  if (entry === null || line.includes(VARIABLE)) return into.unknown();
  into.file(entry[1], 'certificate');
  readOptions(entry[2]?.match(/\S+/g) ?? [], into);
}
