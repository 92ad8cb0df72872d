// What the policies of common platforms ask of the chart's Pods, hooks included.
import { execFileSync } from 'node:child_process';
import { beforeAll, describe, expect, it } from '@jest/globals';
import { loadAll } from 'js-yaml';
import { CHART } from '../../src/install/chart-files.js';
import { findAssets } from '../e2e/setup/assets.js';

const helm = process.env['HELM'] ?? findAssets()?.helm;

(helm === undefined ? describe.skip : describe)('the chart', () => {
  let objects;
  let workloads;
  let hooks;

  beforeAll(() => {
    const args = [
      'template',
      CHART,
      '--kube-version=1.30.0',
      '--set',
      'preSyncCheck=true,networkPolicy.haproxy.enabled=true',
    ];
    objects = loadAll(
      execFileSync(helm, [...args, '--set', 'server.podLabels.team=edge'], { encoding: 'utf8', maxBuffer: 2 ** 26 }),
    ).filter(Boolean);
    workloads = Object.fromEntries(
      objects.filter(({ kind }) => kind === 'Deployment').map(({ metadata, spec }) => [metadata.name, spec]),
    );
    hooks = objects.filter(({ kind }) => kind === 'Job').map(({ spec }) => spec.template);
    expect(hooks).not.toEqual([]);
  });

  const containersOf = ({ spec }) => [...(spec.initContainers ?? []), ...spec.containers];
  const probesOf = (container) => Object.keys(container).filter((field) => field.endsWith('Probe'));

  it('gives each container a probe', () => {
    const pods = [...Object.values(workloads).map(({ template }) => template), ...hooks];
    expect(pods.flatMap(containersOf).filter((container) => probesOf(container).length === 0)).toEqual([]);
  });

  it('gives the follower no probe that can take a serving proxy out of its Service', () => {
    const follower = containersOf(workloads['rendergate-haproxy'].template).find(({ name }) => name === 'follow');
    expect(probesOf(follower)).toEqual(['startupProbe']);
  });

  it("keeps servers and hooks out of a mesh, also with the operator's own labels", () => {
    for (const { metadata } of [workloads['rendergate'].template, ...hooks]) {
      expect(metadata).toMatchObject({
        labels: { team: 'edge', 'sidecar.istio.io/inject': 'false', 'istio.io/dataplane-mode': 'none' },
        annotations: { 'linkerd.io/inject': 'disabled' },
      });
    }
  });

  it("lets servers, proxies and hooks reach OpenShift's DNS", () => {
    const rule = {
      to: [{ namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'openshift-dns' } } }],
      ports: ['UDP', 'TCP'].map((protocol) => ({ port: 5353, protocol })),
    };
    const egress = objects.filter(({ kind }) => kind === 'NetworkPolicy').map(({ spec }) => spec.egress);
    expect(egress).toEqual(Array(3).fill(expect.arrayContaining([rule])));
  });

  it.each([
    ['cpu', /^\d+m$/],
    ['memory', /^\d+Mi$/],
  ])('requests at most 800 units of %s in all', (resource, form) => {
    const requests = Object.values(workloads).flatMap(({ replicas, template }) =>
      containersOf(template).flatMap(({ resources }) => Array(replicas).fill(resources.requests[resource])),
    );
    expect(requests).toEqual(Array(8).fill(expect.stringMatching(form)));
    expect(requests.reduce((sum, quantity) => sum + Number.parseInt(quantity), 0)).toBeLessThanOrEqual(800);
  });
});
