import type { HttpSettings } from '../config/render-config.js';
import { shown, TemplateFault } from './faults.js';

/** What a template asks of `http.fetch`. */
export interface HttpRequest {
  readonly url: string;
  /** Names in small letters, sorted. */
  readonly headers: Readonly<Record<string, string>>;
  /** The last accepted text outlasts a 404 and a restart, and a server does not wait for the URL. */
  readonly isPersistent?: true;
  /** Names a persistent text that can move. A new URL starts with the last accepted text of the same name. */
  readonly document?: string;
  /** The text is JSON, and another order of its fields or list items is no change. */
  readonly isUnordered?: true;
  /** The text is JSON with a list, whose recent items outlast answers that lack them. */
  readonly steady?: ListFields;
  /** The text seldom changes, so it is fetched less often while its origin works. */
  readonly isRare?: true;
}

export interface ListFields {
  /** The field of the document that has the list. */
  readonly list: string;
  /** The field that identifies an item. */
  readonly id: string;
}

const NO_HEADERS: HttpRequest['headers'] = Object.freeze({});
const MAX_URL = 2_048;
const HEADER_NAME = /^[a-z0-9-]{1,64}$/;
const HEADER_VALUE = /^[\x20-\x7e]{0,1024}$/;
/** A template may only choose among the representations of a URL. Credentials come from the configuration. */
const ALLOWED_HEADERS: ReadonlySet<string> = new Set(['accept', 'accept-language']);

/** Checks the arguments of `http.fetch(url, options)`. Throws TemplateFault. */
export function httpRequest(settings: HttpSettings | undefined, url: unknown, options: unknown): HttpRequest {
  if (typeof url !== 'string') throw new TemplateFault(`http.fetch takes a URL, not ${typeof url}`);
  refuseUrl(settings, url);
  return options === undefined ? { url, headers: NO_HEADERS } : { url, ...optionsOf(options) };
}

/**
 * Parts of a URL may come from a tenant: whatever a client would read as another path than is written here, such as `..`,
 * is refused.
 */
function refuseUrl(settings: HttpSettings | undefined, text: string): void {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url === undefined || text.length > MAX_URL) throw new TemplateFault(`${shown(text)} is no URL`, undefined, text);
  if (settings?.origins[url.origin] === undefined || url.username !== '' || url.password !== '')
    throw new TemplateFault(
      `http.fetch is not allowed to request ${shown(url.origin)}; add the origin to spec.http.origins`,
      undefined,
      text,
    );
  if (url.href === text && url.hash === '') return;
  throw new TemplateFault(
    `${shown(text)} is not a normalized URL; use encodeURIComponent() for path segments, and remove "..", spaces and #`,
    undefined,
    text,
  );
}

function optionsOf(options: unknown): Omit<HttpRequest, 'url'> {
  const given = Object(options) as Record<string, unknown>;
  const { headers = {}, persistent, document, unordered, steady, rarely, ...others } = given;
  const [unknown] = Object.keys(others);
  if (unknown !== undefined)
    throw new TemplateFault(
      `http.fetch has no option ${shown(unknown)}, only headers, persistent, document, unordered, steady and rarely`,
    );
  if (document !== undefined && (typeof document !== 'string' || persistent !== true))
    throw new TemplateFault('the option document of http.fetch must be a string, and needs persistent: true');
  const entries = Object.entries(Object(headers) as object).map(([name, value]) => header(name, value));
  const sorted = Object.fromEntries(entries.sort(([a], [b]) => (a < b ? -1 : 1)));
  return {
    headers: sorted,
    ...(persistent === true && { isPersistent: true }),
    ...(document !== undefined && { document }),
    ...(unordered === true && { isUnordered: true }),
    ...(steady !== undefined && { steady: listFieldsOf(steady, persistent) }),
    ...(rarely === true && { isRare: true }),
  };
}

function listFieldsOf(steady: unknown, persistent: unknown): ListFields {
  const { list, id } = Object(steady) as Record<string, unknown>;
  if (typeof list === 'string' && typeof id === 'string' && persistent === true) return { list, id };
  throw new TemplateFault(
    'the option steady of http.fetch must have the strings list and id, and needs persistent: true',
  );
}

function header(name: string, value: unknown): readonly [string, string] {
  const lower = name.toLowerCase();
  if (!ALLOWED_HEADERS.has(lower) && !lower.startsWith('x-'))
    throw new TemplateFault(
      `http.fetch can't send the header ${shown(name)}; it may be accept, accept-language or one that begins with x-, and credentials are set in spec.http.origins`,
    );
  if (!HEADER_NAME.test(lower) || typeof value !== 'string' || !HEADER_VALUE.test(value))
    throw new TemplateFault(`the header ${shown(name)} of http.fetch must be one line of ASCII text`);
  return [lower, value];
}
