import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { valueAt } from '../../src/config/schema/schema-issues.js';
import { installation } from '../../src/install/install.js';
import type { Manifest } from '../../src/install/manifest.js';
import { parseValues } from '../../src/install/values.js';
import { withWatchNamespaces } from '../../src/install/watch-namespaces.js';
import { resolveInstall } from '../../src/tools/manifests.js';
import { PROJECT_ROOT } from '../support/project.js';

interface Install {
  readonly config: ReturnType<typeof resolveInstall>['config'];
  readonly objects: readonly Manifest[];
  readonly find: (kind: string, name: string) => Manifest | undefined;
}

function install(name: string): Install {
  const values = [join(PROJECT_ROOT, 'test/install/values', `${name}.yaml`)];
  const { config, options } = resolveInstall({ namespace: 'rendergate', values, gatewayClass: true });
  const objects = installation(config, options).flatMap((section) => section.objects);
  return {
    config,
    objects,
    find: (kind, name) => objects.find((one) => one.kind === kind && one.metadata.name === name),
  };
}

describe('the values of the Services', () => {
  const { config, objects, find } = install('services');

  it('give the fixed address to one Service only', () => {
    expect(find('Service', 'rendergate-haproxy')).toMatchObject({
      metadata: { labels: { tier: 'public', team: 'edge' } },
      spec: { loadBalancerIP: '203.0.113.7', ipFamilyPolicy: 'PreferDualStack' },
    });
    expect(find('Service', 'rendergate-haproxy-internal')?.['spec']).not.toHaveProperty('loadBalancerIP');
    const inherited = valueAt(config.extraContext, ['gateway', 'service']);
    expect(inherited).toMatchObject({ labels: { tier: 'public' }, ipFamilies: ['IPv4', 'IPv6'] });
    expect(JSON.stringify(inherited)).not.toMatch(/203\.0\.113\.7|internal/i);
  });

  it('keep commonLabels out of selectors and classes', () => {
    const unlabelled = objects.filter((one) => valueAt(one, ['metadata', 'labels', 'team']) === undefined);
    expect(unlabelled.map(({ kind }) => kind)).toEqual([
      'CustomResourceDefinition',
      'CustomResourceDefinition',
      'IngressClass',
      'GatewayClass',
    ]);
    expect(JSON.stringify(objects.map((one) => valueAt(one, ['spec', 'selector'])))).not.toContain('team');
    expect(find('Deployment', 'rendergate')).toMatchObject({
      spec: { template: { metadata: { labels: { team: 'edge', 'app.kubernetes.io/name': 'rendergate' } } } },
    });
  });

  it('set the log level of the server and the follower', () => {
    expect(JSON.stringify(objects).match(/"--log-level","debug"/g)).toHaveLength(2);
  });

  it.each([
    ['service: { internal: { enabled: true } }', /would get a public address/],
    ['service: { internal: { enabld: true } }', /enabled/],
    ['service: { loadBalancerIP: lb.example.com }', /must be an IP address/],
    ['watchNamespaces: ["shop,blog"]', /name of one namespace/],
  ])('refuse %s', (text, message) => {
    expect(() => parseValues([{ name: 'values.yaml', text }])).toThrow(message);
  });
});

describe('watchNamespaces', () => {
  const { config, find } = install('watch-namespaces');
  const namespacesOf = (name: string): unknown =>
    config.watchedResources.find(({ alias }) => alias === name)?.namespaces;

  it('leaves only cluster-scoped kinds in the ClusterRole', () => {
    const rules = find('ClusterRole', 'rendergate')?.['rules'] as { resources: string[] }[];
    expect(rules.flatMap(({ resources }) => resources).sort()).toEqual([
      ...[
        'clusterissuers',
        'clusterroles',
        'gatewayclasses',
        'gatewayclasses/status',
        'ingressclasses',
        'namespaces',
        'nodes',
      ],
      'validatingwebhookconfigurations',
    ]);
  });

  it("watches the install's namespace for the generated certificate, but not for Ingresses", () => {
    expect(namespacesOf('secrets')).toEqual(['shop', '123', 'rendergate']);
    expect(namespacesOf('ingresses')).toEqual(['shop', '123']);
    expect(namespacesOf('pods')).toEqual(['shop', '123']);
  });

  it('limits a configuration that extends nothing, and adds no watch to it', () => {
    const document = { spec: { watchedResources: { apps: { kind: 'Service' } } } };
    expect(withWatchNamespaces(document, ['shop'], 'edge')).toEqual({
      spec: { watchedResources: { apps: { kind: 'Service', namespaces: ['shop'] } } },
    });
  });

  it.each(['defaultCertificate', 'errorPageService'])('refuses %s in an unwatched namespace', (setting) => {
    const document = { spec: { extends: 'shipped', extraContext: { [setting]: 'other/name' } } };
    expect(() => withWatchNamespaces(document, ['shop'], 'edge')).toThrow(`${setting} is in the namespace other`);
  });
});
