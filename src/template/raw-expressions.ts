import { keywordsOf, wordSet } from '../haproxy/keywords.js';
import { shown } from './faults.js';

/**
 * Sample expressions of raw lines: `fetch(args),converter(args)`. Only listed keywords pass, because HAProxy has
 * fetches and converters that read the environment, files (`map`, `jwt_verify`), Lua, or other tenants' tables, and
 * opens those files while it checks (docs/internals/architecture.md#admission). Every function returns the reason of a refusal, or undefined.
 */

const FETCHES: ReadonlySet<string> = new Set([
  ...keywordsOf('fetch', 'raw'),
  // Short forms of ACLs: path_beg is `path -m beg`.
  ...['base', 'cook', 'hdr', 'path', 'scook', 'shdr', 'url', 'urlp'].flatMap((name) =>
    ['beg', 'dir', 'dom', 'end', 'len', 'reg', 'sub'].map((method) => `${name}_${method}`),
  ),
]);
const CONVERTERS = keywordsOf('converter', 'raw');
const ARITHMETIC = keywordsOf('converter', 'arithmetic');

/**
 * `proc.` is shared by all tenants, and `sess.` by all requests of a client's connection, which may belong to several:
 * one could plant values that another one trusts.
 */
const VARIABLE = /^(txn|req|res)\.[A-Za-z0-9_.]+$/;

/** None of the characters that HAProxy's argument parser interprets. */
const ARGUMENT = /^[^()'"\\%]*$/;

const CALL = /([a-z0-9_.-]+)(?:\(([^()]*)\))?(,|$)/y;

/** `source` stands alone in its word. */
export function refuseExpression(source: string): string | undefined {
  let at = 0;
  for (let first = true; first || at < source.length; first = false) {
    CALL.lastIndex = at;
    const call = CALL.exec(source);
    if (call === null) return `${shown(source)} is not a plain sample expression`;
    const [whole, name = '', argument, comma] = call;
    const refusal = first ? refuseFetch(name, argument) : refuseConverter(name, argument);
    if (refusal !== undefined) return refusal;
    at += whole.length;
    if (comma === ',' && at === source.length) return `${shown(source)} ends in a comma`;
  }
  return undefined;
}

function refuseFetch(name: string, argument: string | undefined): string | undefined {
  if (!FETCHES.has(name)) return `the sample fetch ${shown(name)} is not allowed`;
  if (name === 'var') return refuseVariable(argument ?? '');
  return refuseArgument(argument);
}

function refuseConverter(name: string, argument: string | undefined): string | undefined {
  if (name === 'set-var') return refuseVariable(argument ?? '');
  if (ARITHMETIC.has(name)) return /^-?\d+$/.test(argument ?? '') ? undefined : refuseVariable(argument ?? '');
  if (!CONVERTERS.has(name)) return `the converter ${shown(name)} is not allowed`;
  return refuseArgument(argument);
}

function refuseArgument(argument: string | undefined): string | undefined {
  if (argument === undefined || ARGUMENT.test(argument)) return undefined;
  return `the argument ${shown(argument)} contains a quote, a backslash or a percent sign`;
}

export function refuseVariable(name: string): string | undefined {
  if (VARIABLE.test(name)) return undefined;
  return `the variable ${shown(name)} is not allowed: the scope must be txn, req or res`;
}

/** `%ci` and the like: what a tenant learns from its own requests anyway. */
const FORMAT_NAMES = wordSet('b ci cp f fi fp HM HP HQ HU HV ID rc s t T Ts');

const FORMAT_PART = /%(?:%|(?:\{[-+A-Z,]*\})?(?:\[([^[\]]*)\]|([A-Za-z]+)))/y;

/** A word in which HAProxy evaluates log-format. */
export function refuseFormat(format: string): string | undefined {
  for (let at = format.indexOf('%'); at !== -1; at = format.indexOf('%', at)) {
    FORMAT_PART.lastIndex = at;
    const part = FORMAT_PART.exec(format);
    if (part === null)
      return `${shown(format.slice(at))} is not a plain format expression (write a literal percent sign as %%)`;
    const [whole, expression, name] = part;
    if (expression !== undefined) {
      const refusal = refuseExpression(expression);
      if (refusal !== undefined) return refusal;
    }
    if (name !== undefined && !FORMAT_NAMES.has(name)) return `the format variable ${shown(`%${name}`)} is not allowed`;
    at += whole.length;
  }
  return undefined;
}

/**
 * The new text of a `replace-` action, where HAProxy reads `\x0d` as that character after it has evaluated log-format. A
 * backslash before a value would join with what that begins with.
 */
export function refuseReplacement(format: string): string | undefined {
  if (!/\\([x%]|$)/.test(format.replaceAll('\\\\', ''))) return refuseFormat(format);
  return `${shown(format)} contains a backslash that could write a line break (use \\\\ for a literal backslash)`;
}

/**
 * A replacement in which no value has a backslash that means anything: `+E` doubles them. Clients send `\x0d\x0a` in paths
 * and headers, and it would end the header that is written.
 */
export function escapeValues(format: string): string {
  return format.replace(/%(?:%|(?:\{([-+A-Z,]*)\})?)/g, (part, flags: string = '') => {
    if (part === '%%' || flags.endsWith('+E')) return part;
    return `%{${flags}${flags === '' ? '' : ','}+E}`;
  });
}
