// The keys of the ConfigMap that change the requests or responses of every Ingress.
import { type ChartValues, invalid, type Outcome, TRANSLATED, UNNEEDED, unsupported } from './chart-values.js';
import { bytesOf, type IngressFields, stringsAt } from './ingress.js';
import { type Entry, flagOf, ifChanged, listOf, NETWORKS, networksOf, type Translation, when } from './translation.js';

/** Without the names that the settings refuse. */
const HEADER_NAME = /^(?!(host|connection|content-length|transfer-encoding|upgrade)$|x-rendergate-)\w[\w-]{0,254}$/i;
/** Printable ASCII without variables or the delimiters of a template. */
const LITERAL = /^(?!.*(?:\$|<%|%>))[ -~]*$/;
export const HSTS = 'Strict-Transport-Security';
const YEAR_SECONDS = 31536000;
const GZIP_TYPES =
  'application/atom+xml application/javascript application/x-javascript application/json application/rss+xml ' +
  'application/vnd.ms-fontobject application/x-font-ttf application/x-web-app-manifest+json application/xhtml+xml ' +
  'application/xml font/opentype image/svg+xml image/x-icon text/css text/javascript text/plain text/x-component';
/** HAProxy reads at most 64 words of a line. */
const MAX_TYPES = 60;
const NETWORKS_PER_LINE = 40;
/** What requestHeaders and responseHeaders take. */
const MAX_HEADERS = 32;
const MAX_HEADER_BYTES = 8192;
/** What the buffers of a compatible class hold, and what they need besides. */
const BUFFERED_BYTES = 32 * 1024;
const RESERVED_BYTES = 16 * 1024;
const MAX_BUFFERED_BYTES = 1024 * 1024;
const HEADER_SIZES = ['proxy-buffer-size', 'client-header-buffer-size', 'large-client-header-buffers'];
export const BUFFER_COST = 'tune.bufsize costs memory for each request; leave it out if 32 kB of headers suffice';

type Settings = Pick<Entry, 'settings'>;

function hstsOf(entry: Settings): { enabled: true; maxAge: number; includeSubDomains: boolean; preload?: true } {
  const maxAge = Number(/^\d{1,15}$/.exec(entry.settings.get('hsts-max-age')?.trim() ?? '')?.[0] ?? YEAR_SECONDS);
  const includeSubDomains = flagOf(entry, 'hsts-include-subdomains') !== false;
  const preload = flagOf(entry, 'hsts-preload') && includeSubDomains && maxAge >= YEAR_SECONDS;
  return { enabled: true, maxAge, includeSubDomains, ...(preload && { preload }) };
}

/** server-tokens: "false" removes the application's header too. */
function keepsServerHeader(entry: Settings): boolean {
  return Boolean(flagOf(entry, 'server-tokens') && flagOf(entry, 'allow-backend-server-header'));
}

/** What ingress-nginx does to responses, even without a key in its ConfigMap. */
export function addResponseSettings(entry: Settings, ingresses: readonly IngressFields[], values: ChartValues): void {
  // The setting would replace an Ingress's own value. Without it, the class sets the default on the Ingress's responses.
  if (flagOf(entry, 'hsts') !== false && !ingresses.some((one) => one.setsHeader(HSTS))) hsts({ ...entry, values });
  if (!keepsServerHeader(entry)) values.append(['extraContext', 'responseHeaders', 'remove'], 'Server');
}

/** large-client-header-buffers starts with a count. Undefined if the size is invalid, or too large for every request. */
function headerBytes(value = ''): number | undefined {
  const [, count = '1', size = ''] = /^(?:(\d+)\s+)?(\S+)$/.exec(value.trim()) ?? [];
  const bytes = bytesOf(size) ?? Infinity;
  return bytes > MAX_BUFFERED_BYTES ? undefined : Math.min(Number(count) * bytes, MAX_BUFFERED_BYTES);
}

export function needsLargerBuffers(size: string | undefined): boolean {
  return (headerBytes(size) ?? 0) > BUFFERED_BYTES;
}

/** Must follow the headers, which take room in each buffer. @param annotated The sizes that Ingresses ask for. */
export function addBufferSize({ settings }: Settings, annotated: readonly string[], values: ChartValues): void {
  const sizes = [...HEADER_SIZES.map((key) => settings.get(key)), ...new Set(annotated)].filter(needsLargerBuffers);
  if (sizes.length === 0) return;
  const added = Math.max(sizeOf(headersIn(values, 'requestHeaders')), sizeOf(headersIn(values, 'responseHeaders')));
  const bytes = Math.max(...sizes.map((size) => headerBytes(size) ?? 0)) + RESERVED_BYTES + added;
  values.set(['extraContext', 'global', 'tune.bufsize'], Math.ceil(bytes / 1024) * 1024);
}

function headersIn(values: ChartValues, setting: string): [string, string][] {
  return [...stringsAt(values.toObject(), 'extraContext', setting, 'set')];
}

/** HAProxy needs 8 more bytes for each header. */
function sizeOf(headers: readonly (readonly [string, string])[]): number {
  return headers.reduce((sum, [name, text]) => sum + name.length + text.length + 8, 0);
}

const headerSize: Translation = ({ value }) => {
  if (headerBytes(value) === undefined) return invalid('a size of at most 1m');
  return needsLargerBuffers(value) ? { status: 'translated', message: BUFFER_COST } : UNNEEDED;
};

function hsts(entry: Pick<Entry, 'settings' | 'values'>): Outcome {
  return flagOf(entry, 'hsts') === false ? UNNEEDED : entry.values.set(['extraContext', 'hsts'], hstsOf(entry));
}

const preload: Translation = (entry) =>
  hstsOf(entry).preload || flagOf(entry, 'hsts') === false
    ? hsts(entry)
    : unsupported('is left out, because browsers require includeSubDomains and a max-age of a year for it');

const serverHeader: Translation = (entry) => {
  if (entry.key === 'server-tokens' && flagOf(entry, entry.key)) return unsupported('no response names NGINX');
  return keepsServerHeader(entry) ? UNNEEDED : TRANSLATED;
};

const hideHeaders: Translation = ({ value, values }) => {
  const names = listOf(value);
  if (!names.every((name) => HEADER_NAME.test(name))) return invalid('header names, separated by commas');
  return values.append(['extraContext', 'responseHeaders', 'remove'], ...names);
};

const blockNetworks: Translation = ({ value, values }) => {
  const networks = networksOf(value);
  if (!networks) return invalid(NETWORKS);
  const lines = ["<% if (args.name === 'http') { %>"];
  while (networks.length > 0)
    lines.push(`http-request deny if { src -n ${networks.splice(0, NETWORKS_PER_LINE).join(' ')} }`);
  return values.set(
    ['config', 'snippets', 'extra-frontend/block-cidrs', 'template'],
    [...lines, '<% } %>', ''].join('\n'),
  );
};

const gzip: Translation = ({ values, settings }) => {
  // NGINX always compresses text/html.
  const typesOf = (list: string): string[] => [...new Set(['text/html', ...listOf(list)])];
  const types = typesOf(settings.get('gzip-types')?.trim() || GZIP_TYPES);
  const isValid = types.length <= MAX_TYPES && types.every((type) => /^[a-z]+\/[\w.+-]+$/.test(type));
  values.set(['extraContext', 'compression'], { enabled: true, types: isValid ? types : typesOf(GZIP_TYPES) });
  return isValid
    ? TRANSLATED
    : unsupported(`only the default types are compressed; list at most ${MAX_TYPES} in gzip-types, without "*"`);
};

/** For a key that names a ConfigMap of headers. */
function setHeaders(setting: 'requestHeaders' | 'responseHeaders'): Translation {
  return ({ value, values, referenced }) => {
    const headers = referenced.get(value);
    if (headers === undefined) return unsupported('names a ConfigMap that was not found; add it to --configmap');
    const skipped: string[] = [];
    for (const [name, text] of [...headers].map(([key, given]) => [key, given.trim()] as const)) {
      const all = [...headersIn(values, setting), [name, text] as const];
      const fits = all.length <= MAX_HEADERS && sizeOf(all) <= MAX_HEADER_BYTES;
      if (!HEADER_NAME.test(name) || !LITERAL.test(text) || !fits) skipped.push(name);
      else if (text === '') values.append(['extraContext', setting, 'remove'], name);
      else values.set(['extraContext', setting, 'set', name], text);
    }
    return skipped.length === 0
      ? TRANSLATED
      : unsupported(`only literal values that ${setting} takes are translated, not those of ${skipped.join(', ')}`);
  };
}

export const FRONTEND_KEYS: Readonly<Record<string, Translation>> = {
  ...Object.fromEntries(HEADER_SIZES.map((key) => [key, headerSize])),
  'add-headers': setHeaders('responseHeaders'),
  'allow-backend-server-header': serverHeader,
  'block-cidrs': blockNetworks,
  'gzip-types': (entry) => (flagOf(entry, 'use-gzip') ? gzip(entry) : UNNEEDED),
  'hide-headers': hideHeaders,
  hsts: ifChanged(true, ({ values }) => values.setDefaultAnnotation('rendergate.dev/hsts', 'false')),
  'hsts-include-subdomains': ifChanged(true, hsts),
  'hsts-max-age': when(/^\d{1,15}$/, 'a whole number of seconds', hsts),
  'hsts-preload': ifChanged(false, preload),
  'proxy-set-headers': setHeaders('requestHeaders'),
  'server-tokens': serverHeader,
  'use-gzip': ifChanged(false, gzip),
};
