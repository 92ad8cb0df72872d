import { HOP_HEADER } from '../config/shipped-contract.js';
import { keywordsOf, wordSet } from '../haproxy/keywords.js';
import { shown } from './faults.js';
import { escapeValues, refuseExpression, refuseFormat, refuseReplacement, refuseVariable } from './raw-expressions.js';
import { aclBody, atEnd, condition, take, type Checker, type RawLine } from './raw-conditions.js';

/** The directives that raw lines of a backend may use. None of them names a file, a program, a server or a section. */
export const DIRECTIVES: ReadonlyMap<string, Checker> = new Map<string, Checker>([
  ['acl', acl],
  ['balance', balance],
  ['cookie', cookie],
  ['dynamic-cookie-key', each(/^[\w.-]+$/)],
  ['hash-type', each(/^[a-z0-9-]+$/)],
  ['http-request', (line) => rule(line, REQUEST_ACTIONS)],
  ['http-response', (line) => rule(line, RESPONSE_ACTIONS)],
  ['http-after-response', (line) => rule(line, AFTER_RESPONSE_ACTIONS)],
  ['option', option],
  ['retries', each(/^\d$/)],
  ['retry-on', each(/^[a-z0-9-]+$/)],
  ['timeout', timeout],
]);

/**
 * Parts of a rule, in order: a plain word, a plain name, a header's name, a word with log-format, one that takes the place of what a regular
 * expression has found, a sample expression.
 */
type Part = 'word' | 'name' | 'header' | 'format' | 'replacement' | 'expression';

type Action = readonly Part[] | Checker;

const HEADER_ACTIONS: readonly (readonly [string, Action])[] = [
  ['set-header', ['header', 'format']],
  ['add-header', ['header', 'format']],
  ['del-header', ['header']],
  ['replace-header', ['header', 'word', 'replacement']],
  ['replace-value', ['header', 'word', 'replacement']],
];

const ANSWER_OPTIONS: ReadonlyMap<string, readonly Part[]> = new Map<string, readonly Part[]>([
  ['deny_status', ['word']],
  ['status', ['word']],
  ['content-type', ['word']],
  ['string', ['word']],
  ['lf-string', ['format']],
  ['hdr', ['header', 'format']],
]);

const REDIRECT_OPTIONS: ReadonlyMap<string, readonly Part[]> = new Map<string, readonly Part[]>([
  ['location', ['format']],
  ['prefix', ['format']],
  ['scheme', ['format']],
  ['code', ['word']],
  ['set-cookie', ['name']],
  ['clear-cookie', ['name']],
  ['drop-query', []],
  ['append-slash', []],
  ['ignore-empty', []],
]);

const REQUEST_ACTIONS: ReadonlyMap<string, Action> = new Map<string, Action>([
  ...HEADER_ACTIONS,
  ['allow', []],
  ['deny', (line) => options(line, ANSWER_OPTIONS)],
  ['return', (line) => options(line, ANSWER_OPTIONS)],
  ['redirect', (line) => options(line, REDIRECT_OPTIONS)],
  ...['set-path', 'set-pathq', 'set-query', 'set-uri', 'set-method'].map((name): [string, Action] => [
    name,
    ['format'],
  ]),
  ...['replace-path', 'replace-pathq', 'replace-uri'].map((name): [string, Action] => [name, ['word', 'replacement']]),
]);

const RESPONSE_ACTIONS: ReadonlyMap<string, Action> = new Map<string, Action>([
  ...HEADER_ACTIONS,
  ['allow', []],
  ['deny', (line) => options(line, ANSWER_OPTIONS)],
  ['return', (line) => options(line, ANSWER_OPTIONS)],
  ['redirect', (line) => options(line, REDIRECT_OPTIONS)],
  ['set-status', setStatus],
]);

const AFTER_RESPONSE_ACTIONS: ReadonlyMap<string, Action> = new Map<string, Action>([
  ...HEADER_ACTIONS,
  ['allow', []],
  ['set-status', setStatus],
]);

function rule(line: RawLine, actions: ReadonlyMap<string, Action>): string | undefined {
  const word = take(line);
  const action = actions.get(word);
  const refusal =
    action === undefined
      ? variableAction(line, word)
      : typeof action === 'function'
        ? action(line)
        : parts(line, action);
  return refusal ?? condition(line);
}

/** `set-var(txn.x) expression`, `set-var-fmt(txn.x) format`, `unset-var(txn.x)`. */
function variableAction(line: RawLine, word: string): string | undefined {
  const [, action, name = ''] = /^(set-var|set-var-fmt|unset-var)\(([^()]*)\)$/.exec(word) ?? [];
  if (action === undefined) return `the action ${shown(word)} is not allowed`;
  const refusal = refuseVariable(name);
  if (refusal !== undefined || action === 'unset-var') return refusal;
  return parts(line, [action === 'set-var' ? 'expression' : 'format']);
}

function parts(line: RawLine, expected: readonly Part[]): string | undefined {
  for (const part of expected) {
    if (atEnd(line)) return 'an argument is missing at the end';
    const refusal = PARTS[part](take(line));
    if (refusal !== undefined) return refusal;
    if (part === 'replacement') line.out.push(escapeValues(line.out.pop() ?? ''));
  }
  return undefined;
}

const PARTS: Readonly<Record<Part, (word: string) => string | undefined>> = {
  word: () => undefined,
  name: (word) => (/^[A-Za-z0-9_.=-]+$/.test(word) ? undefined : `${shown(word)} is not a plain name`),
  header: refuseHeader,
  format: refuseFormat,
  replacement: refuseReplacement,
  expression: refuseExpression,
};

function options(line: RawLine, allowed: ReadonlyMap<string, readonly Part[]>): string | undefined {
  while (!atEnd(line)) {
    const word = line.words[line.at] ?? '';
    if (word === 'if' || word === 'unless') return undefined;
    const expected = allowed.get(take(line));
    const refusal = expected === undefined ? `the word ${shown(word)} is not allowed here` : parts(line, expected);
    if (refusal !== undefined) return refusal;
  }
  return undefined;
}

/** Only HAProxy may set the headers for message framing, the client address and loop detection. */
const FRAMING = wordSet(`content-length transfer-encoding connection x-forwarded-for ${HOP_HEADER}`);

function refuseHeader(name: string): string | undefined {
  if (!/^[A-Za-z0-9_.=-]+$/.test(name)) return `${shown(name)} is not a plain name`;
  return FRAMING.has(name.toLowerCase()) ? `the header ${shown(name)} is managed by HAProxy` : undefined;
}

function setStatus(line: RawLine): string | undefined {
  const refusal = parts(line, ['word']);
  if (refusal !== undefined || line.words[line.at] !== 'reason') return refusal;
  take(line);
  return parts(line, ['word']);
}

function balance(line: RawLine): string | undefined {
  if (line.words[line.at] === 'hash') {
    take(line);
    return parts(line, ['expression']) ?? nothingMore(line);
  }
  if (line.words[line.at] === 'url_param') {
    take(line);
    const refusal = parts(line, ['name']);
    if (refusal !== undefined) return refusal;
  }
  return each(/^([a-z_-]+|(hdr|rdp-cookie)\([A-Za-z0-9_-]+\)|random\([1-9]\)|\d+)$/)(line);
}

function acl(line: RawLine): string | undefined {
  return parts(line, ['name']) ?? aclBody(line, line.words.length);
}

const TIMEOUTS = wordSet('server connect queue tunnel server-fin http-keep-alive http-request tarpit');

function timeout(line: RawLine): string | undefined {
  const word = take(line);
  if (!TIMEOUTS.has(word)) return `the timeout ${shown(word)} is not allowed`;
  return parts(line, ['word']) ?? nothingMore(line);
}

const OPTIONS = keywordsOf('option', 'raw');

function option(line: RawLine): string | undefined {
  const word = take(line);
  if (!OPTIONS.has(word)) return `the option ${shown(word)} is not allowed`;
  // Not `except`, which hides the client address, nor `header`, which could name a header that HAProxy manages.
  return each(/^(if-none|-?\d+)$/)(line);
}

const COOKIE_FLAGS = wordSet('rewrite insert prefix indirect nocache postonly preserve httponly secure dynamic');
const COOKIE_VALUES = wordSet('domain maxidle maxlife attr');

function cookie(line: RawLine): string | undefined {
  const refusal = parts(line, ['name']);
  if (refusal !== undefined) return refusal;
  while (!atEnd(line)) {
    const word = take(line);
    if (COOKIE_VALUES.has(word)) take(line);
    else if (!COOKIE_FLAGS.has(word)) return `the word ${shown(word)} is not allowed here`;
  }
  return undefined;
}

/** Every further word is of one plain form. */
function each(form: RegExp): Checker {
  return (line) => {
    while (!atEnd(line)) {
      const word = take(line);
      if (!form.test(word)) return `the word ${shown(word)} is not allowed here`;
    }
    return undefined;
  };
}

function nothingMore(line: RawLine): string | undefined {
  return atEnd(line) ? undefined : `the word ${shown(line.words[line.at] ?? '')} is not allowed here`;
}
