// Reads a configuration-snippet or a server-snippet into data. A snippet is understood completely or rejected.
import { type Fault, isCidr } from 'rendergate';
import { quote } from '../../common/fields.js';
import { SAME_IN_NGINX } from '../../common/instance.js';
import { type PathMatch, pathTitle } from '../../common/path-match.js';
import type { ParseContext } from '../../values/annotation.js';
import { atLine, checkCharacters, checkHeaderSize } from '../../values/headers.js';
import { type Statement, statementReader } from '../../values/nginx-syntax.js';
import { CLOSE_CONNECTION } from '../fixed-responses/model.js';
import {
  bodyReply,
  checkPathCount,
  literalMatch,
  parseContentType,
  parseStatus,
  REDIRECT_STATUSES,
  redirectReply,
  regexMatch,
  type Reply,
} from '../fixed-responses/values.js';
import type { AddressRule } from '../source-ranges/feature.js';
import { authVariable, authVariableNames, methodLimit } from './access-directives.js';
import { addedHeader, hiddenHeader, moreHeaders, proxyHeader } from './header-directives.js';
import {
  allSteps,
  type Block,
  changesHeaders,
  emptyBlock,
  type Location,
  rewritesIn,
  type Snippet,
  type Step,
  type Test,
} from './model.js';
import { OVERRIDDEN, settingsOf } from './setting-directives.js';
import {
  OWN_VARIABLE,
  parseCondition,
  rewriteStep,
  setStep,
  type SnippetContext,
  snippetText,
} from './step-directives.js';

/** Where a directive stands: directly in the snippet, or in a block of this name. */
type Place = 'snippet' | 'location' | 'if';

interface Directive {
  /** The least and the most arguments. */
  count: [number, number];
  /** The default is everywhere. */
  onlyIn?: Place[];
  read(args: string[], block: Block, context: SnippetContext): unknown;
}

const MAX_LENGTH = 16384;
const MANY = 64;
const MAX_STEPS = 32;
const MAX_ADDRESS_RULES = 200;
const OUTSIDE_IF: Place[] = ['snippet', 'location'];

const DIRECTIVES: Record<string, Directive> = {
  proxy_set_header: {
    count: [2, 2],
    onlyIn: OUTSIDE_IF,
    read: (args, { proxy }, at) => proxy.push(...proxyHeader(args, proxy, at)),
  },
  grpc_set_header: {
    count: [2, 2],
    onlyIn: OUTSIDE_IF,
    read: (args, { grpc }, at) => grpc.push(...proxyHeader(args, grpc, at)),
  },
  proxy_hide_header: {
    count: [1, 1],
    onlyIn: OUTSIDE_IF,
    read: (args, { hidden }, at) => hidden.push(...hiddenHeader(args, at)),
  },
  more_set_headers: { count: [1, MANY], read: (args, { more }, at) => more.push(...moreHeaders(args, false, at)) },
  more_clear_headers: { count: [1, MANY], read: (args, { more }, at) => more.push(...moreHeaders(args, true, at)) },
  add_header: { count: [2, 3], read: (args, { added }, at) => added.push(addedHeader(args, at)) },
  default_type: { count: [1, 1], read: ([type = ''], block, at) => (block.defaultType = parseContentType(type, at)) },
  return: {
    count: [1, 2],
    read: (args, block, at) => {
      const reply = parseReturn(args, at);
      block.reply ??= reply;
    },
  },
  allow: {
    count: [1, 1],
    onlyIn: OUTSIDE_IF,
    read: (args, { access }, at) => access.push(addressRule(true, args, at)),
  },
  deny: {
    count: [1, 1],
    onlyIn: OUTSIDE_IF,
    read: (args, { access }, at) => access.push(addressRule(false, args, at)),
  },
  internal: { count: [0, 0], onlyIn: ['location'], read: (_, block) => (block.isInternal = true) },
  set: { count: [2, 2], onlyIn: ['snippet', 'if'], read: (args, block, at) => addStep(block, setStep(args, at)) },
  rewrite: {
    count: [2, 3],
    onlyIn: ['snippet', 'if'],
    read: (args, block, at) => addStep(block, rewriteStep(args, at)),
  },
};

/** Statements that change no response: HAProxy behaves like this already, or they only concern NGINX's logs. */
const NO_EFFECT = [
  /^proxy_http_version 1\.1$/,
  /^(chunked_transfer_encoding (on|off)|proxy_redirect off|proxy_pass_header Server)$/,
  /^(proxy_(buffers|busy_buffers_size|max_temp_file_size)|client_body_buffer_size)( \d+[kKmM]?)+$/,
  /^proxy_(request_)?buffering off$/,
  /^proxy_(cache off|cache_bypass .+)$/,
  /^(access_log|log_not_found|server_tokens) off$/,
];

/** CORS preflights often have it. HAProxy writes the length of its own responses. */
const EMPTY_LENGTH = /^(add_header content-length 0( always)?|more_set_headers content-length: ?0)$/i;

/** @param isServer Whether the snippet belongs to the `server` block. */
export function parseSnippet(value: string, context: ParseContext, isServer: boolean): Snippet | undefined {
  if (value.trim() === '') return undefined;
  const fix = 'move this function to the application or another proxy; docs/reference/snippets.md lists the directives';
  const reject: ParseContext['reject'] = (reason, details) => context.reject(reason, { fix, ...details });
  try {
    return readSnippet(value, { ...context, reject, isServer, variables: new Set(authVariableNames(value)) });
  } catch (error) {
    const { reason } = error as Fault;
    if (reason === undefined || context.extraContext.unsupportedAccessRules !== 'warn') throw error;
    context.warn('AccessRuleIgnored', `${context.name} is not enforced; requests pass without it: ${reason}`);
    return undefined;
  }
}

function readSnippet(value: string, context: SnippetContext): Snippet {
  if (value.length > MAX_LENGTH) context.reject(`has more than ${MAX_LENGTH} characters`);
  checkCharacters(value, context);
  // For NGINX, a comment would run on over such lines.
  if (/\r(?!\n)/.test(value)) context.reject('has a line that ends in CR alone', { fix: 'end lines with LF or CRLF' });
  const contextOf = (line: number): SnippetContext => ({
    ...context,
    ...atLine(context, line, value.split('\n')[line - 1]?.trim() ?? ''),
  });
  const next = statementReader(value, (line, reason) => contextOf(line).reject(reason, { fix: 'correct the syntax' }));
  const readBlock = (place: Place, at: SnippetContext, test?: Test): Block => {
    const block = emptyBlock();
    let emptyLength: SnippetContext | undefined;
    for (let inner = next(); inner?.end !== '}'; inner = next()) {
      if (!inner) return at.reject(`the ${place} does not end with "}"`, { fix: 'correct the syntax' });
      if (inner.end === ';' && EMPTY_LENGTH.test(inner.words.join(' '))) {
        emptyLength = contextOf(inner.line);
        // It adds nothing, but keeps the block from inheriting other headers.
        if (inner.words[0] === 'add_header') block.added.push({ action: 'add', name: 'Content-Length', value: [''] });
        continue;
      }
      // A rewrite replaces the groups of the condition, and a header is computed without them.
      const hasGroups = /^(set|return)$/.test(inner.words[0] ?? '') && rewritesIn(block).length === 0;
      readDirective(inner, block, { ...contextOf(inner.line), test: hasGroups ? test : undefined }, place);
    }
    if (!hasNoBody(block)) emptyLength?.reject('Content-Length 0 needs "return 204" or "return 200" in the same block');
    return block;
  };
  const snippet: Snippet = { ...emptyBlock(), locations: [] };
  for (let statement = next(); statement; statement = next()) {
    const at = contextOf(statement.line);
    const [name, ...args] = statement.words;
    const whole = `${statement.words.join(' ')}${statement.end}`;
    if (statement.end === '}') at.reject('unexpected "}"', { fix: 'correct the syntax' });
    const settings = statement.end === ';' ? settingsOf(statement.words, at, at.isServer) : undefined;
    if (settings) {
      snippet.settings = { ...snippet.settings, ...settings };
    } else if (name === 'location' && statement.end === '{') {
      const match = parseLocation(args, at);
      const block = readBlock(name, at);
      snippet.locations.push({ ...block, ...match, reply: locationReply(block, match.path, at) });
    } else if (name === 'if' && statement.end === '{') {
      const test = parseCondition(args, at);
      const hasGroups = !test.isNegated && args.some((arg) => /^~\*?$/.test(arg));
      addStep(snippet, { type: 'if', test, block: readBlock(name, at, hasGroups ? test : undefined) });
    } else if (!at.isServer && name === 'limit_except' && statement.end === '{') {
      const rules: AddressRule[] = [];
      for (let rule = next(); rule?.end !== '}'; rule = next()) {
        const [verb, ...network] = rule?.end === ';' ? rule.words : [];
        if ((verb !== 'allow' && verb !== 'deny') || network.length !== 1)
          at.reject('limit_except can only contain allow and deny');
        rules.push(addressRule(verb === 'allow', network, at));
      }
      // NGINX applies the limit before it runs any other step.
      snippet.steps.unshift(methodLimit(args, rules, at));
    } else if (!at.isServer && name === 'auth_request_set' && args.length === 2 && statement.end === ';') {
      snippet.authVariables ??= [];
      snippet.authVariables.push(authVariable(args, snippet.authVariables, at));
    } else if (!at.isServer && name === 'satisfy' && /^satisfy (any|all);$/.test(whole)) {
      snippet.satisfiesAny = args[0] === 'any';
    } else {
      readDirective(statement, snippet, at, 'snippet');
    }
  }
  checkSteps(snippet, context);
  checkPathCount(snippet.locations, context);
  checkHeaderSize([...snippet.proxy, ...snippet.grpc], context);
  const blocks = [snippet, ...snippet.locations, ...snippet.steps.flatMap((one) => ('block' in one ? one.block : []))];
  checkHeaderSize(
    blocks.flatMap(({ hidden, more, added }) => [...hidden, ...more, ...added]),
    context,
  );
  return snippet;
}

function hasNoBody({ reply }: Block): boolean {
  return reply?.status === 204 || (reply?.status === 200 && !reply.body?.join(''));
}

/** NGINX runs no step after a `return`. */
function addStep(block: Block, step: Step): void {
  if (!block.reply) block.steps.push(step);
}

function checkSteps(snippet: Snippet, context: SnippetContext): void {
  const { steps, reply, access } = snippet;
  if (allSteps(snippet).length > MAX_STEPS) context.reject(`has more than ${MAX_STEPS} if, set and rewrite directives`);
  if (access.length > MAX_ADDRESS_RULES) context.reject(`has more than ${MAX_ADDRESS_RULES} allow and deny directives`);
  const first = steps.findIndex(changesHeaders);
  const redirects = steps.slice(first).some((step) => step.type === 'rewrite' && step.status);
  if (first >= 0 && (context.isServer || reply || redirects))
    context.reject('an "if" that changes headers needs its own "return" here');
}

function addressRule(allows: boolean, [network = '']: string[], at: ParseContext): AddressRule {
  if (network === 'all') return { allows };
  return isCidr(network)
    ? { allows, network }
    : at.reject(`${quote(network)} is not an IP address, a CIDR range or "all"`);
}

function readDirective({ words, end }: Statement, block: Block, at: SnippetContext, place: Place): void {
  const [name = '', ...args] = words;
  if (end === ';' && !name.includes(' ') && NO_EFFECT.some((pattern) => pattern.test(words.join(' ')))) return;
  const directive = Object.hasOwn(DIRECTIVES, name) ? DIRECTIVES[name] : undefined;
  if (!directive || directive.onlyIn?.includes(place) === false) {
    const where = { snippet: directive ? ' outside a location' : '', location: ' in a location', if: ' in an "if"' }[
      place
    ];
    const annotation = name === 'large_client_header_buffers' ? 'proxy-buffer-size' : OVERRIDDEN[name];
    const details =
      typeof annotation === 'string' && place === 'snippet' ? { fix: `use the annotation ${annotation} instead` } : {};
    return at.reject(`the directive ${quote(name)} is not supported${where}`, details);
  }
  const [least, most] = directive.count;
  if (end !== ';' || args.length < least || args.length > most) {
    at.reject(`${name} has the wrong number of arguments, or does not end with ";"`, { fix: 'correct the syntax' });
  }
  directive.read(args, block, at);
}

/**
 * NGINX checks `internal` first, then runs `return`, and only then applies `deny`. A location has no proxy_pass, so
 * NGINX looks for a file for the clients that it allows, and finds none.
 */
function locationReply({ reply, isInternal, access }: Block, path: PathMatch, at: ParseContext): Reply {
  if (isInternal || reply) return reply && !isInternal ? reply : { status: 404 };
  if (access.length === 0) at.reject('a location needs "deny all" or "return"');
  const deciding = access.slice(0, access.findIndex(({ network }) => !network) + 1 || undefined);
  if (deciding.at(-1)?.network || deciding.some(({ allows }) => allows)) {
    const message = `as in ingress-nginx, the location ${pathTitle(path)} has no Service, so it also refuses allowed clients`;
    at.warn('LocationWithoutService', `${message}; to serve the path, give it its own Ingress`, SAME_IN_NGINX);
  }
  return { status: deciding.every(({ allows }) => allows) ? 404 : 403 };
}

function parseLocation(args: string[], at: ParseContext): Pick<Location, 'path' | 'skipsRegex'> {
  // A space after "=", "~" and "~*" is optional.
  const [modifier = '', path = ''] = args.length === 1 ? (/^(=|~\*?|)(.*)$/s.exec(args[0] ?? '') ?? []).slice(1) : args;
  if (args.length === 0 || args.length > 2 || !['', '=', '^~', '~', '~*'].includes(modifier)) {
    at.reject('the location needs one path, with the optional modifier =, ^~, ~ or ~*', { fix: 'correct the syntax' });
  }
  if (/[\t\r\n]/.test(path)) at.reject('the path of the location contains a tab or a line break');
  const skipsRegex = modifier === '^~';
  if (modifier.startsWith('~')) return { path: regexMatch(path, modifier === '~*', at), skipsRegex };
  // NGINX compares the text with the decoded path.
  return { path: literalMatch(modifier === '=' ? 'exact' : 'prefix', path.replaceAll('%', '%25'), at), skipsRegex };
}

function parseReturn([code = '', given]: string[], at: SnippetContext): Reply {
  if (given === undefined && /^(https?:\/\/|\$scheme)/.test(code)) return redirectReply(302, snippetText(code, at), at);
  const status = parseStatus(code, at);
  if (given === undefined) return { status: status === 444 ? CLOSE_CONNECTION : status };
  const parts = snippetText(given, at);
  if (!REDIRECT_STATUSES.includes(status)) return bodyReply(status, parts, at);
  // With a value such as "//example.com", a client could choose the host.
  if (parts[0] === '' && parts[1]?.startsWith(OWN_VARIABLE))
    at.reject('the URL starts with a group or a variable of "set"');
  return redirectReply(status, parts, at);
}
