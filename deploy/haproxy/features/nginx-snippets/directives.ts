// Reads a configuration-snippet or a server-snippet into data. A snippet is understood completely or rejected.
import type { Fault } from 'rendergate';
import { quote } from '../../common/fields.js';
import type { PathMatch } from '../../common/path-match.js';
import type { ParseContext } from '../../values/annotation.js';
import { atLine, checkCharacters, checkHeaderSize, type HeaderEdit, parseText } from '../../values/headers.js';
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
import { addedHeader, hiddenHeader, moreHeaders, proxyHeader } from './header-directives.js';

/** The directives of a snippet or of a `location` in it. */
export interface Block {
  /** `proxy_set_header` and `grpc_set_header`. */
  proxy: HeaderEdit[];
  grpc: HeaderEdit[];
  /** `proxy_hide_header`. */
  hidden: HeaderEdit[];
  /** `more_set_headers` and `more_clear_headers`. */
  more: HeaderEdit[];
  /** `add_header`. */
  added: HeaderEdit[];
  defaultType?: string;
  /** The first `return`. */
  reply?: Reply;
  /** The status from `deny all` or `internal`. */
  refusal?: 403 | 404;
}

export interface Location extends Block {
  path: PathMatch;
  /** The modifier `^~`. */
  skipsRegex: boolean;
  reply: Reply;
}

export interface Snippet extends Block {
  locations: Location[];
}

interface Directive {
  /** The least and the most arguments. */
  count: [number, number];
  onlyIn?: 'location';
  read(args: string[], block: Block, context: ParseContext): unknown;
}

const MAX_LENGTH = 16384;
const MANY = 64;

const DIRECTIVES: Record<string, Directive> = {
  proxy_set_header: { count: [2, 2], read: (args, { proxy }, at) => proxy.push(...proxyHeader(args, proxy, at)) },
  grpc_set_header: { count: [2, 2], read: (args, { grpc }, at) => grpc.push(...proxyHeader(args, grpc, at)) },
  proxy_hide_header: { count: [1, 1], read: (args, { hidden }, at) => hidden.push(...hiddenHeader(args, at)) },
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
  deny: {
    count: [1, 1],
    onlyIn: 'location',
    read: ([who], block, at) => (who === 'all' ? (block.refusal ??= 403) : at.reject('only "deny all" is supported')),
  },
  internal: { count: [0, 0], onlyIn: 'location', read: (_, block) => (block.refusal = 404) },
};

/** Statements that change no response: HAProxy behaves like this already, or they only concern NGINX's logs. */
const NO_EFFECT = [
  /^proxy_http_version 1\.1$/,
  /^proxy_(request_)?buffering off$/,
  /^proxy_(cache off|cache_bypass .+)$/,
  /^(access_log|log_not_found|server_tokens) off$/,
];

const ALTERNATIVES: Record<string, string> = {
  allow: 'whitelist-source-range',
  deny: 'whitelist-source-range or denylist-source-range',
  rewrite: 'rewrite-target',
  client_max_body_size: 'proxy-body-size',
  large_client_header_buffers: 'proxy-buffer-size',
  proxy_connect_timeout: 'proxy-connect-timeout',
  proxy_read_timeout: 'proxy-read-timeout',
  proxy_send_timeout: 'proxy-send-timeout',
};

/** @param isServer Whether the snippet belongs to the `server` block. */
export function parseSnippet(value: string, context: ParseContext, isServer: boolean): Snippet | undefined {
  if (value.trim() === '') return undefined;
  const fix = 'move this function to the application or another proxy; docs/reference/snippets.md lists the directives';
  const reject: ParseContext['reject'] = (reason, details) => context.reject(reason, { fix, ...details });
  try {
    return readSnippet(value, { ...context, reject }, isServer);
  } catch (error) {
    const { reason } = error as Fault;
    if (reason === undefined || context.extraContext.unsupportedAccessRules !== 'warn') throw error;
    context.warn('AccessRuleIgnored', `${context.name} is not enforced; requests pass without it: ${reason}`);
    return undefined;
  }
}

function readSnippet(value: string, context: ParseContext, isServer: boolean): Snippet {
  if (value.length > MAX_LENGTH) context.reject(`has more than ${MAX_LENGTH} characters`);
  checkCharacters(value, context);
  // For NGINX, a comment would run on over such lines.
  if (/\r(?!\n)/.test(value)) context.reject('has a line that ends in CR alone', { fix: 'end lines with LF or CRLF' });
  const contextOf = (line: number): ParseContext => atLine(context, line, value.split('\n')[line - 1]?.trim() ?? '');
  const next = statementReader(value, (line, reason) => contextOf(line).reject(reason, { fix: 'correct the syntax' }));
  const snippet: Snippet = { ...emptyBlock(), locations: [] };
  for (let statement = next(); statement; statement = next()) {
    const at = contextOf(statement.line);
    if (statement.end === '}') at.reject('unexpected "}"', { fix: 'correct the syntax' });
    // Only the annotation proxy-ssl-verify turns verification on, and it overrides the server's setting.
    if (isServer && statement.end === ';' && statement.words.join(' ') === 'proxy_ssl_verify off') continue;
    if (statement.words[0] !== 'location' || statement.end !== '{') {
      readDirective(statement, snippet, at, false);
      continue;
    }
    const match = parseLocation(statement.words.slice(1), at);
    const block = emptyBlock();
    for (let inner = next(); inner?.end !== '}'; inner = next()) {
      if (!inner) return at.reject('the location does not end with "}"', { fix: 'correct the syntax' });
      readDirective(inner, block, contextOf(inner.line), true);
    }
    snippet.locations.push({ ...block, ...match, reply: locationReply(block, at) });
  }
  checkPathCount(snippet.locations, context);
  checkHeaderSize([...snippet.proxy, ...snippet.grpc], context);
  const blocks = [snippet, ...snippet.locations];
  checkHeaderSize(
    blocks.flatMap(({ hidden, more, added }) => [...hidden, ...more, ...added]),
    context,
  );
  return snippet;
}

export function emptyBlock(): Block {
  return { proxy: [], grpc: [], hidden: [], more: [], added: [] };
}

function readDirective({ words, end }: Statement, block: Block, at: ParseContext, isInLocation: boolean): void {
  const [name = '', ...args] = words;
  if (end === ';' && !name.includes(' ') && NO_EFFECT.some((pattern) => pattern.test(words.join(' ')))) return;
  const directive = Object.hasOwn(DIRECTIVES, name) ? DIRECTIVES[name] : undefined;
  if (!directive || (directive.onlyIn && !isInLocation)) {
    const where = directive ? ' outside a location' : isInLocation ? ' in a location' : '';
    const hasAlternative = !isInLocation && Object.hasOwn(ALTERNATIVES, name);
    const details = hasAlternative ? { fix: `use the annotation ${ALTERNATIVES[name]} instead` } : {};
    return at.reject(`the directive ${quote(name)} is not supported${where}`, details);
  }
  const [least, most] = directive.count;
  if (end !== ';' || args.length < least || args.length > most) {
    at.reject(`${name} has the wrong number of arguments, or does not end with ";"`, { fix: 'correct the syntax' });
  }
  directive.read(args, block, at);
}

/** NGINX checks `internal` first, then runs `return`, and only then applies `deny`. */
function locationReply({ reply, refusal }: Block, at: ParseContext): Reply {
  if (reply && refusal !== 404) return reply;
  return { status: refusal ?? at.reject('a location needs "deny all" or "return"') };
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

function parseReturn([code = '', given]: string[], at: ParseContext): Reply {
  if (given === undefined && /^(https?:\/\/|\$scheme)/.test(code)) return redirectReply(302, parseText(code, at), at);
  const status = parseStatus(code, at);
  if (given === undefined) return { status: status === 444 ? CLOSE_CONNECTION : status };
  return (REDIRECT_STATUSES.includes(status) ? redirectReply : bodyReply)(status, parseText(given, at), at);
}
