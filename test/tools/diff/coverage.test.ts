import { expect, it } from '@jest/globals';

import { compareUnevaluated } from '../../../src/tools/diff/coverage.js';

const release = (values) => [{ subject: 'HelmRelease shop/web', reason: 'no chart', content: { values } }];

it('notes an input that is the same in both trees', () => {
  expect(compareUnevaluated(release({ a: [1], b: {} }), release({ b: {}, a: [1] }))).toEqual({
    unseen: [],
    otherChanges: [],
    notes: [expect.stringContaining('the same in both trees: HelmRelease shop/web')],
  });
});

it('names the paths that change, and no value', () => {
  const values = (name) => ({ image: { tag: name }, route: { parentRefs: [{ name }] } });
  const coverage = compareUnevaluated(release(values('private')), release(values('public')));
  expect(coverage.unseen).toMatchObject([{ paths: ['values.route.parentRefs[0].name', 'values.image.tag'] }]);
  expect(JSON.stringify(coverage)).not.toMatch(/private|public/);
});

it.each([
  [{ containers: { app: { image: { tag: '2' }, env: { HOST: 'a' } } } }, 0],
  [{ replicaCount: 2, resources: { limits: { cpu: 1 } }, livenessProbe: { port: 80 } }, 0],
  [{ args: ['-v'], configMaps: { app: { data: { 'app.ini': 'a' } } } }, 0],
  [{ dashboards: { ingress: { enabled: true } } }, 1],
  [{ ingress: { env: 'prod' } }, 1],
  [{ resources: [{ kind: 'Ingress' }] }, 1],
  [{ environment: 'prod' }, 1],
  [{ ingress: {} }, 1],
])('adding the values %j gives %i unseen', (values, count) => {
  const { unseen, otherChanges } = compareUnevaluated(release({}), release(values));
  expect([unseen.length, otherChanges.length]).toEqual([count, 1 - count]);
});

it('does not take the arguments of a proxy for harmless', () => {
  const proxy = (args) => [{ subject: 'HelmRelease edge/traefik', reason: 'no chart', content: { values: { args } } }];
  expect(compareUnevaluated(proxy(['a']), proxy(['b'])).unseen).toHaveLength(1);
});

it('counts an input that only one tree has as unseen', () => {
  expect(compareUnevaluated(release({ image: 'a', ingress: { enabled: true } }), []).unseen).toMatchObject([
    { operation: 'DELETE', paths: ['values.ingress.enabled'] },
  ]);
});
