// Strings for the fields that the API server does not validate.
import { loadModule } from '../../scripts/generate/load-module.js';
import type { Random } from '../fuzz/random.js';
import { type Annotations, times } from './objects.js';

interface AnnotationRow {
  readonly name?: string;
  readonly example?: string;
  readonly nginx?: { readonly names?: readonly string[] };
}

/** Read from the shipped table, so that a new annotation is generated too. */
const ROWS = loadModule<{ allRows(): AnnotationRow[] }>('annotations/table').allRows();

const FOREIGN_NAMES = [
  'nginx.ingress.kubernetes.io/auth-url',
  'nginx.ingress.kubernetes.io/configuration-snippet',
  'haproxy.org/allow-list',
  'kubernetes.io/ingress.class',
  'rendergate.dev/unknown',
  'constructor',
];

const FRAGMENTS = [
  ...[' ', '\t', '\n', '\r\n', '\0', '#', '"', "'", '\\', '\\1', ';', ',', '/', '..', '*', '=', '?', '~', '@1', '<<'],
  ...['%', '%[src]', '%zz', '$', '$9', '${HOME}', '$host', '(', ')', '[', '{', '}', '(a+)+$', '{1,255}', '(?<'],
  ...['é', '\u2028', '😀', '__proto__', ' if TRUE', '\nbackend no-route\n', '\n.endif\n', '\n---\n'],
];
const SNIPPETS = [
  'rewrite ^/(.*)/old$ /$1/new?a=1 last;',
  'set $a 0; if ($http_user_agent ~* "(bot)") { set $a $1; } if ($a) { return 403; }',
  'allow 192.0.2.0/24; deny all;',
];
const NUMBERS = ['0', '-1', '1', '255', '65536', '999999999', '2147483648', '99999999999999999999', '1e9', '0x10'];
/** The templates pass these on, and only HAProxy refuses them. */
export const REFUSED_BY_HAPROXY: readonly Annotations[] = [
  { 'timeout-server': '5 parsecs' },
  { 'timeout-connect': '5x' },
  { 'load-balance': 'uri depth' },
  { 'load-balance': 'hash nosuchfetch' },
];

/** The example itself, or a mutation of it. */
export function mutate(random: Random, example: string): string {
  const at = random.int(example.length + 1);
  const mutations = {
    keep: () => example,
    insert: () => example.slice(0, at) + random.pick(FRAGMENTS) + example.slice(at),
    cut: () => example.slice(0, at),
    number: () => example.replace(/\d+|$/, random.pick(NUMBERS)),
    repeat: () => times(random.pick([2, 70, 600]), () => example).join(random.pick(['', ' ', ','])),
    noise: () => times(1 + random.int(6), () => random.pick(FRAGMENTS)).join(''),
    other: () => random.pick(ROWS).example ?? '',
  };
  const weights = { keep: 12, insert: 4, cut: 1, number: 2, repeat: 1, noise: 1, other: 1 };
  return mutations[random.weighted(weights)]();
}

/** Annotations by their full names. Those that name a Secret mostly name one of `secrets`. */
export function annotations(random: Random, secrets: readonly string[]): Annotations {
  const entries = times(random.pick([0, 1, 1, 2, 3, 6]), (): [string, string] => {
    if (random.chance(8)) return [random.pick(FOREIGN_NAMES), mutate(random, 'haproxy')];
    if (random.chance(12)) {
      const [name, value] = random.pick(REFUSED_BY_HAPROXY.flatMap((one) => Object.entries(one)));
      return [`rendergate.dev/${name}`, value];
    }
    const {
      name,
      example = '1',
      nginx,
    } = random.chance(15) ? random.pick(ROWS.filter(namesSecret)) : random.pick(ROWS);
    const nginxNames = (nginx?.names ?? []).map((one) => `nginx.ingress.kubernetes.io/${one}`);
    const isNginx = nginxNames.length > 0 && (name === undefined || random.chance(15));
    const sample = name?.endsWith('-snippet') ? random.pick([example, ...SNIPPETS]) : example;
    const value = namesSecret({ name: name ?? '' }) ? random.pick(secrets) : mutate(random, sample);
    return [isNginx ? random.pick(nginxNames) : `rendergate.dev/${name}`, value];
  });
  return Object.fromEntries([...(random.chance(12) ? jwtRule(random) : []), ...entries]);
}

/** Each of these annotations alone only closes its object, so no value would reach HAProxy. */
function jwtRule(random: Random): [string, string][] {
  const rows = ROWS.filter(({ name = '' }) => /^jwt-(?!provider|secret)/.test(name));
  const chosen = rows.filter(({ name = '' }) => /issuer|audiences/.test(name) || random.chance(40));
  const options = chosen.map(({ name, example = '' }): [string, string] => [
    `rendergate.dev/${name}`,
    mutate(random, example),
  ]);
  return [['rendergate.dev/jwt-secret', random.pick(['data', 'data', 'tls'])], ...options];
}

function namesSecret({ name }: AnnotationRow): boolean {
  return name?.endsWith('-secret') === true;
}
