import { expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import type * as Directives from '../../src/controller/features/nginx-snippets/directives.js';
import type { ParseContext } from '../../src/controller/values/annotation.js';
import { loadModule } from '../../scripts/generate/load-module.js';
import { openGatewaySite } from './gateway-support.js';
import { send } from './site.js';
import { baseObjects, site, startApplication } from './snippet-objects.js';

const seed = Number(process.env.SNIPPET_SEED ?? 1);
const { parseSnippet } = loadModule<typeof Directives>('features/nginx-snippets/directives');

class Rejection extends Error {}
const context = {
  extraContext: {},
  reject: (reason: string) => {
    throw new Rejection(reason);
  },
} as unknown as ParseContext;

/** Throws anything but a rejection. */
function isAccepted(snippet: string): boolean {
  try {
    return parseSnippet(snippet, context, true) !== undefined;
  } catch (error) {
    if (error instanceof Rejection) return false;
    throw error;
  }
}

/** Pieces that mean something to NGINX or to HAProxy. */
const PIECES = [
  ...' \t\'"\\#%;{}()[],-*!?|^.+/:=~aé',
  ...['  ', '%[src]', '%ci', '%%', '%00', ' if ', ' TRUE', '\\x0a', '\\n', '{ always_true }', '-f', '-m', '--', '😀'],
];
const piecesOf = (pieces: string[], maxLength = 8) =>
  fc.array(fc.constantFrom(...pieces), { minLength: 1, maxLength }).map((parts) => parts.join(''));
const quoted = (text: string): string => `"${text.replace(/["\\]/g, '\\$&')}"`;

const VARIABLES = ['$', '$host', '${uri}', '$http_a', '$arg_1', '$cookie__', '$namespace', '$is_args', '${HOME}'];
const argument = piecesOf([...PIECES, ...VARIABLES, '\n'], 4).map(quoted);
const name = fc.oneof(fc.constantFrom('X-A', 'if', 'Host', 'Content-Type', '1', 'X-*', 'a.b'), argument);
const status = fc.constantFrom('200', '204', '205', '300', '301', '304', '308', '401', '403', '444', '599');
const words = (...parts: (string | fc.Arbitrary<string>)[]) =>
  fc.tuple(...parts.map((part) => (typeof part === 'string' ? fc.constant(part) : part))).map((all) => all.join(' '));
const reply = fc.oneof(words('return', status, ';'), words('return', status, argument, ';'), words('deny all;'));
const header = fc.oneof(
  words(fc.constantFrom('proxy_set_header', 'add_header'), name, argument, ';'),
  words(fc.constantFrom('proxy_hide_header', 'more_clear_headers'), name, ';'),
  words(
    'more_set_headers -s',
    status,
    piecesOf([...PIECES, ...VARIABLES]).map((text) => quoted(`X-B: ${text}`)),
    ';',
  ),
  words(
    'default_type',
    piecesOf(PIECES, 2).map((text) => quoted(`text/plain;${text}`)),
    ';',
  ),
);
const modifier = fc.constantFrom('', '=', '^~', '~', '~*');
const path = piecesOf(PIECES, 4).map((text) => quoted(`/${text}`));
const variable = fc.constantFrom('$host', '$uri', '$request_uri', '$arg_a', '$http_a', '$is_args', '$scheme');
const expression = piecesOf(PIECES, 4).map((text) => quoted(`(${text})`));
const rewrite = words(
  'rewrite',
  expression,
  piecesOf([...PIECES, '$1', '$uri', '$args'], 3).map((text) => quoted(`/${text}`)),
  fc.constantFrom('', 'last', 'break', 'permanent'),
  ';',
);
const step = fc.oneof(rewrite, words('set $a', fc.oneof(argument, fc.constant('$1')), ';'));
const operator = fc.constantFrom('=', '!=', '~', '!~*');
const condition = words('if (', variable, operator, expression, ') {', step, 'return 403; }');
const statement = fc.oneof(
  header,
  header,
  step,
  condition,
  words('location', modifier, path, '{', fc.oneof(words(''), header), reply, '}'),
);

it('the parser accepts or rejects any text, and never fails otherwise', async () => {
  const valid = fc.array(fc.oneof(statement, reply), { maxLength: 4 }).map((all) => all.join('\n'));
  const insertion = fc.oneof(piecesOf([...PIECES, '\0', '\r', '\ud800', '$'], 2), fc.string({ unit: 'binary' }));
  const damaged = fc
    .tuple(valid, fc.nat(), fc.nat(3), insertion)
    .map(
      ([text, at, cut, added]) =>
        text.slice(0, at % (text.length + 1)) + added + text.slice((at % (text.length + 1)) + cut),
    );
  const verdicts = (await fc.sample(fc.oneof(valid, damaged), { seed, numRuns: 4000 })).map(isAccepted);
  expect(new Set(verdicts)).toEqual(new Set([true, false]));
});

const statements = (await fc.sample(statement, { seed, numRuns: 1500 })).filter(isAccepted);
const snippets = Array.from({ length: statements.length >> 3 }, (_, at) =>
  statements.slice(8 * at, 8 * at + 8).join('\n'),
);
const texts = (await fc.sample(piecesOf(PIECES), { seed, numRuns: 60 })).map((text) => `<${text}>`);

const application = await startApplication();
const random = snippets.map((text, at) =>
  site(`random${at}`, { nginx: { [at % 2 ? 'server-snippet' : 'configuration-snippet']: text } }),
);
const literal = texts.map((text, at) => {
  const snippet = `
      proxy_set_header X-Text ${quoted(text)};
      add_header X-Added ${quoted(`${text}$request_method`)};
      more_set_headers ${quoted(`X-Set: ${text}`)};
      set $text ${quoted(text)};
      if ($text != ${quoted(text)}) { return 400; }
      location = /body { return 200 ${quoted(`${text}\n  backend injected\n`)}; }`;
  return site(`text${at}`, { nginx: { 'configuration-snippet': snippet } });
});
const proxy = await openGatewaySite([...baseObjects(application.port), ...random, ...literal], { nbthread: 1 });

it('HAProxy starts with every accepted snippet', () => {
  expect(snippets.length).toBeGreaterThan(40);
  const config = proxy.files.get('haproxy.cfg');
  expect(config?.match(/^backend shop_random\d+_web_80 from profile-(?!403)/gm)).toHaveLength(snippets.length);
});

it('text stays text in headers and bodies', async () => {
  const decoded = (value: unknown): string => Buffer.from(String(value), 'latin1').toString();
  for (const [at, text] of texts.entries()) {
    const ask = (path: string) => send({ host: `text${at}.test`, path }, proxy.ingressPort);
    const { headers, text: seen } = await ask('/');
    const values = [JSON.parse(seen)['x-text'], headers['x-added'], headers['x-set']].map(decoded);
    expect([...values, (await ask('/body')).text]).toEqual([text, `${text}GET`, text, `${text}\n  backend injected\n`]);
  }
});
