import { keywordsOf } from '../../haproxy/keywords.js';
import { isLuaKeyword } from './lua.js';
import { type References, VARIABLE } from './references.js';

const LOCAL_FETCHES = keywordsOf('fetch', 'local');
const TLS_FETCH = /^ssl_(?:fc|bc|c|f|s)(?:_|$)/;
const ACL_SHORTHAND = /^(?:base|cook|hdr|path|shdr|url|urlp)_(?:beg|dir|dom|end|len|reg|sub)$/;

const NAMING_FETCHES = keywordsOf('fetch', 'naming');
const COUNTER = /^(?:sc[012]?|src|table)_(?:bytes|clr|conn|get|gpc|gpt|http|inc|kbytes|sess|track)/;

const LOCAL_CONVERTERS = keywordsOf('converter', 'local');
const MAP_CONVERTER = /^map(?:_(?:str|beg|sub|dir|dom|end|reg|regm|int|ip)(?:_(?:int|ip|key))?)?$/;

const CALL = /([\w.+-]+)(?:\(((?:\\[\\'"]|\\(?![\\'"])|'[^']*'|"(?:\\.|[^"\\])*"|[^)'"\\])*)\))?/y;
/** Finds `%%`, and `%[` with an optional name and flags before the bracket. */
const FORMAT_TAG = /%%|%(?:\([^)]*\))?(?:\{[^}]*\})?\[/g;

/** Reads a word that is one sample expression, such as `req.hdr(host),lower,map(hosts.map)`. */
export function readExpression(word: string | undefined, into: References, isCertain = false): void {
  if (word !== undefined && readCalls(word, 0, into, isCertain) !== word.length) into.unknown();
}

/** Reads the expression that is an action's first argument. HAProxy also accepts converters as further words. */
export function readOperand([, word, next]: readonly string[], into: References, isCertain = false): void {
  readExpression(word, into, isCertain);
  if (next !== undefined && !['if', 'unless', 'table'].includes(next)) into.unknown();
}

/** Reads the sample expressions of a word that may be a log-format string. */
export function readFormat(word: string, into: References): void {
  if (word.includes(VARIABLE)) into.unknown();
  if (!word.includes('%')) return;
  for (const { 0: tag, index } of word.matchAll(FORMAT_TAG)) {
    if (tag !== '%%' && word[readCalls(word, index + tag.length, into, false)] !== ']') into.unknown();
  }
}

/** Reads a criterion and its flags, starting at `from`. The patterns that follow are literals. */
export function readAcl(words: readonly string[], from: number, into: References): void {
  readExpression(words[from], into);
  if (words.some((word) => word.includes(VARIABLE))) into.unknown();
  const end = words[0] === 'acl' ? -1 : words.indexOf('}', from);
  const rest = words.slice(from + 1, end === -1 ? undefined : end);
  // `-u` sets an id that has to be unique in the whole configuration.
  if (rest.find((word) => word === '-u' || word === '--') === '-u') into.isIndirect = true;
  // What looks like patterns may be converters in words of their own, with flags after them.
  if (/^[\w,]/.test(rest[0] ?? '') && rest.some((word) => /^-[fM]$|^[\w.,-]+\(/.test(word))) into.unknown();
  for (let at = from + 1; words[at]?.startsWith('-') === true && words[at] !== '--'; at++) {
    if (words[at] === '-f') into.file(words[++at], 'patterns');
    else if (words[at] === '-m') at++;
    else if (words[at] !== '-i' && words[at] !== '-n') into.unknown();
  }
}

/** Reads every log-format string and anonymous ACL of a rule. A literal that looks like one only adds references. */
export function readRule(words: readonly string[], into: References): void {
  words.forEach((word, at) => {
    if (/^!*\{$/.test(word)) readAcl(words, at + 1, into);
    else readFormat(word, into);
  });
}

/** Returns the position after the fetch and its converters, or -1 if they are malformed. */
function readCalls(text: string, from: number, into: References, isCertain: boolean): number {
  for (let at = from; ; at++) {
    CALL.lastIndex = at;
    const [call, name = '', list = ''] = CALL.exec(text) ?? [];
    if (call === undefined || call.includes(VARIABLE)) return -1;
    if (at === from) readFetch(name, list, into);
    else readConverter(name, list, into, isCertain);
    at += call.length;
    if (text[at] !== ',') return at;
  }
}

function readFetch(name: string, list: string, into: References): void {
  if (LOCAL_FETCHES.has(name) || TLS_FETCH.test(name) || ACL_SHORTHAND.test(name) || isLuaKeyword(name)) return;
  if (NAMING_FETCHES.has(name) || COUNTER.test(name)) into.name(plainArguments(list, into).at(-1));
  else into.unknown();
}

function readConverter(name: string, list: string, into: References, isCertain: boolean): void {
  if (LOCAL_CONVERTERS.has(name) || isLuaKeyword(name)) return;
  if (MAP_CONVERTER.test(name)) into.file(plainArguments(list, into)[0], 'map', { converter: name, isCertain });
  else if (name === 'jwt_verify') into.file(plainArguments(list, into)[1], 'content');
  else if (name === 'in_table' || COUNTER.test(name)) into.name(plainArguments(list, into).at(-1));
  else into.unknown();
}

function plainArguments(list: string, into: References): readonly string[] {
  if (/['"\\]|,$/.test(list)) into.unknown();
  return list.split(',');
}
