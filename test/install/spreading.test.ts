import { describe, expect, it } from '@jest/globals';
import { podSettings } from '../../src/install/pod.js';
import { options } from './installed.js';

const NODE = 'kubernetes.io/hostname';
const ZONE = 'topology.kubernetes.io/zone';

describe.each(['server', 'haproxy'] as const)('the placement of the %s Pods', (component) => {
  const settings = (given: object): object =>
    podSettings(component, { ...options.values, [component]: { ...options.values[component], ...given } });
  const siblings = {
    labelSelector: {
      matchLabels: { 'app.kubernetes.io/name': 'rendergate', 'app.kubernetes.io/component': component },
    },
    matchLabelKeys: ['pod-template-hash'],
  };
  const spreadOver = (topologyKey: string): object[] => [
    { topologyKey, maxSkew: 1, whenUnsatisfiable: 'ScheduleAnyway', ...siblings },
  ];
  const apartIn = (topologyKey: string): object => ({
    podAntiAffinity: {
      preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, podAffinityTerm: { topologyKey, ...siblings } }],
    },
  });

  it('spreads over nodes by a constraint that needs no zone label, and requires nothing', () => {
    expect(settings({})).toEqual({ affinity: apartIn(ZONE), topologySpreadConstraints: spreadOver(NODE) });
  });

  it('still prefers different zones beside a given affinity', () => {
    const affinity = { nodeAffinity: {} };
    expect(settings({ affinity })).toEqual({ affinity, topologySpreadConstraints: spreadOver(ZONE) });
  });

  it('still prefers different nodes beside given constraints', () => {
    const topologySpreadConstraints = spreadOver('rack');
    expect(settings({ topologySpreadConstraints })).toEqual({ affinity: apartIn(NODE), topologySpreadConstraints });
  });
});
