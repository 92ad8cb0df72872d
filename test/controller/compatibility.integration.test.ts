import { readFileSync } from 'node:fs';
import { afterAll, describe, expect, it } from '@jest/globals';

import { loadConfig } from '../../src/config/load-config.js';
import type { ReviewRender } from '../../src/render/protocol/messages.js';
import { rendergate, documents, manifests } from '../cli/run-cli.js';
import { SHIPPED_CONFIG } from '../support/project.js';
import { renderReview, rootedHost } from '../support/rooted-host.js';
import { makeScratch } from '../support/scratch.js';
import { ANNOTATION_ROWS } from '../../scripts/generate/annotations-page.js';
import { COMPATIBILITY_PAGE, compatibilityPage } from '../../scripts/generate/compatibility-page.js';
import { loadModule } from '../../scripts/generate/load-module.js';
import { stored as change } from './cluster.js';
import { annotated, compatibleClass, NGINX } from './foreign-objects.js';
import { ingressClass, rule, service } from '../support/objects.js';
import { openSite } from './site.js';

const AUTH_URL = { [`${NGINX}auth-url`]: 'https://login.example.com' };
const RANGE = { [`${NGINX}whitelist-source-range`]: '192.0.2.0/24' };
const SOLVER = { [`${NGINX}whitelist-source-range`]: '0.0.0.0/0,::/0' };

const config = loadConfig(SHIPPED_CONFIG);
const stored = [
  ...[ingressClass, compatibleClass].map(change),
  ...service('shop', 'web').map(change),
  change(annotated('stored', AUTH_URL)),
  change(annotated('internal', RANGE, 'compatible')),
];
const scratch = makeScratch('rg-compatibility-');
const host = await rootedHost(config, stored);
afterAll(() => host.close());

const review = (object: object): Promise<ReviewRender> => renderReview(host, change(object));
const deniedFor = (key: string, details: object = {}): Record<string, unknown> => ({
  kind: 'fault',
  faults: [{ field: `metadata.annotations["${key}"]`, ...details }],
});

it('docs/reference/ingress-nginx.md is current (else: npm run manifests)', () => {
  expect(readFileSync(COMPATIBILITY_PAGE, 'utf8')).toBe(compatibilityPage());
});

describe('an access rule that is not enforced', () => {
  it.each([
    `${NGINX}auth-type`,
    `${NGINX}auth-tls-secret`,
    `${NGINX}denylist-source-range`,
    'nginx.org/basic-auth-secret',
    'nginx.org/location-snippets',
    'nginx.com/jwt-key',
    'haproxy.org/allow-list',
    'haproxy.com/blacklist',
    'haproxy-ingress.github.io/oauth',
    'ingress.kubernetes.io/whitelist-source-range',
  ])('is denied by name: %s', async (key) => {
    expect(await review(annotated('web', { [key]: 'off' }))).toMatchObject(deniedFor(key));
  });

  it.each(['auth-proxy-set-headers', 'configuration-snippet', 'server-snippet', 'enable-modsecurity'])(
    'is denied in a compatible class too: %s',
    async (name) => {
      const key = NGINX + name;
      expect(await review(annotated('web', { [key]: 'true' }, 'compatible'))).toMatchObject(deniedFor(key));
    },
  );

  it('names the equivalent and the opt-in', async () => {
    const fix = expect.stringMatching(/rendergate.dev\/allow-source-range.*compatibility: ingress-nginx/);
    const denial = deniedFor(`${NGINX}whitelist-source-range`, { fix, value: '"192.0.2.0/24"' });
    expect(await review(annotated('web', RANGE))).toMatchObject(denial);
  });

  it('is denied after more warnings than an instance keeps', async () => {
    const unknown = Object.fromEntries(Array.from({ length: 250 }, (_, at) => [`rendergate.dev/a${at}`, 'x']));
    const rule = expect.objectContaining({ field: `metadata.annotations["${NGINX}auth-url"]` });
    expect(await review(annotated('web', { ...unknown, ...AUTH_URL }))).toMatchObject({
      faults: expect.arrayContaining([rule]),
    });
  });

  it.each<object>([
    SOLVER,
    { [`${NGINX}ssl-passthrough`]: 'false', [`${NGINX}server-snippet`]: '' },
    { ...RANGE, 'rendergate.dev/allow-source-range': '192.0.2.0/24' },
  ])('passes if nothing is lost: %j', async (annotations) => {
    expect(await review(annotated('web', annotations))).toMatchObject({ kind: 'rendered', warnings: [] });
  });

  it('allows other edits of a stored Ingress, but not a second rule', async () => {
    const edited = annotated('stored', { ...AUTH_URL, 'rendergate.dev/timeout-server': '5s' });
    expect(await review(edited)).toMatchObject({ kind: 'rendered', warnings: [expect.stringContaining('403')] });
    const second = annotated('stored', { ...AUTH_URL, ...RANGE });
    expect(await review(second)).toMatchObject(deniedFor(`${NGINX}whitelist-source-range`));
  });

  it('keeps a class from opting out while an Ingress relies on it', async () => {
    const plain = change({ ...ingressClass, metadata: { name: 'compatible' } });
    expect(await renderReview(host, plain)).toMatchObject({ faults: [{ object: { name: 'internal' } }] });
  });

  it('is denied offline when --resources already contains it', async () => {
    const ingress = annotated('web', AUTH_URL);
    const resources = manifests(scratch.folder('resources'), [ingressClass, ingress]);
    const result = await rendergate(['review', '-f', '-', '--resources', resources], { input: documents([ingress]) });
    expect(result).toMatchObject({ code: 1, stdout: expect.stringContaining('auth-url') });
  });

  it('is a warning if the operator says so', async () => {
    const extraContext = { ...config.extraContext, unsupportedAccessRules: 'warn' };
    const lenient = await rootedHost({ ...config, extraContext }, stored);
    const reply = renderReview(lenient, change(annotated('web', AUTH_URL))).finally(() => lenient.close());
    expect(await reply).toMatchObject({ warnings: [expect.stringContaining('auth-url is not enforced')] });
  });

  it('answers 403 after a cold start, also where another Ingress serves the parent path', async () => {
    const paths = {
      '': SOLVER,
      foreign: AUTH_URL,
      invalid: { 'rendergate.dev/allow-source-range': '10.0.0.0/80' },
      both: { ...AUTH_URL, 'rendergate.dev/ssl-redirect': 'maybe' },
    };
    const ingresses = Object.entries(paths).map(([path, annotations]) =>
      annotated(`web${path}`, annotations, 'haproxy', { rules: [rule('example.com', ['Prefix', `/${path}`, 'web'])] }),
    );
    const site = await openSite([ingressClass, ...service('shop', 'web'), ...ingresses]);
    const requests = Object.keys(paths).map((path) => site.ask({ host: 'example.com', path: `/${path}` }));
    const answers = await Promise.all(requests);
    // The Service has no endpoints, so a request that is let through gets a 503.
    expect(answers.map(({ status }) => status)).toEqual([503, 403, 403, 403]);
  });
});

it('lists other foreign annotations in one warning', async () => {
  const annotations = { 'haproxy.org/timeout-server': '5s', [`${NGINX}proxy-buffering`]: 'on', 'example.com/a': 'b' };
  expect(await review(annotated('web', annotations))).toMatchObject({
    warnings: [
      'shop/web: 2 annotations are ignored: timeout-server (use rendergate.dev/timeout-server), proxy-buffering',
    ],
  });
});

it('warns when two names of one setting disagree', async () => {
  const both = annotated('web', { ...RANGE, 'rendergate.dev/allow-source-range': '10.0.0.0/8' }, 'compatible');
  expect(await review(both)).toMatchObject({ warnings: [expect.stringContaining('overridden by rendergate.dev/')] });
});

describe('a value that ingress-nginx accepts', () => {
  const named = (given: Record<string, string>): Record<string, string> =>
    Object.fromEntries(Object.entries(given).map(([name, value]) => [NGINX + name, value]));
  const { readAnnotations } = loadModule<{ readAnnotations(instance: object, nginx: boolean): object }>(
    'annotations/read',
  );
  const settingsOf = (annotations: object): object =>
    readAnnotations({ item: { metadata: { annotations } }, renderSubject: {}, extraContext: {}, event() {} }, true);

  it.each<[Record<string, string>, Record<string, string>]>([
    [
      { 'enable-cors': 'TRUE', 'ssl-redirect': 'False' },
      { 'enable-cors': 'true', 'ssl-redirect': 'false' },
    ],
    [
      { 'use-regex': '1', canary: 'f' },
      { 'use-regex': 'true', canary: 'false' },
    ],
    [{ 'denylist-source-range': '10.0.0.1,\r\n\t10.0.0.2\n' }, { 'denylist-source-range': '10.0.0.1,10.0.0.2' }],
    [{ 'server-alias': 'a.test,\nb.test' }, { 'server-alias': 'a.test,b.test' }],
    [{ 'cors-allow-headers': 'A,\n  B\n' }, { 'cors-allow-headers': 'A, B' }],
    [{ 'cors-allow-origin': 'a.test, https://b.test' }, { 'cors-allow-origin': 'https://b.test' }],
    [
      { 'limit-rps': '+05', 'limit-rpm': '-1' },
      { 'limit-rps': '5', 'limit-rpm': '0' },
    ],
    [{ 'canary-weight-total': '10' }, { 'canary-weight-total': '100' }],
    [{ 'allowlist-source-range': '', 'whitelist-source-range': '::1' }, { 'whitelist-source-range': '::1' }],
    [{ 'rewrite-target': '', 'auth-type': ' ', 'limit-whitelist': '' }, {}],
  ])('%j means %j', (given, plain) => {
    expect(settingsOf(named(given))).toEqual(settingsOf(named(plain)));
  });

  it.each<[Record<string, string>, string?]>([
    [{ ...RANGE, 'ingress.kubernetes.io/whitelist-source-range': '192.0.2.0/24' }],
    [{ ...RANGE, 'ingress.kubernetes.io/whitelist-source-range': '::1' }, `overridden by ${NGINX}whitelist`],
    [named({ 'app-root': '/' }), 'app-root is ignored'],
    [named({ 'permanent-redirect': 'https://a.test', 'permanent-redirect-code': '200' }), '200 is ignored'],
    [named({ 'limit-rps': '1', 'limit-burst-multiplier': '0', 'x-forwarded-prefix': 'api' })],
  ])('is admitted: %j', async (annotations, warning = undefined) => {
    const warnings = warning ? [expect.stringContaining(warning)] : [];
    expect(await review(annotated('web', annotations, 'compatible'))).toMatchObject({ kind: 'rendered', warnings });
  });

  it.each([
    ['ingress.kubernetes.io/whitelist-source-range', '192.0.2.0/24'],
    [`${NGINX}whitelist-source-range`, ''],
    [`${NGINX}cors-allow-origin`, 'a.test'],
    [`${NGINX}app-root`, '/$pid'],
    [`${NGINX}rewrite-target`, 'https://$1.a.test/'],
    [`${NGINX}rewrite-target`, '/$host'],
    [`${NGINX}rewrite-target`, `https://a.test/?${'$1'.repeat(21)}`],
    ['rendergate.dev/ssl-redirect', 'True'],
    ['rendergate.dev/app-root', '/'],
  ])('does not include %s: %j', async (key, value) => {
    expect(await review(annotated('web', { [key]: value }, 'compatible'))).toMatchObject(deniedFor(key));
  });
});

describe('a bad value', () => {
  const keys = ANNOTATION_ROWS.flatMap(({ name, nginx }) => [
    `rendergate.dev/${name}`,
    ...(nginx?.names ?? []).map((one) => NGINX + one),
  ]);
  /** Free text, or validated by HAProxy. */
  const ANY_TEXT = /^rendergate\.dev\/(timeout-(server|connect)|cors-allow-origin|jwt-(audiences|issuer))$/;

  it.each(keys)('of %s is denied with the expected form and a fix', async (key) => {
    const denial = deniedFor(key, { expected: expect.any(String), fix: expect.any(String) });
    for (const value of ['a\u0007b', 7, ...(ANY_TEXT.test(key) ? [] : ['a b "{(\\'])])
      expect(await review(annotated('web', { [key]: value }, 'compatible'))).toMatchObject(denial);
  });
});
