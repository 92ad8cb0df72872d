import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { loadAll } from 'js-yaml';
import { CHART } from '../../src/install/chart-files.js';
import { rendergate } from '../cli/run-cli.js';
import { installed, watching } from '../install/installed.js';
import { PROJECT_ROOT } from '../support/project.js';
import { eventually } from '../support/until.js';
import { requireAssets, requireTool } from './setup/assets.js';
import { type ControlPlane, startControlPlane } from './setup/control-plane.js';
import { ingress } from './shop.js';

/** kubectl says "configured" of each PodDisruptionBudget, whose selector it always replaces; the object stays what it is. */
const UNCHANGED = /^poddisruptionbudget.* configured$| unchanged$/;
const VERSIONS = 'jsonpath={range .items[*]}{.kind} {.metadata.name} {.metadata.resourceVersion}{"\\n"}{end}';

/** No Pods run here: what is proved is what the API server makes of the objects. */
describe('the printed installation, on a real kube-apiserver', () => {
  let plane: ControlPlane;
  let install: string;
  let objects: readonly { readonly kind: string; readonly metadata: { readonly name: string } }[];

  const print = async (...args: string[]): Promise<string> => (await rendergate(['manifests', ...args])).stdout;
  const lines = (text: string): string[] => text.split('\n').filter((line) => line !== '');

  beforeAll(async () => {
    // Webhook calls go to endpoints, of which there are none, and never to a cluster IP outside this machine.
    plane = await startControlPlane(requireAssets(), ['--enable-aggregator-routing=true']);
    install = await print();
    objects = loadAll(install) as typeof objects;
    expect(objects.length).toBeGreaterThan(15);
    plane.mustKubectl(['create', 'namespace', 'shop']);
  });

  afterAll(() => plane.stop());

  it('passes a server-side dry run without a warning', async () => {
    // A namespace that exists by dry run alone has no place for the others.
    for (const name of ['dry', 'dry-published']) plane.mustKubectl(['create', 'namespace', name]);
    const dry = await print('--namespace', 'dry');
    const { code, text } = plane.kubectl(['apply', '--server-side', '--dry-run=server', '-f', '-'], dry);
    expect([code, text]).toEqual([0, expect.not.stringMatching(/warning/i)]);
    expect(lines(text)).toHaveLength(objects.length);
    for (const line of lines(text)) expect(line).toMatch(/serverside-applied \(server dry run\)$/);
  });

  it('applies without a warning, and the second time finds nothing to change', () => {
    const first = lines(plane.mustKubectl(['apply', '-f', '-'], install));
    expect(first).toHaveLength(objects.length);
    for (const line of first) expect(line).toMatch(/ created$/);
    const versions = (): string => plane.mustKubectl(['get', '-f', '-', '-o', VERSIONS], install);
    const before = versions();
    expect(lines(before)).toHaveLength(objects.length);
    const second = lines(plane.mustKubectl(['apply', '-f', '-'], install));
    for (const line of second) expect(line).toMatch(UNCHANGED);
    expect(versions()).toBe(before);
  });

  it('brings the files of the configuration through YAML as they were', () => {
    const get = ['get', 'configmap', 'rendergate-config', '-n', 'rendergate', '-o', 'json'];
    const { data } = JSON.parse(plane.mustKubectl(get)) as { data: object };
    expect(data).toEqual(
      (objects.find(({ metadata }) => metadata.name === 'rendergate-config') as unknown as { data: object }).data,
    );
  });

  describe.each([
    ['rendergate', 'yes', ['list', 'ingresses', '-A']],
    ['rendergate', 'yes', ['watch', 'endpointslices.discovery.k8s.io', '-A']],
    ['rendergate', 'yes', ['create', 'events.events.k8s.io', '-n', 'shop']],
    ['rendergate', 'yes', ['patch', 'ingresses', '--subresource=status', '-n', 'shop']],
    ['rendergate', 'yes', ['create', 'leases.coordination.k8s.io', '-n', 'rendergate']],
    ['rendergate', 'yes', ['patch', 'leases.coordination.k8s.io/rendergate', '-n', 'rendergate']],
    ['rendergate', 'yes', ['delete', 'secrets/rendergate-published-0-1', '-n', 'rendergate-published']],
    ['rendergate', 'no', ['create', 'configmaps', '-n', 'rendergate-published']],
    ['rendergate', 'yes', ['patch', 'validatingwebhookconfigurations.admissionregistration.k8s.io/rendergate', '-A']],
    ['rendergate', 'yes', ['patch', 'secrets/rendergate-tls', '-n', 'rendergate']],
    ['rendergate', 'no', ['patch', 'secrets/rendergate-credentials', '-n', 'rendergate']],
    ['rendergate', 'yes', ['get', 'secrets', '-n', 'shop']],
    ['rendergate', 'no', ['update', 'secrets', '-n', 'shop']],
    ['rendergate', 'no', ['delete', 'ingresses', '-n', 'shop']],
    ['rendergate', 'no', ['patch', 'ingresses', '-n', 'shop']],
    ['rendergate', 'no', ['patch', 'services', '--subresource=status', '-n', 'shop']],
    ['rendergate', 'no', ['list', 'events.events.k8s.io', '-n', 'shop']],
    ['rendergate', 'no', ['patch', 'leases.coordination.k8s.io/other', '-n', 'rendergate']],
    ['rendergate', 'no', ['create', 'leases.coordination.k8s.io', '-n', 'shop']],
    ['rendergate', 'no', ['create', 'validatingwebhookconfigurations.admissionregistration.k8s.io', '-A']],
    ['rendergate', 'no', ['patch', 'validatingwebhookconfigurations.admissionregistration.k8s.io/other', '-A']],
    ['rendergate', 'no', ['list', 'pods', '-n', 'rendergate']],
    ['rendergate', 'no', ['update', 'configmaps/rendergate-config', '-n', 'rendergate']],
    ['rendergate', 'no', ['create', 'services', '-n', 'shop']],
    ['rendergate-haproxy', 'yes', ['watch', 'secrets', '-n', 'rendergate-published']],
    ['rendergate-haproxy', 'no', ['update', 'secrets', '-n', 'rendergate-published']],
    ['rendergate-haproxy', 'no', ['get', 'secrets/rendergate-tls', '-n', 'rendergate']],
    ['rendergate-haproxy', 'no', ['list', 'secrets', '-n', 'rendergate']],
    ['rendergate-haproxy', 'no', ['get', 'secrets', '-n', 'shop']],
    ['rendergate-haproxy', 'no', ['list', 'ingresses', '-A']],
  ])('the account %s: %s, it can', (account, answer, action) => {
    it(action.join(' '), () => {
      const as = `--as=system:serviceaccount:rendergate:${account}`;
      expect(lines(plane.kubectl(['auth', 'can-i', ...action, as]).text).at(-1)).toBe(answer);
    });
  });

  it('reads no Secrets of others where the configuration watches none', async () => {
    const [role] = installed(watching({ resource: 'services' })).filter(({ kind }) => kind === 'ClusterRole');
    plane.mustKubectl(['apply', '-f', '-'], JSON.stringify(role));
    const can = (secret: string, namespace: string): string =>
      plane.kubectl([
        ...['auth', 'can-i', 'get', `secrets/${secret}`, '-n', namespace],
        '--as=system:serviceaccount:rendergate:rendergate',
      ]).text;
    await eventually(() => expect(can('rendergate-tls', 'shop')).toBe('no\n'));
    expect(can('rendergate-credentials', 'rendergate')).toBe('no\n');
    expect(can('rendergate-tls', 'rendergate')).toBe('yes\n');
    plane.mustKubectl(['apply', '-f', '-'], install);
  });

  it('blocks nothing while no replica has started', () => {
    for (const object of [ingress('early'), secret('shop', 'kubernetes.io/tls')])
      expect(plane.mustKubectl(['apply', '-f', '-'], JSON.stringify(object))).toContain('created');
  });

  it('leaves the first install and an existing namespace alone when a second install comes and goes', async () => {
    plane.mustKubectl(['create', 'namespace', 'team']);
    plane.mustKubectl(['label', 'namespace', 'team', 'pod-security.kubernetes.io/enforce=baseline']);
    const state = (): string[] => [
      plane.mustKubectl(['get', '-f', '-', '-o', VERSIONS], install),
      plane.mustKubectl(['get', 'namespace', 'team', '-o', 'json']),
    ];
    const before = state();
    const flags = [
      '-n',
      'team',
      '--existing-namespace',
      '--values',
      join(PROJECT_ROOT, 'test/install/values/production.yaml'),
    ];
    plane.mustKubectl(['apply', '-f', '-'], await print(...flags));
    expect(plane.mustKubectl(['get', 'ingressclass', '-o', 'jsonpath={.items[*].spec.controller}'])).toBe(
      'rendergate.dev/rendergate-team rendergate.dev/haproxy',
    );
    for (const name of ['rendergate-tls', 'unrelated'])
      plane.mustKubectl(['create', 'secret', 'generic', name, '-n', 'team']);
    plane.mustKubectl(
      ['delete', '--wait=false', '--ignore-not-found', '-f', '-'],
      await print(...flags, '--uninstall'),
    );
    expect(plane.mustKubectl(['get', 'all,secrets,cm,sa,roles', '-n', 'team', '-o', 'name'])).toBe(
      'secret/unrelated\n',
    );
    expect(state()).toEqual(before);
  });

  it('is lifted by the one line that it prints', () => {
    const [command = ''] = /(?<=^# {5}kubectl )delete .*$/m.exec(install) ?? [];
    plane.mustKubectl(command.split(' '));
    expect(plane.kubectl(['apply', '-f', '-'], JSON.stringify(ingress('web'))).text).toContain('web created');
    // It does not come back by itself.
    const own = {
      apiVersion: 'admissionregistration.k8s.io/v1',
      kind: 'ValidatingWebhookConfiguration',
      metadata: { name: 'rendergate' },
    };
    const as = '--as=system:serviceaccount:rendergate:rendergate';
    expect(plane.kubectl(['apply', '--server-side', as, '-f', '-'], JSON.stringify(own)).text).toMatch(/forbidden/i);
    plane.mustKubectl(['apply', '-f', '-'], install);
  });

  it('is removed by what --uninstall prints, and the cluster goes on', async () => {
    plane.mustKubectl(['create', 'secret', 'generic', 'database', '-n', 'rendergate']);
    // Nothing runs here that would empty the published namespace, so nobody can wait for its end.
    const command = ['delete', '--wait=false', '--ignore-not-found', '-f', '-'];
    const removed = lines(plane.mustKubectl(command, await print('--uninstall')));
    expect(removed).toHaveLength(objects.length - 3);
    expect(removed.at(0)).toContain('validatingwebhookconfiguration');
    for (const { kind, metadata } of objects.filter(
      (object) => !['Namespace', 'CustomResourceDefinition'].includes(object.kind),
    )) {
      const found = (): string => plane.kubectl(['get', kind, metadata.name, '-n', 'rendergate']).text;
      expect([kind, found()]).toEqual([kind, expect.stringContaining('NotFound')]);
    }
    const phaseOf = (name) => plane.mustKubectl(['get', 'namespace', name, '-o', 'jsonpath={.status.phase}']);
    expect(['rendergate', 'rendergate-published'].map(phaseOf)).toEqual(['Active', 'Terminating']);
    expect(plane.mustKubectl(['get', 'secrets', '-n', 'rendergate', '-o', 'name'])).toBe('secret/database\n');
    expect(plane.kubectl(['delete', 'ingress', 'web', '-n', 'shop']).code).toBe(0);
  });

  it('with Helm, makes only the first class the default and uninstalls without Pods', () => {
    const helm = (...args: string[]): string =>
      execFileSync(process.env['HELM'] ?? requireTool('helm'), [...args, '--kubeconfig', plane.kubeconfig], {
        encoding: 'utf8',
      });
    const apply = (namespace: string): string =>
      helm(
        'upgrade',
        '--install',
        'gate',
        CHART,
        '-n',
        namespace,
        '--create-namespace',
        '--set=upgradeCheck=false,waitForProxies=false',
      );
    expect(apply('one')).toMatch(/WARNING: no image is set[^]*or without a class are served/);
    expect(apply('two')).toContain('Only Ingresses with "ingressClassName: rendergate-two"');
    apply('one');
    const isDefault = (name: string): boolean =>
      plane.mustKubectl(['get', 'ingressclass', name, '-o', 'yaml']).includes('is-default-class');
    expect(['rendergate-one', 'rendergate-two'].map(isDefault)).toEqual([true, false]);
    for (const name of ['rendergate-tls', 'unrelated'])
      plane.mustKubectl(['create', 'secret', 'generic', name, '-n', 'one']);
    helm('uninstall', 'gate', '-n', 'one');
    const left = plane.mustKubectl(['get', 'all,secrets,cm,leases,ingressclasses', '-n', 'one', '-o', 'name']);
    expect(lines(left)).toEqual(['secret/unrelated', 'ingressclass.networking.k8s.io/rendergate-two']);
  });
});

function secret(namespace: string, type: string): object {
  const [crt, key] = ['tls.crt', 'tls.key'].map((name) => Buffer.from(name).toString('base64'));
  return {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name: 'pair', namespace },
    type,
    data: { 'tls.crt': crt, 'tls.key': key },
  };
}
