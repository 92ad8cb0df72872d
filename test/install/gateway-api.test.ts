import { describe, expect, it } from '@jest/globals';
import { reviewScope } from '../../src/app/review-scope.js';
import { resolveInstall } from '../../src/tools/manifests.js';
import { parseConfigObject } from '../../src/config/parse-config.js';
import type { RenderConfig } from '../../src/config/render-config.js';
import { API_VERSION, KIND } from '../../src/config/schema/schema.js';
import { serverAccess } from '../../src/install/access.js';
import { applySizeWarnings } from '../../src/install/config-map.js';
import { gatewayClass, servesGateways } from '../../src/install/gateway-api.js';
import { stored } from '../controller/gateway-support.js';
import { openRooted } from '../support/runtime-world.js';
import { PASSED, ScriptedChecker } from '../support/scripted-checker.js';

const OFF = { watchedResources: { gateways: { enabled: false } } };
const MAIN = { extends: 'shipped-current', outputs: { 'haproxy.cfg': { template: "<%~ group('backends') %>" } } };
const NAMESPACE = { apiVersion: 'v1', kind: 'Namespace', resource: 'namespaces' };
const ROUTES = { apiVersion: 'gateway.networking.k8s.io/v1', kind: 'HTTPRoute', resource: 'httproutes' };
const GROUP = { components: { own: { source: 'services', group: 'routes', template: '', effects: ['recordEvent'] } } };

const extend = (spec: object): RenderConfig =>
  parseConfigObject({ apiVersion: API_VERSION, kind: KIND, spec: { extends: 'shipped', ...spec } });
const accessOf = (spec: object) => serverAccess(extend(spec), { namespace: 'rendergate', fullname: 'rendergate' });

describe('Gateway API in an extension of the shipped configuration', () => {
  it.each([
    ['the switch', OFF],
    ['a replaced haproxy.cfg', MAIN],
    ['the switch, beside a watch of its kind', { watchedResources: { ...OFF.watchedResources, own: ROUTES } }],
    ['the switch, beside a group of the same name', { ...OFF, ...GROUP }],
    ['a replaced haproxy.cfg, beside both', { ...MAIN, ...GROUP, watchedResources: { own: ROUTES } }],
  ])('is turned off by %s', (_, spec) => {
    const config = extend(spec);
    expect([
      servesGateways(config),
      config.apply.kinds.map(({ kind }) => kind),
      reviewScope(config).families.map(({ classes }) => classes.kind),
    ]).toEqual([false, ['ConfigMap'], ['IngressClass']]);
  });

  it.each([
    [
      { watchedResources: { gateways: NAMESPACE } },
      /gateways.kind: .* the alias gateways too; give your watch another/,
    ],
    [{ watchedResources: { own: ROUTES } }, /own.kind: .* the watch httproutes too; .*gateways.enabled to false/],
    [{ watchedResources: { httproutes: NAMESPACE } }, /httproutes.kind: .* the watch httproutes too/],
    [GROUP, /components.own.group: .* the group "routes" too; rename your group/],
  ])('refuses a name of its own in %j', (spec, message) => {
    expect(() => extend(spec)).toThrow(message);
  });

  it('leaves its alias to an own watch when it is off', () => {
    const { watchedResources, components } = extend({
      watchedResources: { ...OFF.watchedResources, httproutes: ROUTES },
      components: { own: { ...GROUP.components.own, source: 'httproutes' } },
    });
    expect(watchedResources.filter(({ kind }) => kind === 'HTTPRoute')).toMatchObject([{ review: false }]);
    expect(components.filter(({ sources }) => sources.includes('httproutes')).map(({ name }) => name)).toEqual(['own']);
  });

  it('shares a group if it is turned on', () => {
    const group = { components: { own: { ...GROUP.components.own, group: 'gateway-status', kind: 'text' } } };
    expect(servesGateways(extend({ ...group, watchedResources: { gateways: { enabled: true } } }))).toBe(true);
  });

  it('leaves no RBAC rule or output when it is off', async () => {
    expect(JSON.stringify(accessOf({ ...OFF, extraContext: { hostOwnership: null } }))).not.toMatch(
      /gateway|configmaps(?!"\],"resourceNames":\["rendergate-config"\])|"namespaces"/,
    );
    const secret = {
      apiVersion: 'v1',
      kind: 'Secret',
      type: 'kubernetes.io/tls',
      metadata: { namespace: 'shop', name: 'tls' },
    };
    const world = await openRooted({
      config: extend(OFF),
      objects: [stored(secret)],
      checker: new ScriptedChecker(() => PASSED),
    });
    try {
      const files = await world.runtime.host.request('acceptedFiles', null);
      expect(files.map(({ name }) => name)).toEqual([
        'haproxy.cfg',
        'hosts.map',
        'paths.map',
        'regex.map',
        'canary.map',
        'canary-patterns.map',
        'passthrough.map',
        'reserved-hosts.map',
        'reserved-wildcards.map',
        'host-delegates.yaml',
        'crt-list.txt',
        'no-cas.pem',
      ]);
      expect(world.runtime.coordinator.quarantined).toEqual([]);
    } finally {
      await world.close();
    }
  });

  it('can be turned on with a replaced haproxy.cfg', () => {
    expect(servesGateways(extend({ ...MAIN, watchedResources: { gateways: { enabled: true } } }))).toBe(true);
  });

  it.each(['namespaces', 'tenants'])('leaves a watch of Namespaces as %s unchanged', (alias) => {
    const config = extend({ watchedResources: { [alias]: NAMESPACE } });
    expect(config.watchedResources.find((one) => one.alias === alias)).toMatchObject({
      optional: false,
      ignoreFields: [],
    });
    expect(servesGateways(config)).toBe(true);
  });

  it('keeps its Services among other apply.kinds', () => {
    const { apply } = extend({ apply: { kinds: [{ apiVersion: 'v1', kind: 'ConfigMap', resource: 'configmaps' }] } });
    expect(apply.kinds.map(({ kind }) => kind)).toEqual(['ConfigMap', 'Service']);
  });

  it('stays within the namespaces of the Ingresses', () => {
    const access = accessOf({ watchedResources: { ingresses: { namespaces: ['shop'] } } });
    expect(JSON.stringify(access.filter(({ kind }) => kind === 'ClusterRole'))).not.toMatch(
      /gateways|httproutes|referencegrants|configmaps/,
    );
    expect(JSON.stringify(access.filter(({ metadata }) => metadata.namespace === 'shop'))).toContain(
      'httproutes/status',
    );
  });

  it.each([
    ['httproutes', /leads back to gateways/],
    ['servics', /"servics" is not an alias/],
  ])('rejects requires: [%s] on Gateways', (alias, message) => {
    expect(() => extend({ watchedResources: { gateways: { requires: [alias] } } })).toThrow(message);
  });
});

it('prints a GatewayClass with the controller of the install on request', () => {
  const { config, options } = resolveInstall({ namespace: 'edge', gatewayClass: true });
  expect(gatewayClass(config, options)).toMatchObject([
    { metadata: { name: 'rendergate-edge' }, spec: { controllerName: 'rendergate.dev/rendergate-edge' } },
  ]);
});

it('warns of a configuration that client-side apply cannot store', () => {
  expect(applySizeWarnings({ data: 'x'.repeat(250_000) })).toEqual([]);
  expect(applySizeWarnings({ data: '<'.repeat(50_000) })).toEqual([expect.stringContaining('--server-side')]);
});
