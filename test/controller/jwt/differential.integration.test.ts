// Compares HAProxy's verdicts with those of jose. JWT_TOKENS sets the number of tokens, and PROPERTY_SEED the seed.
import { createHmac } from 'node:crypto';
import { createLocalJWKSet, jwtVerify } from 'jose';
import { Random } from '../../fuzz/random.js';
import { ingress, ingressClass, rule, secret, service } from '../../support/objects.js';
import { startOrigin } from '../origin.js';
import { openSite } from '../site.js';
import { serveKeys } from './key-server.js';
import { AUDIENCE, bearer, ISSUER, jwksOf, makeKey, OWN_KEYS, signTexts, tokenOf, validClaims } from './tokens.js';

const COUNT = Number(process.env.JWT_TOKENS ?? 1_500);
const random = new Random(Number(process.env.PROPERTY_SEED ?? 1));
const keys = [makeKey('RS256', 'a'), makeKey('RS256', '-b'), makeKey('RS512', 'c d'), makeKey('ES256', 'e')];
keys.push(makeKey('ES384', 'f/o"\\'), makeKey('ES512'));
const stranger = makeKey('RS256', 'a');
const jwks = createLocalJWKSet(JSON.parse(jwksOf(...keys)));

const PROVIDERS = [
  { name: 'staff', issuer: ISSUER },
  { name: 'pool', issuer: 'https://pool.test', audienceClaim: 'client_id' },
  { name: 'edge', issuer: 'https://edge.test', header: 'X-Assertion' },
  { name: 'portal', issuer: 'https://portal.test', cookie: 'session', audienceClaim: 'azp' },
].map((provider) => ({ ...provider, key: makeKey('ES256', 'o/1') }));
const urlOf = await serveKeys(Object.fromEntries(PROVIDERS.map(({ name, key }) => [name, [key]])));
const jwtProviders = Object.fromEntries(
  PROVIDERS.map(({ name, issuer, audienceClaim, header, cookie }) => [
    name,
    { issuer, audienceClaim, header, cookie, jwksUri: urlOf(name) },
  ]),
);
const SEVERAL = {
  'jwt-provider': Object.keys(jwtProviders).join(),
  'jwt-audiences': AUDIENCE,
  'jwt-claims': JSON.stringify({ 'ci.example.job': [{ prefix: 'repo:o/r:' }, 'main'] }),
};

const origin = await startOrigin('web');
const api = (name, annotations) =>
  ingress('shop', name, { rules: [rule(`${name}.test`, ['Prefix', '/', 'web'])] }, annotations);
const site = await openSite(
  [
    ingressClass,
    ...service('shop', 'web', origin.port),
    secret('shop/keys', { 'jwks.json': jwksOf(...keys) }),
    api('api', OWN_KEYS),
    api('several', SEVERAL),
    api('tolerant', { ...SEVERAL, 'jwt-clock-tolerance': '300s' }),
  ],
  [],
  {},
  { jwtProviders },
);

const now = Math.floor(Date.now() / 1000);
const ODD = [undefined, null, true, 0, '', [], {}, 'x'];
const CLAIMS = {
  iss: [...ODD, `${ISSUER}/`, ISSUER.toUpperCase(), [ISSUER], `${ISSUER}\u0000`, ` ${ISSUER}`],
  aud: [...ODD, [AUDIENCE], ['x', AUDIENCE], [[AUDIENCE]], `["${AUDIENCE}"]`, `${AUDIENCE} x`, { [AUDIENCE]: 1 }],
  exp: [...ODD, now - 60, now + 600.5, String(now + 600), -now, [now + 600], 1e300],
  nbf: [...ODD, now - 60, now + 600, String(now - 60), 1e300, -1],
  iat: [...ODD, now, now + 600, String(now)],
  name: ['Zoë 🙂', 'a"b\\c/\n', { exp: 1, iss: 'x', list: [1.5e-3, -0, { a: null }] }],
};
const HEADERS = {
  alg: [...ODD, 'none', 'HS256', 'RS', 'rs256', 'RS256', 'RS384', 'PS256', 'ES256', 'RS256\u0000'],
  kid: [...ODD, 'a', 'A', '-b', 'e', 'a\u0000', ['a']],
  crit: [[], ['exp'], ['b64'], null],
  b64: [false],
  typ: ['JWT', 'at+jwt'],
  jwk: [stranger.jwk],
};
const FRAGMENTS = [...'{}[]",:\\ 0-.e\n\t\u0000', '\\u0041', '\\ud800', 'null', ',"exp":1', ',"aud":"x"', '\ufeff'];

function withOddField(fields, values) {
  const name = random.pick(Object.keys(values));
  return { ...fields, [name]: random.pick(values[name]) };
}

function edited(text, fragments) {
  const at = random.int(text.length + 1);
  return text.slice(0, at) + (random.chance(70) ? random.pick(fragments) : '') + text.slice(at + random.int(2));
}

/** The same value, with other escapes and spacing. */
function respelled(value) {
  const text = JSON.stringify(value, undefined, random.pick([undefined, 1, '\t']));
  const escape = (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`;
  const escaped = (string) => string.replaceAll('/', '\\/').replace(/[^\0-~]|[oaS]/g, escape);
  return random.chance(50) ? text.replace(/"(?:[^"\\]|\\.)*"/g, escaped) : text;
}

const headerOf = ({ alg, kid }) => ({ alg, kid });
const withClaims = (key, text) => signTexts(key, JSON.stringify(headerOf(key)), text);
const withSignature = (token, change) =>
  token.replace(/[^.]*$/, (old) => change(Buffer.from(old, 'base64url')).toString('base64url'));

/** For these, the verdicts must be equal. */
const WELL_FORMED = {
  valid: (key) => withClaims(key, respelled({ ...validClaims(), name: random.pick(CLAIMS.name) })),
  claim: (key) => withClaims(key, respelled(withOddField(validClaims(), CLAIMS))),
  escapedHeader: (key) => signTexts(key, respelled(headerOf(key)), JSON.stringify(validClaims())),
  withoutId: (key) => tokenOf(key, {}, { kid: undefined }),
  stranger: () => tokenOf(stranger, {}, { jwk: stranger.jwk }),
  otherKey: (key) => tokenOf(key, {}, headerOf(random.pick(keys))),
  otherAlgorithm: () =>
    signTexts(keys[0], '{"alg":"RS384","kid":"a"}', JSON.stringify(validClaims()), random.pick(['RS256', 'RS384'])),
  unsigned: (key) => tokenOf(key, {}, { alg: 'none' }).replace(/[^.]*$/, random.pick(['', 'AA'])),
  publicKeyAsSecret: (key) => {
    const input = tokenOf(key, {}, { alg: 'HS256' }).replace(/\.[^.]*$/, '');
    return `${input}.${createHmac('sha256', key.pem).update(input).digest('base64url')}`;
  },
  paddedSignature: (key) =>
    withSignature(tokenOf(key), (old) => {
      const zero = Buffer.alloc(1);
      const half = old.length / 2;
      return Buffer.concat([zero, old.subarray(0, half), zero, old.subarray(half)]);
    }),
  emptySignature: (key) => withSignature(tokenOf(key), (old) => Buffer.alloc(old.length)),
};
/** For these, HAProxy may be stricter. */
const DAMAGED = {
  header: (key) => signTexts(key, JSON.stringify(withOddField(headerOf(key), HEADERS)), JSON.stringify(validClaims())),
  headerText: (key) => signTexts(key, edited(JSON.stringify(headerOf(key)), FRAGMENTS), JSON.stringify(validClaims())),
  claimsText: (key) => withClaims(key, edited(JSON.stringify({ ...validClaims(), list: [10, true] }), FRAGMENTS)),
  encoding: (key) => withClaims(key, Buffer.from(JSON.stringify({ ...validClaims(), name: 'ë' }), 'latin1')),
  notAnObject: (key) => withClaims(key, JSON.stringify(random.pick([[validClaims()], 'x', 1, null]))),
  token: (key) => edited(tokenOf(key), [...'Aa0-_.=+/,']),
  lastCharacter: (key) => tokenOf(key).replace(/.$/, (old) => String.fromCharCode(old.charCodeAt(0) + 1)),
};

it('accepts no token that jose rejects, and every well-formed one that it accepts', async () => {
  const kinds = { ...WELL_FORMED, ...DAMAGED };
  const weighted = [...Object.keys(kinds), ...Array(4).fill(['claim', 'claimsText', 'header', 'headerText']).flat()];
  const verdicts = { accepted: 0, refused: 0 };
  const differences = [];
  for (let left = COUNT; left > 0; left--) {
    const kind = random.pick(weighted);
    const token = kinds[kind](random.pick(keys));
    const options = { issuer: ISSUER, audience: AUDIENCE, requiredClaims: ['exp'] };
    const expected = await jwtVerify(token, jwks, options).then(
      () => 200,
      () => 401,
    );
    const { status } = await site.ask({ host: 'api.test', headers: bearer(token) });
    verdicts[status === 200 ? 'accepted' : 'refused']++;
    const parts = token.split('.', 2).map((part) => Buffer.from(part, 'base64url').toString());
    if (status !== expected && !(status === 401 && kind in DAMAGED)) differences.push({ kind, status, parts });
  }
  expect(differences).toEqual([]);
  expect(Math.min(verdicts.accepted, verdicts.refused)).toBeGreaterThan(COUNT / 10);
});

it.each(['"exp":1e999', `"exp":${now + 600},"nbf":-1e999`])('refuses a time that overflows: %s', async (times) => {
  const token = withClaims(keys[0], `{"iss":"${ISSUER}","aud":"${AUDIENCE}",${times}}`);
  expect((await site.ask({ host: 'api.test', headers: bearer(token) })).status).toBe(401);
});

/** jose has one tolerance, and knows only `aud`. So the rest of the manual's rules are applied to its result. */
async function statusByJose(token, { issuer, audienceClaim = 'aud', key }, tolerance) {
  const keySet = createLocalJWKSet({ keys: [key.jwk] });
  const options = { issuer, requiredClaims: ['exp'], clockTolerance: tolerance ?? 60 };
  const { payload } = await jwtVerify(token, keySet, options).catch(() => ({}));
  if (!payload || payload.exp <= Date.now() / 1000 - (tolerance ?? 0)) return 401;
  if (![payload[audienceClaim]].flat().includes(AUDIENCE)) return 401;
  const jobs = [payload['ci.example']?.job].flat().filter((job) => typeof job === 'string');
  return jobs.some((job) => job === 'main' || job.startsWith('repo:o/r:')) ? 200 : 403;
}

/** The claims of the provider, of which some are odd or those of another one. No time is near a limit. */
function claimsNear(provider) {
  const usually = (value, others) => (random.chance(85) ? value : random.pick(others));
  const second = Math.floor(Date.now() / 1000);
  const jobs = [...ODD, 'main', 'main2', 'repo:o/r', 'repo:o/r2:x', ['x', 'repo:o/r:'], [['main']]];
  return {
    iss: usually(provider, PROVIDERS).issuer,
    [usually(provider, PROVIDERS).audienceClaim ?? 'aud']: usually(AUDIENCE, CLAIMS.aud),
    exp: second + usually(600, [-10, -200, -400]),
    nbf: second + usually(0, [30, 200, 400]),
    'ci.example': usually({ job: usually('repo:o/r:ref', jobs) }, ODD),
  };
}

function carrying({ header, cookie }, token) {
  if (header) return { [header]: token };
  return cookie ? { cookie: `a=b; ${cookie}=${token}` } : bearer(token);
}

it('agrees with jose on a route with several providers', async () => {
  const counts = { 200: 0, 401: 0, 403: 0 };
  const differences = [];
  for (let left = COUNT; left > 0; left--) {
    const provider = random.pick(PROVIDERS);
    const [{ key }, place] = [0, 1].map(() => (random.chance(85) ? provider : random.pick(PROVIDERS)));
    const [host, tolerance] = random.pick([['several.test'], ['tolerant.test', 300]]);
    const claims = claimsNear(provider);
    const token = signTexts(key, respelled(headerOf(key)), respelled(claims));
    const readers = PROVIDERS.filter(({ header, cookie }) => header === place.header && cookie === place.cookie);
    const verdicts = await Promise.all(readers.map((reader) => statusByJose(token, reader, tolerance)));
    const expected = [200, 403, 401].find((status) => verdicts.includes(status));
    const { status } = await site.ask({ host, headers: carrying(place, token) });
    counts[expected]++;
    if (status !== expected) differences.push({ host, place: place.name, claims, status, expected });
  }
  expect(differences).toEqual([]);
  expect(Math.min(...Object.values(counts))).toBeGreaterThan(COUNT / 30);
});
