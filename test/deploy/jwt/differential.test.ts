// Compares HAProxy's verdicts with those of jose. JWT_TOKENS sets the number of tokens, and PROPERTY_SEED the seed.
import { createHmac } from 'node:crypto';
import { createLocalJWKSet, jwtVerify } from 'jose';
import { Random } from '../../fuzz/random.js';
import { ingress, ingressClass, rule, secret, service } from '../../support/objects.js';
import { startOrigin } from '../origin.js';
import { openSite } from '../site.js';
import { AUDIENCE, bearer, ISSUER, jwksOf, makeKey, OWN_KEYS, signTexts, tokenOf, validClaims } from './tokens.js';

const COUNT = Number(process.env.JWT_TOKENS ?? 1_500);
const random = new Random(Number(process.env.PROPERTY_SEED ?? 1));
const keys = [makeKey('RS256', 'a'), makeKey('RS256', '-b'), makeKey('RS512', 'c d'), makeKey('ES256', 'e')];
keys.push(makeKey('ES384', 'f'), makeKey('ES512'));
const stranger = makeKey('RS256', 'a');
const jwks = createLocalJWKSet(JSON.parse(jwksOf(...keys)));

const origin = await startOrigin('web');
const site = await openSite([
  ingressClass,
  ...service('shop', 'web', origin.port),
  secret('shop/keys', { 'jwks.json': jwksOf(...keys) }),
  ingress('shop', 'api', { rules: [rule('api.test', ['Prefix', '/', 'web'])] }, OWN_KEYS),
]);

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
  return random.chance(50) ? text.replaceAll('/', '\\/').replace(/[^\0-~]|o/g, escape) : text;
}

const headerOf = ({ alg, kid }) => ({ alg, kid });
const withClaims = (key, text) => signTexts(key, JSON.stringify(headerOf(key)), text);
const withSignature = (token, change) =>
  token.replace(/[^.]*$/, (old) => change(Buffer.from(old, 'base64url')).toString('base64url'));

/** For these, the verdicts must be equal. */
const WELL_FORMED = {
  valid: (key) => withClaims(key, respelled({ ...validClaims(), name: random.pick(CLAIMS.name) })),
  claim: (key) => withClaims(key, respelled(withOddField(validClaims(), CLAIMS))),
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
      const [zero, half] = [Buffer.alloc(1), old.length / 2];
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
