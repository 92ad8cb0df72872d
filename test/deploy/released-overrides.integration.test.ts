// A configuration that replaces one shipped part with its text from a release must still serve everything.
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { parseCheckedObject } from '../../src/app/load.js';
import { API_VERSION, KIND } from '../../src/config/schema.js';
import { HAPROXY_CHECK, Workshop } from '../check/stand-in.js';
import { RELEASES, whyNoRelease } from '../e2e/setup/released.js';
import { PROJECT_ROOT, SHIPPED_CONFIG } from '../support/project.js';
import { openRooted } from '../support/runtime-world.js';
import { ec, pairOf } from '../support/x509-builder.js';
import { gateway, gatewayClass, HTTP_LISTENER, httpRoute, prefixRule, stored } from './gateway-support.js';
import { ingress, ingressClass, rule, service } from './objects.js';
import { secret, tlsIngress } from './tls-objects.js';

const [, RELEASE] = RELEASES;
const hasRelease = whyNoRelease(RELEASE) === undefined;
const released = (file: string) =>
  execFileSync('git', ['show', `${RELEASE}:deploy/haproxy/${file}`], { cwd: PROJECT_ROOT, encoding: 'utf8' });

type Section = Record<string, { file?: string; templateFile?: string }>;

function changedParts(): [string, string, object][] {
  const { spec } = parse(released('rendergate.yaml')) as { spec: Record<string, Section> };
  return ['modules', 'snippets', 'components', 'outputs'].flatMap((section) =>
    Object.entries(spec[section] ?? {}).flatMap(([name, entry]): [string, string, object][] => {
      const file = entry.file ?? entry.templateFile;
      if (file === undefined || released(file) === readFileSync(join(SHIPPED_CONFIG, file), 'utf8')) return [];
      return [[section, name, { [entry.file ? 'code' : 'template']: released(file) }]];
    }),
  );
}

const { cert, key } = pairOf(ec());
const https = { name: 'https', port: 443, protocol: 'HTTPS', tls: { certificateRefs: [{ name: 'tls' }] } };
const validation = { caCertificateRefs: [{ group: '', kind: 'Secret', name: 'tls' }] };
const UPSTREAM = { 'backend-protocol': 'https', 'proxy-ssl-secret': 'tls', 'proxy-ssl-verify': 'on' };
const objects = [
  ...[ingressClass, gatewayClass, ...service('shop', 'web', 8001), ...service('shop', 'next', 8002)],
  ...service('shop', 'routed', 8003),
  secret('shop/tls', { 'tls.crt': cert, 'tls.key': key, 'ca.crt': cert }, 'kubernetes.io/tls'),
  tlsIngress('shop/main', ['main.test'], ['tls'], { 'auth-tls-secret': 'tls', 'allow-source-range': '10.0.0.0/8' }),
  tlsIngress('shop/secure', ['secure.test'], [], UPSTREAM),
  ingress(
    'shop',
    'canary',
    { rules: [rule('main.test', ['Prefix', '/', 'next'])] },
    { canary: 'true', 'canary-weight': '5' },
  ),
  ingress('shop', 'regex', { rules: [rule('regex.test', ['Prefix', '/a+b', 'web'])] }, { 'use-regex': 'true' }),
  gateway('shop', 'edge', [HTTP_LISTENER, https], { tls: { frontend: { default: { validation } } } }),
  httpRoute('shop', 'route', { rules: [prefixRule('/', 'routed')] }),
].map(stored);
const EXPECTED = [
  ':8001',
  ':8002',
  ':8003',
  'verify required',
  'verify optional',
  'a+b',
  '10.0.0.0/8',
  'name shop_edge_443',
];

(hasRelease ? describe : describe.skip)(`an override from ${RELEASE}`, () => {
  it.each(hasRelease ? changedParts() : [['', '', {}]])('of %s %s', async (section, name, entry) => {
    const extraContext = { gateway: { service: { selector: { app: 'haproxy' } } } };
    const watchedResources = { gateways: { enabled: true } };
    const spec = { extends: 'shipped', extraContext, watchedResources, [section]: { [name]: entry } };
    const config = parseCheckedObject({ apiVersion: API_VERSION, kind: KIND, metadata: { name: 'old' }, spec });
    const workshop = new Workshop();
    const world = await openRooted({ config, objects, checker: workshop.checker(HAPROXY_CHECK) });
    try {
      const { coordinator, host } = world.runtime;
      expect([coordinator.problem, coordinator.quarantined]).toEqual([undefined, []]);
      const text = (await host.request('acceptedFiles', null)).map((file) => file.text).join('');
      expect(EXPECTED.filter((part) => !text.includes(part))).toEqual([]);
    } finally {
      await world.close();
      await workshop.close();
    }
  });
});
