// Logins through HAProxy, oauth2-proxy and an OpenID provider, with the manifests and arguments of the guide.
import { type ChildProcess, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from '@jest/globals';
import { parseAllDocuments } from 'yaml';
import { findProgram } from '../../../src/check/find-program.js';
import { captures, codeBlocks, read } from '../../docs/pages.js';
import { closeAtEnd } from '../../support/cleanup.js';
import { startDnsServer } from '../../support/dns-server.js';
import { freePorts } from '../../support/free-ports.js';
import { ingressClass, rule, service, tlsSecret } from '../../support/objects.js';
import { startOidcProvider } from '../../support/oidc-provider.js';
import { makeScratch } from '../../support/scratch.js';
import { until } from '../../support/until.js';
import { gatewayClass } from '../gateway-objects.js';
import { LiveSite } from '../live-site.js';
import { type Seen, startOrigin } from '../origin.js';
import { type Answer, type Ask, send } from '../site.js';
import { issue } from '../tls-objects.js';
import { nginxClass, protectedIngress } from './objects.js';

const GUIDE = 'docs/tasks/browser-login.md';
const HOST = 'shop.example.com';
const SECRETS: Record<string, string> = {
  OAUTH2_PROXY_CLIENT_SECRET: 'secret',
  OAUTH2_PROXY_COOKIE_SECRET: randomBytes(16).toString('hex'),
};
const FORGED = { 'x-auth-request-email': 'root@example.com', 'x-auth-request-user': 'root' };

const isInstalled = findProgram('oauth2-proxy', process.env['PATH']).kind !== 'missing';
const describeIfInstalled = isInstalled ? describe : describe.skip;
const certificate = await issue('shop', [HOST]);

/** The login name is the user's email address. Any password is right. */
function startProvider(groups: string[]) {
  return startOidcProvider({
    clients: [{ client_id: 'shop', client_secret: 'secret', redirect_uris: [`https://${HOST}/oauth2/callback`] }],
    features: { devInteractions: { enabled: true } },
    claims: { openid: ['sub'], email: ['email', 'email_verified'], profile: ['groups'] },
    conformIdTokenClaims: false,
    ttl: { AccessToken: 600, Grant: 600, IdToken: 600, Interaction: 600, Session: 600 },
    findAccount: (_: unknown, sub: string) => ({
      accountId: sub,
      claims: () => ({ sub, email: sub, email_verified: true, groups }),
    }),
  });
}

/** Runs the guide's container on loopback. Only the issuer and the address differ from the page. */
async function startGuide(groups: string[] = [], moreArguments: string[] = []) {
  const [{ issuer }, origin, [port = 0]] = await Promise.all([startProvider(groups), startOrigin('web'), freePorts(1)]);
  const [deployment, ...manifests] = codeBlocks(GUIDE)
    .filter(({ language }) => language === 'yaml')
    .map(({ text }) => text.replaceAll('4180', String(port)).replace('0.0.0.0', '127.0.0.1'))
    .flatMap((text) => parseAllDocuments(text.replace('https://login.example.com', issuer)))
    .map((document) => document.toJS());
  const [{ args, readinessProbe }] = deployment.spec.template.spec.containers;
  const secrets = captures(read(GUIDE), /--from-literal=(\w+)=/g).map((name) => [name, SECRETS[name]]);
  const env = { PATH: process.env['PATH'], ...Object.fromEntries(secrets) };
  const proxy = spawn('oauth2-proxy', [...args, ...moreArguments], { stdio: 'ignore', env });
  closeAtEnd(() => void proxy.kill());
  await until(async () => {
    if (proxy.exitCode !== null) throw new Error(`oauth2-proxy ended with ${proxy.exitCode}`);
    const { path, port } = readinessProbe.httpGet;
    return (await send({ host: HOST, path }, port).catch(() => undefined))?.status === 200;
  });
  const [, endpoints = {}] = service('shop', 'oauth2-proxy', port);
  const existing = [tlsSecret('shop/shop-tls', certificate), ...service('shop', 'web', origin.port), endpoints];
  return { issuer, port, proxy, manifests, existing };
}

/** Every name resolves to loopback, where tenants' URLs may lead here. */
async function serve(site: LiveSite, objects: object[]): Promise<void> {
  const scratch = makeScratch();
  closeAtEnd(() => scratch.remove());
  const caFile = join(scratch.path, 'ca.pem');
  writeFileSync(caFile, certificate.cert);
  const nameservers = [`127.0.0.1:${(await startDnsServer()).port}`];
  await site.start(
    await site.render(objects, { externalAuth: { caFile, exemptNetworks: ['127.0.0.1'] }, nameservers }),
  );
}

/** Keeps cookies, follows redirects and fills in the provider's forms. It connects only to HAProxy and the provider. */
class Browser {
  readonly cookies = new Map<string, string>();
  /** The path of each request that went to HAProxy, and the prompt of each form. */
  readonly steps: string[] = [];
  readonly #providerCookies = new Map<string, string>();

  constructor(
    private readonly issuer: string,
    private readonly port: number,
    private readonly user = 'alice@example.com',
  ) {}

  async open(address: string, ask: Partial<Ask> = {}): Promise<Answer> {
    const url = new URL(address, `https://${HOST}`);
    const answer = await this.send(url, ask);
    const { location } = answer.headers;
    if (location !== undefined) return this.open(new URL(location, url).href);
    const [prompt] = captures(answer.text, /name="prompt" value="(\w+)"/g);
    if (url.origin !== this.issuer || prompt === undefined) return answer;
    this.steps.push(prompt);
    const body = String(new URLSearchParams({ prompt, login: this.user, password: 'any' }));
    return this.open(url.href, {
      method: 'POST',
      body,
      headers: { 'content-type': 'application/x-www-form-urlencoded' },
    });
  }

  async send(url: URL, ask: Partial<Ask> = {}): Promise<Answer> {
    const isProvider = url.origin === this.issuer;
    const cookies = isProvider ? this.#providerCookies : this.cookies;
    const headers = { ...ask.headers, cookie: [...cookies].map((pair) => pair.join('=')).join('; ') };
    const request = { ...ask, host: url.host, path: url.pathname + url.search, headers };
    if (!isProvider) this.steps.push(url.pathname);
    const answer = await (isProvider
      ? send(request, Number(url.port))
      : send({ ...request, ca: certificate.cert }, this.port));
    for (const line of answer.headers['set-cookie'] ?? []) {
      const [, name = '', value = ''] = /^(.*?)=([^;]*)/.exec(line) ?? [];
      if (value === '') cookies.delete(name);
      else cookies.set(name, value);
    }
    return answer;
  }
}

const seenBy = ({ text }: Answer): Seen => JSON.parse(text) as Seen;

describeIfInstalled('the guide to browser logins', () => {
  let site: LiveSite, issuer: string;

  beforeAll(async () => {
    const guide = await startGuide();
    [site, issuer] = [await LiveSite.create(), guide.issuer];
    guide.manifests.find(({ kind }) => kind === 'Gateway').spec.listeners[0].port = site.ports.gateway;
    const classes = [ingressClass, gatewayClass].map((object) => ({ ...object, metadata: { name: 'rendergate' } }));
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
  let browser: Browser, proxy: ChildProcess;

  beforeAll(async () => {
    // The session is then too large for one cookie.
    const groups = Array.from({ length: 60 }, () => randomBytes(16).toString('hex'));
    const guide = await startGuide(groups, ['--reverse-proxy', '--set-authorization-header']);
    const site = await LiveSite.create();
    [browser, proxy] = [new Browser(guide.issuer, site.ports.https), guide.proxy];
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
