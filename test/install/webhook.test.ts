import { describe, expect, it } from '@jest/globals';
import { reviewScope } from '../../src/app/review-scope.js';
import type { Webhook } from '../../src/cluster/webhook/webhook-configuration.js';
import { webhookMatches } from '../../src/install/webhook-rules.js';
import { webhook } from '../../src/install/webhook.js';
import { options, shipped, watching } from './installed.js';

describe('the installed registration', () => {
  const entries = webhook(shipped, options)[0]?.['webhooks'] as (Webhook & {
    failurePolicy: string;
    namespaceSelector: { matchExpressions: { operator: string; values: string[] }[] };
  })[];

  it('opts out of the edits of AKS, and leaves out kube-system by itself', () => {
    expect(webhook(shipped, options)[0].metadata.annotations).toEqual({ 'admissions.enforcer/disabled': 'true' });
    for (const { namespaceSelector } of entries) {
      const [{ operator, values }] = namespaceSelector.matchExpressions;
      expect(values.includes('kube-system')).toBe(operator === 'NotIn');
    }
  });

  it('has rules only for its own namespace', () => {
    const summary = entries.map(({ name, failurePolicy, rules, namespaceSelector }) => [
      name,
      failurePolicy,
      rules?.flatMap(({ resources }) => resources),
      namespaceSelector.matchExpressions.map(({ operator, values }) => `${operator} ${values.join()}`).join(),
    ]);
    expect(summary).toEqual([
      ['validate.rendergate.dev', 'Fail', undefined, 'NotIn gate,gate-published,kube-system'],
      ['renderconfigs.rendergate.dev', 'Ignore', ['renderconfigs', 'configmaps'], 'In gate'],
      ['dependencies.rendergate.dev', 'Ignore', undefined, 'NotIn gate,gate-published,kube-system'],
      ['best-effort.rendergate.dev', 'Ignore', undefined, 'NotIn gate-published,kube-system'],
      ['probe.rendergate.dev', 'Fail', ['leases'], 'In gate'],
    ]);
  });

  it('declares that only a dry run has no side effects', () => {
    for (const entry of entries) expect(entry).toMatchObject({ sideEffects: 'NoneOnDryRun' });
  });

  it('calls the Service and has no caBundle', () => {
    for (const { clientConfig } of entries)
      expect(clientConfig).toEqual({
        service: { namespace: 'gate', name: 'rendergate', path: '/validate', port: 443 },
      });
  });
});

describe('the rules that the leader writes', () => {
  it('name only reviewed resources', () => {
    const matches = [...webhookMatches(reviewScope(shipped).resources, 'gate').values()];
    const routes = ['grpcroutes', 'httproutes', 'tcproutes', 'tlsroutes'];
    const gatewayApi = [
      'backendtlspolicies',
      'gatewayclasses',
      'gateways',
      'listenersets',
      'referencegrants',
      ...routes,
    ];
    const policies = 'auth authorization clienttraffic envoyextension oidc security snippets traffic waf'
      .split(' ')
      .map((name) => `${name}policies`);
    const owned = [...gatewayApi, ...policies, 'ingressclasses', 'ingresses'].sort();
    expect(matches.map(({ rules }) => rules?.flatMap(({ resources }) => resources))).toEqual([
      owned,
      ['secrets', 'services'],
      [...owned, 'secrets', 'services'].sort(),
    ]);
  });

  it('leave the scope of an unknown kind open', () => {
    const { watchedResources } = watching({ apiVersion: 'example.com/v1beta1' });
    const operations = ['CREATE', 'UPDATE'];
    expect(webhookMatches(watchedResources, 'rendergate').get('validate.rendergate.dev')?.rules).toEqual([
      { apiGroups: ['example.com'], apiVersions: ['v1beta1'], operations, resources: ['things'], scope: '*' },
    ]);
  });
});
