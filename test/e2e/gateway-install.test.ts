import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { loadConfig } from '../../src/config/load-config.js';
import { login, target } from '../controller/foreign-policy-objects.js';
import {
  gateway,
  GATEWAY_GROUP,
  gatewayClass,
  httpRoute,
  namespaceObject,
  prefixRule,
  referenceGrant,
} from '../controller/gateway-objects.js';
import { freePorts } from '../support/free-ports.js';
import { SHIPPED_CONFIG } from '../support/project.js';
import { makeScratch } from '../support/scratch.js';
import type { ServeProcess } from '../support/server.js';
import { eventually } from '../support/until.js';
import { gatewayCrd } from './gateway-crds.js';
import { requireAssets } from './setup/assets.js';
import { type ControlPlane, startControlPlane } from './setup/control-plane.js';
import { poll } from './setup/poll.js';
import { WebhookInstall } from './setup/webhook-install.js';
import { ingress } from './shop.js';

const WAIT_MS = 40_000;
const FOREIGN_CLASS = { ...gatewayClass, metadata: { name: 'other' }, spec: { controllerName: 'example.com/other' } };
const GRANT = {
  ...referenceGrant('default', 'shop', { kind: 'HTTPRoute', namespace: 'shop' }, { kind: 'Service' }),
  apiVersion: `${GATEWAY_GROUP}/v1beta1`,
};

const LOGIN = login({ targetRefs: [target('HTTPRoute', 'web')] });

const routeOf = (...parentRefs: object[]): object => httpRoute('shop', 'new', { parentRefs });

/** The tests run in order, against one server that is never restarted. */
describe('adding Gateway API to a running install', () => {
  const scratch = makeScratch('rg-gateway-');
  let plane: ControlPlane;
  let install: WebhookInstall;
  let server: ServeProcess;

  const apply = (...items: object[]): string =>
    plane.mustKubectl(['apply', '-f', '-'], JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  const dryRun = async (object: object): Promise<string> =>
    (await plane.kubectlAside(['apply', '--dry-run=server', '-f', '-'], JSON.stringify(object))).text;
  const get = async (...args: string[]): Promise<string> =>
    (await plane.kubectlAside(['get', ...args, '-o', 'yaml'])).text;
  const shows = (text: string, ...args: string[]): Promise<void> =>
    poll(async () => (await get(...args)).includes(text), WAIT_MS, `${text} in ${args.join(' ')}`);

  async function servesIngress(name: string): Promise<void> {
    apply(ingress(name));
    await shows('192.0.2.1', 'ingress', name, '-n', 'shop');
  }

  beforeAll(async () => {
    plane = await startControlPlane(requireAssets());
    const [port = 0] = await freePorts(1);
    install = new WebhookInstall(plane, scratch.path, 'rendergate', port);
    apply(
      JSON.parse(await install.prepare({ gatewayAPI: { enabled: false } })) as object,
      namespaceObject('shop'),
      {
        apiVersion: 'networking.k8s.io/v1',
        kind: 'IngressClass',
        metadata: { name: 'haproxy' },
        spec: { controller: gatewayClass.spec.controllerName },
      },
      ...['shop', 'default'].map((namespace) => ({
        apiVersion: 'v1',
        kind: 'Service',
        metadata: { namespace, name: 'web' },
        spec: { ports: [{ port: 80 }] },
      })),
    );
    const service = { type: 'ClusterIP', selector: { app: 'haproxy' } };
    install.configure({ extraContext: { publishedAddresses: [{ ip: '192.0.2.1' }], gateway: { service } } });
    server = await install.start();
  });

  afterAll(async () => {
    await install?.stop();
    await plane?.stop();
    scratch.remove();
  });

  it('serves Ingresses without the CRDs and their RBAC rules', async () => {
    await servesIngress('first');
    await shows('ingresses', 'validatingwebhookconfigurations');
    expect(await get('validatingwebhookconfigurations')).not.toContain('- httproutes');
    expect(await get('services', '-n', 'rendergate')).not.toContain('rendergate.dev/applied-by');
  });

  it('serves routes once the CRDs and RBAC rules are there', async () => {
    apply(
      ...['GatewayClass', 'Gateway', 'HTTPRoute'].map((kind) => gatewayCrd(kind)),
      gatewayCrd('ReferenceGrant', 'v1beta1'),
    );
    plane.mustKubectl(['wait', '--for=condition=Established', 'crds', '--all']);
    await install.prepare();
    apply(
      gatewayClass,
      FOREIGN_CLASS,
      gateway('shop', 'edge'),
      gateway('shop', 'theirs', undefined, { gatewayClassName: 'other' }),
      httpRoute('shop', 'web', { rules: [{ backendRefs: [{ namespace: 'default', name: 'web', port: 80 }] }] }),
    );
    await shows('reason: RefNotPermitted', 'httproutes', '-n', 'shop');
    apply(GRANT);
    await shows('reason: ResolvedRefs', 'httproutes', '-n', 'shop');
    await shows('type: IPAddress', 'gateway', 'edge', '-n', 'shop');
    const marker = loadConfig(SHIPPED_CONFIG).watchedResources.find(
      ({ alias }) => alias === 'gateways',
    )?.absentIfForbidden;
    expect(await get('services', '-n', 'rendergate', '-l', marker?.unlessApplied ?? 'none')).toContain('kind: Service');
  });

  it('warns of a missing backend and denies a broken route', async () => {
    const missing = httpRoute('shop', 'new', { rules: [prefixRule('/', 'missing')] });
    await poll(async () => /Warning: .*missing/.test(await dryRun(missing)), WAIT_MS, 'a warning');
    const filters = [{ type: 'RequestHeaderModifier', requestHeaderModifier: { set: [{ name: 'x', value: 'a\nb' }] } }];
    const broken = httpRoute('shop', 'new', { rules: [prefixRule('/', 'web', { filters })] });
    expect(await dryRun(broken)).toMatch(/denied.*spec\.rules\[0\]\.filters\[0\]/s);
  });

  it("reports another controller's policies as forbidden, and closes a route once it may read them", async () => {
    const permissions = async (): Promise<string> => (await server.get('/readyz/permissions')).text;
    expect(await permissions()).toBe('ok');
    const { rules } = JSON.parse(plane.mustKubectl(['get', 'clusterrole', 'rendergate', '-o', 'json']));
    const older = rules.filter(({ apiGroups }) => !apiGroups.includes('gateway.envoyproxy.io'));
    plane.mustKubectl(['patch', 'clusterrole', 'rendergate', '--type=merge', '-p', JSON.stringify({ rules: older })]);
    apply(gatewayCrd('SecurityPolicy', 'v1alpha1', 'gateway.envoyproxy.io'));
    await poll(async () => (await permissions()).includes('list securitypolicies, so'), WAIT_MS, 'the note');
    expect((await server.get('/readyz')).text).toBe('ok');
    expect((await server.get('/metrics')).text).toContain('rendergate_watch_forbidden 1');

    apply(LOGIN);
    await install.prepare();
    await shows('AccessRuleNotEnforced', 'httproute', 'web', '-n', 'shop');
    expect(await permissions()).toBe('ok');
  });

  it('reports a refused Service on its Gateway only', async () => {
    plane.mustKubectl(['create', 'quota', 'full', '-n', 'rendergate', '--hard=services=1']);
    // No controller manager runs here, and a quota takes effect through its status.
    const status = JSON.stringify({ status: { hard: { services: '1' }, used: { services: '1' } } });
    plane.mustKubectl([
      'patch',
      'quota',
      'full',
      '-n',
      'rendergate',
      '--subresource=status',
      '--type=merge',
      '-p',
      status,
    ]);
    apply(gateway('shop', 'refused'));
    await shows('ResourceNotApplied', 'events', '-n', 'shop', '--field-selector=involvedObject.name=refused');
    expect((await server.log.wait(({ msg }) => msg === 'resource not applied'))['problem']).toContain('quota');
    apply(httpRoute('shop', 'later', { rules: [prefixRule('/later', 'web')] }));
    await shows('reason: Accepted', 'httproute', 'later', '-n', 'shop');
    await servesIngress('second');
    expect(await get('gateway', 'edge', '-n', 'shop')).not.toMatch(/"False"\s+type: Programmed/);
    await eventually(async () =>
      expect(await get('gateway', 'refused', '-n', 'shop')).toMatch(/"False"\s+type: Programmed/),
    );
  });

  it('blocks only our Gateways and their routes during an outage', async () => {
    await install.stop();
    for (const object of [gateway('shop', 'new'), routeOf({ name: 'theirs' }, { name: 'edge', namespace: 'shop' })])
      expect(await dryRun(object)).toContain('failed calling webhook');
    const items = [
      gateway('shop', 'new', undefined, { gatewayClassName: 'other' }),
      routeOf({ name: 'theirs' }),
      routeOf({ name: 'edge', namespace: 'default' }),
      routeOf({ name: 'edge', group: '', kind: 'Service' }),
      routeOf(),
      { ...GRANT, metadata: { namespace: 'shop', name: 'new' } },
      { ...gatewayClass, metadata: { name: 'new' } },
      { ...LOGIN, metadata: { namespace: 'shop', name: 'new' } },
    ];
    expect((await dryRun({ apiVersion: 'v1', kind: 'List', items })).match(/ created /g)).toHaveLength(items.length);
  });
});
