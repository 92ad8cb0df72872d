import { describe, expect, it } from '@jest/globals';
import { serverAccess } from '../../src/install/access.js';
import { installed, only, options, shipped, watching } from './installed.js';

interface Rule {
  readonly apiGroups: readonly string[];
  readonly resources: readonly string[];
  readonly resourceNames?: readonly string[];
  readonly verbs: readonly string[];
}

const rulesOf = (kind: string, name: string): Rule[] => only<{ rules: Rule[] }>(kind, name).rules;
/** Of the server's account: it has a Role of one name in several namespaces. */
const inNamespace = (kind: string, namespace: string, config = shipped): { readonly rules: Rule[] } | undefined =>
  installed(config).find(
    (one) => one.kind === kind && one.metadata.namespace === namespace && one.metadata.name === 'rendergate',
  ) as { readonly rules: Rule[] } | undefined;
/** `group/resource` of what a verb is allowed on without a list of names. */
const allowed = (rules: readonly Rule[], verb: string): string[] =>
  rules
    .filter(({ verbs, resourceNames }) => verbs.includes(verb) && resourceNames === undefined)
    .flatMap(({ apiGroups, resources }) => apiGroups.flatMap((group) => resources.map((name) => `${group}/${name}`)))
    .sort();

const REPORTS = 'rendergate.dev/routereports';

describe('access rights', () => {
  it('have no wildcard anywhere', () => {
    const roles = installed().filter(({ kind }) => kind.endsWith('Role'));
    expect(roles).toHaveLength(7);
    for (const role of roles) expect(JSON.stringify(role)).not.toContain('*');
  });

  it('read over the cluster what the configuration watches, and nothing else', () => {
    const rules = rulesOf('ClusterRole', 'rendergate');
    const watched = [
      '/configmaps',
      '/namespaces',
      '/secrets',
      '/services',
      'discovery.k8s.io/endpointslices',
      'extensions.kuadrant.io/oidcpolicies',
      'gateway.envoyproxy.io/clienttrafficpolicies',
      'gateway.envoyproxy.io/envoyextensionpolicies',
      'gateway.envoyproxy.io/securitypolicies',
      'gateway.kgateway.dev/trafficpolicies',
      'gateway.networking.k8s.io/backendtlspolicies',
      'gateway.networking.k8s.io/gatewayclasses',
      'gateway.networking.k8s.io/gateways',
      'gateway.networking.k8s.io/grpcroutes',
      'gateway.networking.k8s.io/httproutes',
      'gateway.networking.k8s.io/listenersets',
      'gateway.networking.k8s.io/referencegrants',
      'gateway.networking.k8s.io/tcproutes',
      'gateway.networking.k8s.io/tlsroutes',
      'gateway.nginx.org/snippetspolicies',
      'gateway.nginx.org/wafpolicies',
      'kuadrant.io/authpolicies',
      'networking.k8s.io/ingressclasses',
      'networking.k8s.io/ingresses',
      'security.istio.io/authorizationpolicies',
    ];
    for (const verb of ['get', 'watch']) expect(allowed(rules, verb)).toEqual(watched);
    expect(allowed(rules, 'list')).toEqual([...watched, REPORTS].sort());
  });

  it('follow the configuration: groups once, a resource of two aliases once, optional ones too', () => {
    const config = watching(
      { resource: 'services' },
      { resource: 'services' },
      { apiVersion: 'gateway.networking.k8s.io/v1', resource: 'httproutes', optional: true },
    );
    const read = only<{ rules: Rule[] }>('ClusterRole', 'rendergate', config).rules.slice(0, 2);
    expect(read).toEqual([
      { apiGroups: [''], resources: ['services'], verbs: ['get', 'list', 'watch'] },
      { apiGroups: ['gateway.networking.k8s.io'], resources: ['httproutes'], verbs: ['get', 'list', 'watch'] },
    ]);
  });

  it('are narrowed to the namespaces and the name that are watched', () => {
    const config = watching(
      { resource: 'services', namespaces: ['gate', 'edge'] },
      { resource: 'secrets', namespaces: ['edge'], fieldSelector: 'metadata.name=ca' },
    );
    const verbs = ['get', 'list', 'watch'];
    const services = { apiGroups: [''], resources: ['services'], verbs };
    const roles = installed(config).filter(({ kind, metadata }) => kind === 'Role' && metadata.name === 'rendergate');
    expect(roles.map(({ metadata }) => metadata.namespace)).toEqual(['gate', 'edge', 'gate-published']);
    expect(roles).toEqual([
      expect.objectContaining({ rules: expect.arrayContaining([services]) as unknown }),
      expect.objectContaining({
        rules: [services, { apiGroups: [''], resources: ['secrets'], resourceNames: ['ca'], verbs }],
      }),
      expect.anything(),
    ]);
    const { rules } = only<{ rules: Rule[] }>('ClusterRole', 'rendergate', config);
    expect(allowed(rules, 'list')).toEqual([REPORTS]);
  });

  it('to controller resources end at the own namespace, unless others are named', () => {
    const pods = { alias: 'controller.pods', resource: 'pods' };
    const config = watching(pods, { alias: 'controller.nodes', kind: 'Node', resource: 'nodes' });
    const { rules } = only<{ rules: Rule[] }>('ClusterRole', 'rendergate', config);
    expect(allowed(rules, 'list')).toEqual(['/nodes', REPORTS]);
    expect(allowed(inNamespace('Role', 'gate', config)?.rules ?? [], 'list')).toContain('/pods');
  });

  it("allow Events in the install's namespace if it is not watched", () => {
    const limited = { ...options, values: { ...options.values, watchNamespaces: ['shop'] } };
    const role = serverAccess(shipped, limited).find(
      ({ kind, metadata }) => kind === 'Role' && metadata.namespace === 'gate',
    );
    for (const verb of ['create', 'patch'])
      expect(allowed(role?.['rules'] as Rule[], verb)).toContain('events.k8s.io/events');
  });

  it('write over the cluster only Events, route reports, statuses that components patch, and the own registration, which cannot be made anew', () => {
    const rules = rulesOf('ClusterRole', 'rendergate');
    expect(allowed(rules, 'create')).toEqual(['events.k8s.io/events', REPORTS]);
    expect(allowed(rules, 'patch')).toEqual([
      'events.k8s.io/events',
      'gateway.networking.k8s.io/backendtlspolicies/status',
      'gateway.networking.k8s.io/gatewayclasses/status',
      'gateway.networking.k8s.io/gateways/status',
      'gateway.networking.k8s.io/grpcroutes/status',
      'gateway.networking.k8s.io/httproutes/status',
      'gateway.networking.k8s.io/listenersets/status',
      'gateway.networking.k8s.io/tcproutes/status',
      'gateway.networking.k8s.io/tlsroutes/status',
      'networking.k8s.io/ingresses/status',
      REPORTS,
    ]);
    expect(allowed(rules, 'delete')).toEqual([REPORTS]);
    for (const verb of ['update', 'deletecollection']) expect(allowed(rules, verb)).toEqual([]);
    expect(rules.filter(({ resourceNames }) => resourceNames !== undefined)).toEqual([
      {
        apiGroups: ['admissionregistration.k8s.io'],
        resources: ['validatingwebhookconfigurations'],
        resourceNames: ['rendergate'],
        verbs: ['get', 'list', 'watch', 'patch'],
      },
      {
        apiGroups: ['rbac.authorization.k8s.io'],
        resources: ['clusterroles'],
        resourceNames: ['rendergate:view-routes'],
        verbs: ['get'],
      },
    ]);
  });

  it('write in the own namespace only Services, ConfigMaps and their record, its Secrets, the Lease, and what became of a RenderConfig', () => {
    const rules = inNamespace('Role', 'gate')?.rules ?? [];
    expect(new Set(allowed(rules, 'create'))).toEqual(
      new Set(['/configmaps', '/secrets', '/services', 'coordination.k8s.io/leases']),
    );
    expect(allowed(rules, 'update')).toEqual([]);
    expect(allowed(rules, 'delete')).toEqual(['/configmaps', '/services']);
    expect(allowed(rules, 'patch')).toEqual(['/configmaps', '/services', 'rendergate.dev/renderconfigs/status']);
    expect(rules.filter(({ resourceNames }) => resourceNames !== undefined)).toMatchObject([
      { resources: ['leases'], resourceNames: ['rendergate'], verbs: ['get', 'update', 'patch'] },
      {
        resources: ['secrets'],
        resourceNames: ['rendergate-tls', 'rendergate-default-tls', 'rendergate-quarantine'],
        verbs: ['get', 'list', 'watch', 'patch'],
      },
      { resources: ['secrets'], resourceNames: ['rendergate-stream'], verbs: ['get', 'list', 'watch', 'update'] },
      { resources: ['configmaps'], resourceNames: ['rendergate-config'], verbs: ['get', 'list', 'watch'] },
      { resources: ['configmaps'], resourceNames: ['rendergate-applied'], verbs: ['get', 'update'] },
      { resources: ['configmaps'], resourceNames: ['rendergate-gateways'], verbs: ['get', 'list', 'watch'] },
      { resources: ['secrets'], resourceNames: ['rendergate-stream'], verbs: ['get', 'list', 'watch'] },
    ]);
  });

  it('let the container beside HAProxy read the Secrets that are published, and none of the server', () => {
    expect(rulesOf('Role', 'rendergate-haproxy')).toEqual([
      { apiGroups: [''], resources: ['secrets'], verbs: ['get', 'list', 'watch'] },
    ]);
    const subject = { kind: 'ServiceAccount', name: 'rendergate-haproxy' };
    const bindings = installed().filter(({ subjects }) => JSON.stringify(subjects ?? []).includes(subject.name));
    expect(bindings.map(({ kind, metadata }) => [kind, metadata.namespace])).toEqual([
      ['RoleBinding', 'gate-published'],
    ]);
  });

  it('let the server publish where only that is, beside what it watches there', () => {
    const publish = { apiGroups: [''], resources: ['secrets'], verbs: ['get', 'list', 'create', 'update', 'delete'] };
    expect(inNamespace('Role', 'gate-published')?.rules).toEqual([publish]);
    const pods = { apiGroups: [''], resources: ['pods'], verbs: ['get', 'list', 'watch'] };
    const config = watching({ resource: 'pods', namespaces: ['gate-published'] });
    expect(inNamespace('Role', 'gate-published', config)?.rules).toEqual([publish, pods]);
  });

  it('bind each role to the account of its name in the own namespace', () => {
    const bindings = installed().filter(({ kind }) => kind.endsWith('Binding'));
    expect(bindings).toHaveLength(4);
    for (const binding of bindings) {
      const { name } = binding.metadata;
      expect(binding).toMatchObject({
        roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: binding.kind.replace('Binding', ''), name },
        subjects: [{ kind: 'ServiceAccount', name, namespace: 'gate' }],
      });
    }
  });

  describe('to rendered resources', () => {
    const kinds = [
      { apiVersion: 'v1', kind: 'ConfigMap', resource: 'configmaps' },
      { apiVersion: 'example.com/v1', kind: 'Route', resource: 'routes' },
      { apiVersion: 'example.com/v2', kind: 'Gate', resource: 'gates' },
    ];
    const config = { ...shipped, apply: { ...shipped.apply, kinds, namespaces: ['gate', 'edge'] } };
    const verbs = ['get', 'create', 'patch', 'delete'];
    const applied = [
      { apiGroups: [''], resources: ['configmaps'], verbs },
      { apiGroups: ['example.com'], resources: ['gates', 'routes'], verbs },
    ];

    it('are there for the configured kinds only, in the own namespace and in those that are named', () => {
      expect(inNamespace('Role', 'gate', config)?.rules.slice(-9, -5)).toEqual([
        { apiGroups: [''], resources: ['configmaps'], verbs: ['create'] },
        { apiGroups: [''], resources: ['configmaps'], resourceNames: ['rendergate-applied'], verbs: ['get', 'update'] },
        ...applied,
      ]);
      expect(inNamespace('Role', 'edge', config)).toMatchObject({ rules: applied });
      expect(inNamespace('RoleBinding', 'edge', config)).toMatchObject({
        roleRef: { kind: 'Role', name: 'rendergate' },
        subjects: [{ kind: 'ServiceAccount', name: 'rendergate', namespace: 'gate' }],
      });
      expect(installed(config).filter(({ kind }) => kind === 'Role')).toHaveLength(5);
      expect(only('ClusterRole', 'rendergate', config)).toEqual(only('ClusterRole', 'rendergate'));
    });
  });
});
