// A redirect whose target reaches the rule that has it.
import { beforeAll, describe, expect, it } from '@jest/globals';
import { issueCertificate } from '../../src/cluster/certificates/issue-certificate.js';
import { ingress, ingressClass, rule, service, tlsSecret } from '../support/objects.js';
import { openCluster, whileStored } from './cluster.js';
import { gateway, gatewayClass, HTTP_LISTENER, httpRoute, prefixRule } from './gateway-objects.js';

const LOOP = 'the redirect leads back to the same rule';
const HTTPS = { name: 'https', port: 443, protocol: 'HTTPS', tls: { certificateRefs: [{ name: 'tls' }] } };
const SIDE = { name: 'side', port: 8000, protocol: 'HTTP' };

let cluster;
beforeAll(async () => {
  const pair = await issueCertificate({ names: ['shop.test'], authority: 'test', lifetimeMs: 86_400_000 * 90 });
  const edge = [ingressClass, gatewayClass, gateway('shop', 'edge', [HTTP_LISTENER, HTTPS, SIDE])];
  cluster = await openCluster([...edge, tlsSecret('shop/tls', pair), ...service('shop', 'web', 8001)]);
});

async function verdictOf(object) {
  const { allowed, message = '', warnings } = await cluster.review(object);
  return [message, ...warnings].join().includes(LOOP) ? (allowed ? 'warned' : 'denied') : allowed ? 'silent' : message;
}

/** A new object gets a warning, and an update of one that works is denied. */
async function expectLoop(loops, working, redirecting) {
  expect(await verdictOf(redirecting)).toBe(loops ? 'warned' : 'silent');
  await whileStored(cluster, [working], async () =>
    expect(await verdictOf(redirecting)).toBe(loops ? 'denied' : 'silent'),
  );
}

describe('an HTTPRoute', () => {
  const route = (sectionName, ...rules) =>
    httpRoute('shop', 'web', { parentRefs: [{ name: 'edge', sectionName }], hostnames: ['shop.test'], rules });
  const redirect = (requestRedirect, match = {}) => ({
    matches: [{ path: { type: 'PathPrefix', value: '/app' }, ...match }],
    filters: [{ type: 'RequestRedirect', requestRedirect }],
  });
  const full = (replaceFullPath) => ({ path: { type: 'ReplaceFullPath', replaceFullPath } });
  const prefix = (replacePrefixMatch) => ({ path: { type: 'ReplacePrefixMatch', replacePrefixMatch } });

  it.each([
    ['HTTPS on every listener', true, undefined, redirect({ scheme: 'https' })],
    ['HTTPS on the HTTP listener', false, 'http', redirect({ scheme: 'https' })],
    [
      'HTTPS for requests that came without it',
      false,
      undefined,
      redirect({ scheme: 'https' }, { headers: [{ name: 'X-Forwarded-Proto', value: 'http' }] }),
    ],
    ['its own host', true, 'side', redirect({ hostname: 'shop.test' })],
    ['another host', false, undefined, redirect({ hostname: 'www.shop.test' })],
    ['another port', false, 'http', redirect({ port: 8000 })],
    ['its own port', true, 'side', redirect({ port: 8000 })],
    ['a page below its prefix', true, 'https', redirect(full('/app/login'))],
    ['a page of another rule', false, 'https', redirect(full('/login'))],
    ['a longer prefix', true, 'http', redirect(prefix('/app/v2'))],
    ['another prefix', false, 'http', redirect(prefix('/v2'))],
  ])('that redirects to %s loops: %s', (_, loops, section, redirecting) =>
    expectLoop(loops, route(section, prefixRule('/', 'web')), route(section, redirecting, prefixRule('/', 'web'))),
  );

  it('that already loops can be edited', () => {
    const looping = (statusCode) => route('https', redirect({ scheme: 'https', statusCode }));
    return whileStored(cluster, [looping(301)], async () => expect(await verdictOf(looping(302))).toBe('silent'));
  });
});

describe('an Ingress', () => {
  const site = (annotations, name = 'web', path = '/', host = 'store.test') =>
    ingress('shop', name, { rules: [rule(host, ['Prefix', path, 'web'])] }, annotations);
  const moved = (url) => site({ 'permanent-redirect': url });

  it.each([
    ['https://store.test', true],
    ['https://store.test/?from=old', true],
    ['https://STORE.test:443$request_uri', true],
    ['$scheme://${host}$uri$is_args$args', true],
    ['https://$host/en$request_uri', true],
    ['https://www.store.test$request_uri', false],
    ['https://store.test:8443/', false],
  ])('that redirects to %s loops: %s', (url, loops) => expectLoop(loops, site(), moved(url)));

  it('does not loop if another Ingress serves the target, or with app-root', async () => {
    const other = site({}, 'landing', '/landing');
    await whileStored(cluster, [other], () => expectLoop(false, site(), moved('https://store.test/landing/en')));
    await expectLoop(true, site(), moved('https://store.test/landing/en'));
    await expectLoop(false, site(), site({ 'app-root': '/app' }));
  });

  it('for any host can redirect to a site that is elsewhere', () => {
    const any = (annotations) => site(annotations, 'any', '/', '*.store.test');
    return expectLoop(false, any(), any({ 'temporal-redirect': 'https://www.store.test/' }));
  });
});
