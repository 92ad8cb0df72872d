// The pages about logins, with the real oauth2-proxy.
import { type ChildProcess, exec } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { beforeAll, describe, expect, it } from '@jest/globals';
import { parse } from 'yaml';
import { codeBlocks } from '../../docs/pages.js';
import { closeAtEnd } from '../../support/cleanup.js';
import { ingress, ingressClass, rule, service, tlsSecret } from '../../support/objects.js';
import { makeScratch } from '../../support/scratch.js';
import { until } from '../../support/until.js';
import { withCheckedCluster } from '../checked-cluster.js';
import { gatewayClass } from '../gateway-objects.js';
import { LiveSite } from '../live-site.js';
import { type Seen, startOrigin } from '../origin.js';
import type { Answer } from '../site.js';
import { Browser, certificate, HOST, isInstalled, serve, startGuide } from './login.js';
import { nginxClass, protectedIngress } from './objects.js';

const FORGED = { 'x-auth-request-email': 'root@example.com', 'x-auth-request-user': 'root' };
const describeIfInstalled = isInstalled ? describe : describe.skip;
const classes = [ingressClass, gatewayClass].map((object) => ({ ...object, metadata: { name: 'rendergate' } }));

async function startShop(groups: string[] = [], moreArguments: string[] = []) {
  const guide = await startGuide('docs/tasks/browser-login.md', groups, moreArguments);
  const origin = await startOrigin('web');
  const existing = [tlsSecret('shop/shop-tls', certificate), ...service('shop', 'web', origin.port), guide.endpoints];
  return { ...guide, existing };
}

const seenBy = ({ text }: Answer): Seen => JSON.parse(text) as Seen;

describeIfInstalled('the guide to browser logins', () => {
  let site: LiveSite;
  let issuer: string;

  beforeAll(async () => {
    const guide = await startShop();
    site = await LiveSite.create();
    issuer = guide.issuer;
    guide.manifests.find(({ kind }) => kind === 'Gateway').spec.listeners[0].port = site.ports.gateway;
    await serve(site, [...classes, ...guide.existing, ...guide.manifests]);
  });

  describe.each([
    ['Ingresses', 'https'],
    ['HTTPRoutes', 'gateway'],
  ] as const)('with %s', (_, entry) => {
    const browserOf = (user?: string): Browser => new Browser(issuer, site.ports[entry], user);

    it('signs a user in, and returns to the URL with the identity in headers', async () => {
      const browser = browserOf();
      expect(seenBy(await browser.open('/orders?page=2&q=a%26b'))).toMatchObject({
        path: '/orders?page=2&q=a%26b',
        headers: { 'x-auth-request-email': 'alice@example.com', 'x-auth-request-user': 'alice@example.com' },
      });
      expect(browser.steps).toEqual(['/orders', '/oauth2/start', 'login', 'consent', '/oauth2/callback', '/orders']);
    });

    it('passes on no forged identity, with or without a session', async () => {
      const browser = browserOf();
      const { status, headers } = await browser.send(new URL(`https://${HOST}/`), { headers: FORGED });
      expect([status, headers.location]).toEqual([302, `https://${HOST}/oauth2/start?rd=%2F`]);
      await browser.open('/');
      const answer = await browser.open('/', { headers: FORGED });
      expect(seenBy(answer).headers['x-auth-request-email']).toBe('alice@example.com');
      expect(answer.text).not.toContain('root');
    });

    it('refuses a user of another domain', async () => {
      const browser = browserOf('eve@example.org');
      expect((await browser.open('/')).status).toBe(403);
      expect(browser.steps.at(-1)).toBe('/oauth2/callback');
    });
  });
});

describeIfInstalled("ingress-nginx's setup, which asks oauth2-proxy through the application's own host", () => {
  let browser: Browser;
  let proxy: ChildProcess;

  beforeAll(async () => {
    // The session is then too large for one cookie.
    const groups = Array.from({ length: 60 }, () => randomBytes(16).toString('hex'));
    const guide = await startShop(groups, ['--reverse-proxy', '--set-authorization-header']);
    const site = await LiveSite.create();
    browser = new Browser(guide.issuer, site.ports.https);
    proxy = guide.proxy;
    const spec = (path: string, name: string) => ({
      tls: [{ hosts: [HOST], secretName: 'shop-tls' }],
      rules: [rule(HOST, ['Prefix', path, name])],
    });
    const url = `https://$host:${site.ports.https}/oauth2/auth`;
    const annotations = {
      'auth-url': url,
      'auth-signin': 'https://$host/oauth2/start?rd=$escaped_request_uri',
      'auth-response-headers': 'X-Auth-Request-Email, Authorization',
    };
    await serve(site, [
      ...[nginxClass, ...guide.existing, ...service('shop', 'oauth2-proxy')],
      protectedIngress('app', annotations, spec('/', 'web')),
      protectedIngress('admin', { 'auth-url': `${url}?allowed_groups=admins` }, spec('/admin', 'web')),
      protectedIngress('oauth2-proxy', {}, spec('/oauth2', 'oauth2-proxy')),
    ]);
  });

  it('signs a user in with a session of several cookies', async () => {
    expect((await browser.open('/admin')).status).toBe(401);
    const { path, headers } = seenBy(await browser.open('/orders?page=2&q=a%26b'));
    expect(path).toBe('/orders?page=2&q=a%26b');
    expect(headers['x-auth-request-email']).toBe('alice@example.com');
    expect(headers['authorization']).toMatch(/^Bearer [\w.-]{3000,}$/);
    expect([...browser.cookies.keys()]).toContain('_oauth2_proxy_1');
  });

  it("adds the token to a large upload, in place of the client's headers", async () => {
    const answer = await browser.open('/upload', { method: 'POST', body: 'x'.repeat(1_000_000), headers: FORGED });
    expect(seenBy(answer)).toMatchObject({ method: 'POST', headers: { 'x-auth-request-email': 'alice@example.com' } });
  });

  it('refuses a user outside the allowed groups', async () => {
    expect((await browser.open('/admin')).status).toBe(403);
  });

  it('gives a 500 when it has stopped', async () => {
    proxy.kill('SIGKILL');
    await until(() => proxy.signalCode !== null);
    expect((await browser.open('/')).status).toBe(500);
  });
});

describeIfInstalled('the guide to an internal Gateway', () => {
  const PAGE = 'docs/tasks/private-gateway.md';
  const WIKI = 'https://wiki.internal.example.com';
  let site: LiveSite;
  let guide;
  let existing: object[];

  beforeAll(async () => {
    guide = await startGuide(PAGE);
    site = await LiveSite.create();
    guide.manifests.find(({ kind }) => kind === 'Gateway').spec.listeners[0].port = site.ports.gateway;
    const origin = await startOrigin('wiki');
    existing = [...classes, tlsSecret('infra/internal-tls', certificate), ...service('wiki', 'web', origin.port)];
    await serve(site, [...existing, guide.endpoints, ...guide.manifests]);
  });

  it("prints what the page's curl command shows", async () => {
    const scratch = makeScratch();
    closeAtEnd(() => scratch.remove());
    const caFile = join(scratch.path, 'ca.pem');
    writeFileSync(caFile, certificate.cert);
    const options = [`connect-to = "::127.0.0.1:${site.ports.gateway}"`, `cacert = "${caFile}"`];
    writeFileSync(join(scratch.path, '.curlrc'), options.join('\n'));
    const [command, ...output] = codeBlocks(PAGE)
      .find(({ language }) => language === 'console')
      .text.split('\n');
    const env = { PATH: process.env['PATH'], CURL_HOME: scratch.path };
    expect((await promisify(exec)(command.slice(2), { env })).stdout).toBe(output.join('\n'));
  });

  it('signs a user in on the exempt host, and returns to the tool with the identity in headers', async () => {
    const browser = new Browser(guide.issuer, site.ports.gateway);
    expect(seenBy(await browser.open(`${WIKI}/pages?id=2&q=a%26b`, { headers: FORGED }))).toMatchObject({
      path: '/pages?id=2&q=a%26b',
      headers: { 'x-auth-request-email': 'alice@example.com' },
    });
    expect(browser.steps).toEqual(['/pages', '/oauth2/start', 'login', 'consent', '/oauth2/callback', '/pages']);
  });

  it('refuses a user of another domain', async () => {
    expect((await new Browser(guide.issuer, site.ports.gateway, 'eve@example.org').open(WIKI)).status).toBe(403);
  });

  it("admits the page's objects under its values, and no open Ingress for the host", async () => {
    const values = codeBlocks(PAGE).find(({ text }) => text.includes('requiredProtection'));
    const rules = [rule('wiki.internal.example.com', ['Prefix', '/', 'web'])];
    const test = async (cluster) => {
      for (const object of guide.manifests) await cluster.admit(object);
      const { message } = await cluster.review(ingress('wiki', 'wiki', { ingressClassName: 'rendergate', rules }));
      expect(message).toContain('requiredProtection lists wiki.internal.example.com, and its route has no access rule');
    };
    await withCheckedCluster(existing, test, parse(values.text).extraContext);
  });
});
