// Counts what is parsed and written for a large Secret or ConfigMap that many objects name.
import { execFileSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { join } from 'node:path';
import { beforeAll, expect, it } from '@jest/globals';

import type { ObjectChange } from '../../src/render/protocol/objects.js';
import { PROJECT_ROOT } from '../support/project.js';
import { stored } from './cluster.js';
import type { Work } from './shared-input-work.js';
import { makeCa, revoke, sign } from '../support/client-pairs.js';
import {
  compatibleClassNamed,
  configMap,
  ingress,
  ingressClass,
  rule,
  secret,
  service,
  tlsSecret,
} from '../support/objects.js';
import { caRef, clientCertificate, tlsPolicy } from './backend-tls-objects.js';
import { gateway, gatewayClass, httpRoute, prefixRule } from './gateway-objects.js';
import { https } from './listener-set-objects.js';
import { issue } from './tls-objects.js';

const root = await makeCa('root');
const issuer = await makeCa('issuer', root);
const leaf = await sign(root, { names: ['*.shop.test'] });
const crowded = await issue('shop', [
  ...Array.from({ length: 9000 }, (_, index) => `customer${index}.example.test`),
  '*.shop.test',
]);
const cas = root.cert.repeat(900);
const chain = { 'tls.crt': leaf.cert + cas, 'tls.key': leaf.key };
const user = (index: number): string => `user${index}:$apr1$abcdefgh$abcdefghijklmnopqrstuv\n`;
const passwords = Array.from({ length: 2000 }, (_, index) => user(index)).join('');
const publicKey = new X509Certificate(leaf.cert).publicKey.export({ type: 'spki', format: 'pem' }).toString();
const opaque = (texts: Record<string, string>): object => secret('shop/shared', texts);
const typed = (texts: Record<string, string>): object => secret('shop/shared', texts, 'kubernetes.io/tls');

function ingressWith(annotations: Record<string, string>, secretName = 'site', ingressClassName = 'haproxy') {
  return (name: string): object[] => {
    const host = `${name}.shop.test`;
    const spec = {
      ingressClassName,
      rules: [rule(host, ['Prefix', '/', 'web'])],
      tls: [{ hosts: [host], secretName }],
    };
    return [ingress('shop', name, spec, annotations)];
  };
}

function gatewayWith(spec: object, secretName = 'site') {
  return (name: string): object[] => [
    gateway('shop', name, [https('https', `${name}.shop.test`, secretName)], spec),
    httpRoute('shop', name, { parentRefs: [{ name }], rules: [prefixRule('/', 'web')] }),
  ];
}

const withPassword = ingressWith({ 'auth-secret': 'shared' });
const withClientCa = ingressWith({ 'auth-tls-secret': 'shared' });
const withBackendSecret = ingressWith({ 'backend-protocol': 'https', 'proxy-ssl-secret': 'shared' });
const routeTo = (name: string, metadata: object = {}): object[] => [
  ...service('shop', name, 8001),
  httpRoute('shop', name, { hostnames: [`${name}.shop.test`], rules: [prefixRule('/', name)] }, metadata),
];

const SITUATIONS: Record<string, [shared: object, users: (name: string) => object[]]> = {
  passwords: [opaque({ auth: passwords }), withPassword],
  'passwords of routes': [
    opaque({ auth: passwords }),
    (name) => routeTo(name, { annotations: { 'rendergate.dev/auth-secret': 'shared' } }),
  ],
  'other text as passwords': [opaque({ auth: 'a\n'.repeat(500_000) }), withPassword],
  'client CAs': [opaque({ 'ca.crt': cas }), withClientCa],
  'too many client CAs': [opaque({ 'ca.crt': root.cert.repeat(5001) }), withClientCa],
  'revocation lists': [opaque({ 'ca.crt': root.cert, 'ca.crl': revoke(root, leaf).repeat(900) }), withClientCa],
  'backend CAs': [opaque({ 'ca.crt': issuer.cert.repeat(900) }), withBackendSecret],
  'client certificate': [typed(chain), withBackendSecret],
  'too long a client certificate': [
    typed({ ...chain, 'tls.crt': leaf.cert + root.cert.repeat(5000) }),
    withBackendSecret,
  ],
  'JWT keys': [
    opaque({ 'key.pem': publicKey.repeat(4000) }),
    ingressWith({ 'jwt-secret': 'shared', 'jwt-issuer': 'https://id.test', 'jwt-audiences': 'shop' }),
  ],
  certificate: [typed(chain), ingressWith({}, 'shared')],
  'certificate of another type': [opaque(chain), ingressWith({}, 'shared', 'nginx')],
  'certificate with many names': [tlsSecret('shop/shared', crowded), ingressWith({}, 'shared')],
  'certificate of Gateways': [typed(chain), gatewayWith({}, 'shared')],
  'client certificate of Gateways': [typed(chain), gatewayWith(clientCertificate({ name: 'shared' }))],
  'client CAs of Gateways': [
    configMap('shop/shared', { 'ca.crt': cas }),
    gatewayWith({ tls: { frontend: { default: { validation: { caCertificateRefs: [caRef('shared')] } } } } }),
  ],
  'CAs of BackendTLSPolicies': [
    configMap('shop/shared', { 'ca.crt': issuer.cert.repeat(900) }),
    (name) => [...routeTo(name), tlsPolicy(name, { caCertificateRefs: [caRef('shared')] })],
  ],
};

const FEW = 10;
const MANY = 100;
const USERS = [FEW, MANY];
const WARNINGS: Record<string, string[]> = {
  'other text as passwords': ['AccessRuleNotEnforced'],
  'too many client CAs': ['ClientCaUnusable', 'SecretDamaged'],
  'too long a client certificate': ['BackendSecretUnusable', 'CertificateUnusable', 'SecretDamaged'],
};

function changeOf(object: object): ObjectChange {
  return { ...stored(object), ...('type' in object && object.type === 'Opaque' && { alias: 'referencedSecrets' }) };
}

const works = new Map<string, Work[]>();

beforeAll(() => {
  const others = [
    ingressClass,
    compatibleClassNamed('nginx'),
    gatewayClass,
    gateway('shop', 'edge'),
    ...service('shop', 'web', 8001),
    tlsSecret('shop/site', leaf),
  ];
  const clusters = Object.values(SITUATIONS).flatMap(([shared, usersOf]) =>
    USERS.map((length) =>
      [shared, ...others, ...Array.from({ length }, (_, index) => usersOf(`user${index}`)).flat()].map(changeOf),
    ),
  );
  const script = join(PROJECT_ROOT, 'dist/test/controller/shared-input-work.js');
  const all = JSON.parse(
    execFileSync(process.execPath, [script], { input: JSON.stringify(clusters), encoding: 'utf8' }),
  ) as Work[];
  for (const situation of Object.keys(SITUATIONS)) works.set(situation, all.splice(0, USERS.length));
}, 300_000);

it.each(Object.entries(SITUATIONS))('%s: a user costs a small part of the input', (situation, [shared]) => {
  const [few, many] = works.get(situation) as [Work, Work];
  const { length } = JSON.stringify(shared);
  expect(many.warnings).toEqual(WARNINGS[situation] ?? []);
  expect(few.parsed).toBeGreaterThan(length / 2);
  for (const measure of ['parsed', 'written'] as const) {
    const perUser = (many[measure] - few[measure]) / (MANY - FEW);
    expect(perUser).toBeGreaterThanOrEqual(measure === 'written' ? 1 : 0);
    expect(perUser).toBeLessThan(Math.min(3000, length / 40));
  }
});
