// The keys of the ConfigMap that become lines of the extension point extra-frontend.
import { invalid, UNNEEDED, unsupported } from './chart-values.js';
import { booleanOf } from './ingress.js';
import { ifChanged, listOf, NETWORKS, networksOf, type Translation, when } from './translation.js';

const HEADER_NAME = /^\w[\w-]*$/;
/** Printable ASCII without variables or the delimiters of a template. */
const LITERAL = /^(?!.*(?:\$|<%|%>))[ -~]*$/;
const HSTS = { maxAge: '31536000', header: 'max-age=31536000; includeSubDomains' };
const GZIP_TYPES =
  'application/atom+xml application/javascript application/x-javascript application/json application/rss+xml ' +
  'application/vnd.ms-fontobject application/x-font-ttf application/x-web-app-manifest+json application/xhtml+xml ' +
  'application/xml font/opentype image/svg+xml image/x-icon text/css text/javascript text/plain text/x-component';
/** HAProxy reads at most 64 words of a line. */
const WORDS_PER_LINE = 40;

/** Changes the header that the class sets. Applications' other values are left alone. */
const hsts: Translation = ({ values, settings }) => {
  const flag = (key: string): boolean | undefined => booleanOf(settings.get(key)?.trim());
  const header = [
    `max-age=${/^\d+$/.exec(settings.get('hsts-max-age')?.trim() ?? '')?.[0] ?? HSTS.maxAge}`,
    ...(flag('hsts-include-subdomains') === false ? [] : ['includeSubDomains']),
    ...(flag('hsts-preload') ? ['preload'] : []),
  ].join('; ');
  if (flag('hsts') === false || header === HSTS.header) return UNNEEDED;
  return values.addFrontendLines(
    `http-after-response replace-header Strict-Transport-Security '^${HSTS.header}$' '${header}'`,
  );
};

const hideHeaders: Translation = ({ value, values }) => {
  const names = listOf(value);
  if (!names.every((name) => HEADER_NAME.test(name))) return invalid('header names, separated by commas');
  return values.addFrontendLines(...names.map((name) => `http-response del-header ${name}`));
};

const blockNetworks: Translation = ({ value, values }) => {
  const networks = networksOf(value);
  if (!networks) return invalid(NETWORKS);
  return values.addFrontendLines(...inLines(networks, (some) => `http-request deny if { src -n ${some} }`));
};

const gzip: Translation = ({ values, settings }) => {
  const types = listOf(settings.get('gzip-types')?.trim() || GZIP_TYPES);
  if (!types.every((type) => /^(\*|[\w.+-]+\/[\w.+-]+)$/.test(type))) return invalid('MIME types in gzip-types');
  // NGINX always compresses text/html.
  const listed = types.includes('*') ? [] : [...new Set(['text/html', ...types])];
  return values.addFrontendLines('compression algo gzip', ...inLines(listed, (some) => `compression type ${some}`));
};

/** For a key that names a ConfigMap of headers. */
function setHeaders(rule: 'http-request' | 'http-after-response'): Translation {
  return ({ value, values, referenced }) => {
    const headers = referenced.get(value);
    if (headers === undefined) return unsupported('names a ConfigMap that was not found; add it to --configmap');
    const skipped: string[] = [];
    for (const [name, text] of [...headers].map(([key, given]) => [key, given.trim()] as const)) {
      const quoted = `'${text.replaceAll('%', '%%').replaceAll("'", "'\\''")}'`;
      if (!HEADER_NAME.test(name) || !LITERAL.test(text)) skipped.push(name);
      // An Ingress drops a name with an underscore, unless this setting has it.
      else if (rule === 'http-request' && name.includes('_') && text !== '')
        values.set(['extraContext', 'requestHeaders', 'set', name], text);
      else values.addFrontendLines(text === '' ? `${rule} del-header ${name}` : `${rule} set-header ${name} ${quoted}`);
    }
    const message = rule === 'http-request' ? undefined : 'these headers replace those that an Ingress sets';
    return skipped.length === 0
      ? { status: 'translated', message }
      : unsupported(`only literal values are translated, not those of ${skipped.join(', ')}`);
  };
}

function inLines(words: readonly string[], line: (some: string) => string): string[] {
  return Array.from({ length: Math.ceil(words.length / WORDS_PER_LINE) }, (_, index) =>
    line(words.slice(index * WORDS_PER_LINE, (index + 1) * WORDS_PER_LINE).join(' ')),
  );
}

export const FRONTEND_KEYS: Readonly<Record<string, Translation>> = {
  'add-headers': setHeaders('http-after-response'),
  'block-cidrs': blockNetworks,
  'hide-headers': hideHeaders,
  'hsts-include-subdomains': ifChanged(true, hsts),
  'hsts-max-age': when(/^\d+$/, 'a whole number of seconds', hsts),
  'hsts-preload': ifChanged(false, hsts),
  'proxy-set-headers': setHeaders('http-request'),
  'use-gzip': ifChanged(false, gzip),
};
