import { expect, it } from '@jest/globals';

import { createHaproxyChecker } from '../../src/check/haproxy-checker.js';
import { findHaproxy } from '../cases/checker-shim.js';
import { closeAtEnd } from '../support/cleanup.js';
import { makeCa, sign } from '../support/client-pairs.js';
import { PASSED, ScriptedChecker } from '../support/scripted-checker.js';
import { inlineRanges } from './largest-objects.js';
import { caBundle, clientCertificate, reasonsOf, tlsPolicy } from './backend-tls-objects.js';
import { backendLines, withCheckedCluster } from './checked-cluster.js';
import {
  backendRef,
  gateway,
  gatewayClass,
  httpRoute,
  openCluster,
  prefixRule,
  shippedWith,
} from './gateway-support.js';
import { service, tlsSecret } from '../support/objects.js';

const ca = await makeCa('ca');
const BASE = [gatewayClass, gateway('shop', 'edge'), ...service('shop', 'api', 8443), ...service('shop', 'web', 8080)];
const route = httpRoute('shop', 'both', { rules: [prefixRule('/api', 'api'), prefixRule('/', 'web')] });
const system = tlsPolicy('api', { caCertificateRefs: undefined, wellKnownCACertificates: 'System' });

it.each<[string, object[], object[], boolean]>([
  ['at the start', [route, system], [], false],
  ['after the route', [route], [system], true],
])(
  'costs only the policy if the system has no CAs and the policy is stored %s',
  async (_, first, later, backendProfiles) => {
    const { check } = shippedWith();
    const command = ['env', 'SSL_CERT_DIR=/nonexistent', findHaproxy() ?? 'haproxy', ...check.command.slice(1)];
    const checker = createHaproxyChecker({ settings: { ...check, command, timeoutMs: 60_000 } });
    closeAtEnd(() => checker.close());
    const cluster = await openCluster([...BASE, ...first], { nbthread: 1, backendProfiles }, checker);
    if (later.length > 0) await cluster.store(...later);
    // Versions before 3.4 may accept the configuration, and then trust nobody.
    const { quarantined } = cluster.world.runtime.coordinator;
    expect(quarantined.filter(({ alias }) => alias !== 'backendtlspolicies')).toEqual([]);
    const config = (await cluster.files()).get('haproxy.cfg');
    expect(config).toMatch(/ 127.0.0.1:8080$/m);
    expect(config).not.toMatch(/ 127.0.0.1:8443$/m);
  },
  60_000,
);

it('keeps the matches of a route that is too large for the certificates of all its Gateways', async () => {
  const names = ['a', 'b', 'c', 'd'];
  const pair = await sign(ca);
  const label = 'x'.repeat(60);
  const rules = Array.from({ length: 16 }, (_, rule) => ({
    matches: [{ path: { value: `/${rule}` } }],
    backendRefs: Array.from({ length: 16 }, (_, index) =>
      backendRef('api', {
        filters: [
          { type: 'RequestHeaderModifier', requestHeaderModifier: { set: [{ name: 'a', value: `${rule}-${index}` }] } },
        ],
      }),
    ),
  }));
  const large = httpRoute('shop', label, { parentRefs: names.map((name) => ({ name })), rules });
  const objects = [
    ...[...BASE, caBundle('ca', ca.cert), large],
    ...names.flatMap((name) => [
      gateway('shop', name, undefined, clientCertificate({ name })),
      tlsSecret(`shop/${name}`, pair),
    ]),
  ];
  await withCheckedCluster(objects, async (cluster) => {
    const warnings = await cluster.admit(tlsPolicy('api', { hostname: Array(4).fill(label).join('.') }));
    expect(warnings).toContain('so 3 of the certificates cannot be used');
    const config = await cluster.file('haproxy.cfg');
    expect(config.match(/^ {2}server 127.*/gm)).toEqual(Array(256).fill(expect.stringContaining(' crt secrets/')));
    expect(reasonsOf(cluster, large)).toEqual(names.map((name) => `${name} Accepted InvalidClientCertificateRef`));
  });
}, 120_000);

it('closes the copies of a route whose source ranges do not fit again', async () => {
  const names = ['a', 'b'];
  const pair = await sign(ca);
  const ranges = inlineRanges(13_000);
  const open = httpRoute('shop', 'r', { parentRefs: names.map((name) => ({ name })), rules: [prefixRule('/', 'api')] });
  const { metadata } = open as { metadata: object };
  const objects = [
    ...[...BASE, caBundle('ca', ca.cert)],
    { ...open, metadata: { ...metadata, annotations: { 'rendergate.dev/allow-source-range': ranges } } },
    ...names.flatMap((name) => [
      gateway('shop', name, undefined, clientCertificate({ name })),
      tlsSecret(`shop/${name}`, pair),
    ]),
  ];
  await withCheckedCluster(objects, async (cluster) => {
    expect(await cluster.admit(tlsPolicy('api'))).toContain('requests with 1 of the client certificates');
    const config = await cluster.file('haproxy.cfg');
    expect(config.match(/acl rendergate_source/g)).toHaveLength(13_000);
    const closed = (config.match(/(?<=^backend )route:\S+/gm) ?? []).filter((name) =>
      /deny_status 403$/m.test(backendLines(config, name) ?? ''),
    );
    expect(closed).toHaveLength(1);
    expect(config.match(/^ {2}server 127.*/gm)).toHaveLength(1);
  });
}, 120_000);

it('closes the Services of a quarantined policy, instead of serving its last accepted revision', async () => {
  const checker = new ScriptedChecker(async (request) => {
    const config = (await request.files()).find(({ name }) => name === 'haproxy.cfg')?.text ?? '';
    const line = config.split('\n').findIndex((text) => text.includes('server unused')) + 1;
    if (line === 0) return PASSED;
    return {
      kind: 'refused',
      findings: [{ severity: 'alert', text: 'no CAs', file: 'haproxy.cfg', line, mentions: [] }],
      durationMs: 1,
    };
  });
  const cluster = await openCluster([...BASE, route, caBundle('ca', ca.cert), tlsPolicy('api')], {}, checker);
  await cluster.store(system);
  expect(cluster.world.runtime.coordinator.quarantined).toMatchObject([{ alias: 'backendtlspolicies', name: 'api' }]);
  expect((await cluster.files()).get('haproxy.cfg')?.match(/server 127.*/g)).toEqual([
    'server 127.0.0.1:8080 127.0.0.1:8080',
  ]);
  expect(reasonsOf(cluster, route)).toEqual(['edge Accepted InvalidBackendTLSPolicy']);
  expect(cluster.status(system)?.renderFailed).toMatchObject({
    ancestors: [{ conditions: [{ type: 'Accepted', status: 'False' }, { type: 'ResolvedRefs' }] }],
  });
  await cluster.store(tlsPolicy('api'));
  expect((await cluster.files()).get('haproxy.cfg')).toContain(':8443 ssl verify required');
});
