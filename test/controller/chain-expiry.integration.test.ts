import { execFileSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect, rootCertificates } from 'node:tls';
import { expect, it } from '@jest/globals';
import { chainExpiry } from '../../src/x509/chain.js';
import { ingressClass, secret, service } from '../support/objects.js';
import { makeScratch } from '../support/scratch.js';
import { openCluster } from './cluster.js';
import { gateway, gatewayClass } from './gateway-objects.js';
import { openSite } from './site.js';
import { tlsIngress } from './tls-objects.js';

const scratch = makeScratch();
const read = (file: string): string => readFileSync(join(scratch.path, file), 'utf8');
const openssl = (line: string): Buffer =>
  execFileSync('openssl', line.split(' '), { cwd: scratch.path, stdio: 'pipe' });
const timeIn = (days: number): string =>
  new Date(Date.now() + days * 86_400_000).toISOString().replace(/[-:T]|\.\d+/g, '');

/** A further certificate for the same name has the same key. Without an issuer, it is self-signed. */
function issue(name: string, issuer: string | undefined, days: number, { isFirst } = { isFirst: true }): string {
  if (isFirst) openssl(`genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out ${name}.key`);
  const extension = name === 'leaf' ? 'subjectAltName=DNS:*.shop.test' : 'basicConstraints=critical,CA:TRUE';
  const settings = 'database=index\nnew_certs_dir=.\nrand_serial=yes\ndefault_md=sha256\npolicy=names';
  writeFileSync(join(scratch.path, 'config'), `[ca]\n${settings}\n[names]\nCN=supplied\n[own]\n${extension}\n`);
  writeFileSync(join(scratch.path, 'index'), '');
  openssl(`req -new -key ${name}.key -subj /CN=${name} -out request`);
  const signer = issuer ? `-cert ${issuer}.crt -keyfile ${issuer}.key` : `-selfsign -keyfile ${name}.key`;
  const period = `-startdate ${timeIn(-9)} -enddate ${timeIn(days)}`;
  const file = isFirst ? `${name}.crt` : 'copy.crt';
  openssl(`ca -batch -notext -config config -name ca -extensions own -in request ${signer} ${period} -out ${file}`);
  return read(file);
}

const copy = (name: string, issuer: string | undefined, days: number): string =>
  issue(name, issuer, days, { isFirst: false });
const oldRoot = issue('old-root', undefined, -2);
const root = issue('root', undefined, 900);
const policy = issue('policy', 'root', 500);
const issuer = issue('issuer', 'policy', 400);
const leaf = issue('leaf', 'issuer', 90);
const expiredIssuer = copy('issuer', 'policy', -1);
const expiredPolicy = copy('policy', 'root', -1);
const endingIssuer = copy('issuer', 'policy', 30);
const crossSigned = copy('root', 'old-root', -2);

/** The issuers that follow the leaf, the certificate with which the chain expires, and any ca.crt. */
const CHAINS: Readonly<Record<string, [issuers: string[], first: string, ca?: string]>> = {
  valid: [[issuer, policy], leaf],
  'expired-issuer': [[expiredIssuer, policy], expiredIssuer, root],
  'expired-upper-issuer': [[issuer, expiredPolicy], expiredPolicy, root],
  unordered: [[policy, expiredIssuer], expiredIssuer],
  'ending-issuer': [[endingIssuer, policy], endingIssuer],
  'renewed-issuer': [[expiredIssuer, issuer, policy], leaf],
  'expired-root': [[issuer, policy, copy('root', undefined, -1)], leaf],
  'expired-cross-sign': [[issuer, policy, crossSigned, oldRoot], leaf, root],
  unrelated: [[issuer, policy, issue('other', 'root', -1)], leaf],
};

const secrets = Object.entries(CHAINS).map(([name, [issuers, , ca]]) => {
  const data = { 'tls.crt': leaf + issuers.join(''), 'tls.key': read('leaf.key'), ...(ca && { 'ca.crt': ca }) };
  return secret(`shop/${name}`, data, 'kubernetes.io/tls');
});
const ingressFor = (name: string): object => tlsIngress(`shop/${name}`, [`${name}.shop.test`], [name]);
const base = [ingressClass, gatewayClass, ...service('shop', 'web', 8001), ...secrets];
const ingresses = Object.keys(CHAINS).map(ingressFor);
const site = await openSite([...base, ...ingresses]);
const withoutUsers = await openCluster(base);
const withUsers = await openCluster([...base, ...ingresses], { ingressNginxMetrics: true });

async function isRefusedAsExpired(servername: string): Promise<boolean> {
  const socket = connect({ host: '127.0.0.1', port: site.https, servername, ca: root, rejectUnauthorized: false });
  await once(socket, 'secureConnect');
  socket.destroy();
  if (!socket.authorized) expect(socket.authorizationError).toBe('CERT_HAS_EXPIRED');
  return !socket.authorized;
}

it.each(Object.entries(CHAINS))('the chain %s expires when a client refuses it', async (name, [issuers, first]) => {
  const notAfter = Date.parse(new X509Certificate(first).validTo);
  const isRefused = await isRefusedAsExpired(`${name}.shop.test`);
  expect(isRefused).toBe(notAfter < Date.now());

  const listener = { name: 'https', port: 443, protocol: 'HTTPS', tls: { certificateRefs: [{ name }] } };
  const cause = `an issuer certificate (number ${issuers.indexOf(first) + 2}) that expired at`;
  for (const user of [ingressFor(name), gateway('shop', 'edge', [listener])]) {
    const { warnings = [] } = await withoutUsers.review(user);
    const aboutExpiry = warnings.filter((text) => /Secret .* expired at/.test(text));
    expect(aboutExpiry).toEqual(isRefused ? [expect.stringContaining(cause)] : []);
  }
  const names = (await withUsers.files()).get('log-names.map');
  expect(names).toContain(`/expiry/shop/${name}/*.shop.test ${notAfter / 1000}\n`);
});

it('does not count a cross-signed copy of a public root', () => {
  const publicRoot = rootCertificates.find((pem) => new X509Certificate(pem).subject.endsWith('CN=ISRG Root X2')) ?? '';
  // Nobody here has that root's key, so a CA of the same name signs. Issuers are found by their names and key IDs.
  writeFileSync(join(scratch.path, 'public.crt'), publicRoot);
  writeFileSync(join(scratch.path, 'no-ids'), 'subjectKeyIdentifier=none\nauthorityKeyIdentifier=none\n');
  openssl('x509 -in public.crt -key root.key -days 1 -clrext -extfile no-ids -out twin.crt');
  openssl('req -new -key leaf.key -subj /CN=below -out request');
  openssl('x509 -req -in request -CA twin.crt -CAkey root.key -days 90 -extfile no-ids -out below.crt');
  openssl('x509 -in twin.crt -CA old-root.crt -CAkey old-root.key -days 1 -out cross.crt');
  expect(chainExpiry(read('below.crt') + read('cross.crt'), '')).toMatchObject({ index: 0 });
  // Nothing shows that a private root is one.
  expect(chainExpiry(leaf + issuer + policy + crossSigned, '')).toMatchObject({ index: 3 });
});
