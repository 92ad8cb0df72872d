// The setup that ingress-nginx documents: oauth2-proxy has a path on the application's own HTTPS host.
import { type ChildProcess, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { findProgram } from '../../../src/check/find-program.js';
import { type DnsServer, startDnsServer } from '../../support/dns-server.js';
import { freePorts } from '../../support/free-ports.js';
import { makeScratch } from '../../support/scratch.js';
import { until } from '../../support/until.js';
import { LiveSite } from '../live-site.js';
import { rule, service, tlsSecret } from '../../support/objects.js';
import { type Origin, type Seen, startOrigin } from '../origin.js';
import { type Answer, type Ask, send } from '../site.js';
import { issue } from '../tls-objects.js';
import { nginxClass, protectedIngress } from './objects.js';
import { type OidcProvider, startOidcProvider } from './oidc-provider.js';

const isInstalled = findProgram('oauth2-proxy', process.env['PATH']).kind !== 'missing';
// The session is then too large for one cookie.
const groups = Array.from({ length: 60 }, () => randomBytes(16).toString('hex'));

(isInstalled ? describe : describe.skip)('oauth2-proxy, if it is on PATH', () => {
  const cookies = new Map<string, string>();
  let scratch: ReturnType<typeof makeScratch>;
  let site: LiveSite, origin: Origin, dns: DnsServer, provider: OidcProvider, proxy: ChildProcess, ca: string;

  beforeAll(async () => {
    scratch = makeScratch();
    [site, origin, dns] = await Promise.all([LiveSite.create(), startOrigin('web'), startDnsServer()]);
    provider = await startOidcProvider({ sub: 'alice', email: 'alice@example.com', email_verified: true, groups });
    const [port = 0] = await freePorts(1);
    const options = [
      ...['--provider=oidc', `--oidc-issuer-url=${provider.issuer}`, '--client-id=shop', '--client-secret=secret'],
      ...[`--cookie-secret=${randomBytes(16).toString('hex')}`, '--email-domain=*', `--http-address=127.0.0.1:${port}`],
      ...['--upstream=static://202', '--reverse-proxy', '--set-xauthrequest', '--set-authorization-header'],
    ];
    proxy = spawn('oauth2-proxy', options, { stdio: 'ignore', env: { PATH: process.env['PATH'] } });

    const pair = await issue('app', ['app.test']);
    const caFile = join(scratch.path, 'ca.pem');
    writeFileSync(caFile, (ca = pair.cert));
    const spec = (path: string, name: string) => ({
      tls: [{ hosts: ['app.test'], secretName: 'tls' }],
      rules: [rule('app.test', ['Prefix', path, name])],
    });
    const url = `https://$host:${site.ports.https}/oauth2/auth`;
    const annotations = {
      'auth-url': url,
      'auth-signin': 'https://$host/oauth2/start?rd=$escaped_request_uri',
      'auth-response-headers': 'X-Auth-Request-Email, Authorization',
    };
    const objects = [
      ...[nginxClass, tlsSecret('shop/tls', pair)],
      ...[...service('shop', 'web', origin.port), ...service('shop', 'oauth2-proxy', port)],
      protectedIngress('app', annotations, spec('/', 'web')),
      protectedIngress('admin', { 'auth-url': `${url}?allowed_groups=admins` }, spec('/admin', 'web')),
      protectedIngress('oauth2-proxy', {}, spec('/oauth2', 'oauth2-proxy')),
    ];
    const externalAuth = { caFile, exemptNetworks: ['127.0.0.1'] };
    await site.start(await site.render(objects, { externalAuth, nameservers: [`127.0.0.1:${dns.port}`] }));
    await until(async () => {
      if (proxy.exitCode !== null) throw new Error(`oauth2-proxy ended with ${proxy.exitCode}`);
      return (await send({ host: 'app.test', path: '/ping' }, port).catch(() => undefined))?.status === 200;
    });
  });

  afterAll(async () => {
    proxy.kill();
    for (const server of [origin, dns, provider]) server.close();
    await site.stop();
    scratch.remove();
  });

  /** Keeps cookies and follows redirects, to the application's host and the provider only. */
  async function browse(address: string, more: Partial<Ask> = {}): Promise<Answer> {
    const url = new URL(address, 'https://app.test');
    const path = url.pathname + url.search;
    const cookie = [...cookies].map((pair) => pair.join('=')).join('; ');
    const answer =
      url.origin === provider.issuer
        ? await send({ host: url.host, path }, Number(url.port))
        : await send({ ...more, host: url.host, path, ca, headers: { ...more.headers, cookie } }, site.ports.https);
    for (const line of answer.headers['set-cookie'] ?? []) {
      const [, name = '', value = ''] = /^(.*?)=([^;]*)/.exec(line) ?? [];
      if (value === '') cookies.delete(name);
      else cookies.set(name, value);
    }
    return answer.status === 302 ? browse(answer.headers.location ?? '') : answer;
  }

  it('signs a user in, and returns to the URL with the identity in headers', async () => {
    expect((await browse('/admin')).status).toBe(401);
    const { path, headers } = JSON.parse((await browse('/orders?page=2&q=a%26b')).text) as Seen;
    expect(path).toBe('/orders?page=2&q=a%26b');
    expect(headers['x-auth-request-email']).toBe('alice@example.com');
    expect(headers['authorization']).toMatch(/^Bearer [\w.-]{3000,}$/);
    expect([...cookies.keys()]).toContain('_oauth2_proxy_1');
  });

  it("adds the token to a large upload, in place of the client's headers", async () => {
    const forged = { 'x-auth-request-email': 'root@example.com' };
    const answer = await browse('/upload', { method: 'POST', body: 'x'.repeat(1_000_000), headers: forged });
    expect(JSON.parse(answer.text)).toMatchObject({
      method: 'POST',
      headers: { 'x-auth-request-email': 'alice@example.com' },
    });
  });

  it('refuses a user outside the allowed groups', async () => {
    expect((await browse('/admin')).status).toBe(403);
  });

  it('gives a 500 when it has stopped', async () => {
    proxy.kill('SIGKILL');
    await until(() => proxy.signalCode !== null);
    expect((await browse('/')).status).toBe(500);
  });
});
