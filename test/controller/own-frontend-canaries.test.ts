import { describe, expect, it } from '@jest/globals';
import { ingress, ingressClass, rule, service } from '../support/objects.js';
import { openCluster, shippedWith } from './cluster.js';

const to = (name: string, annotations = {}): object =>
  ingress('shop', name, { rules: [rule('web.test', ['Prefix', '/', name])] }, annotations);
const OBJECTS = [ingressClass, ...service('shop', 'main', 8000), ...service('shop', 'next', 8001), to('main')];
const CANARY = to('next', { canary: 'true', 'canary-weight': '10' });

function withOwnFrontend(rules: string): object {
  const template = `frontend web\n${rules}  use_backend %[var(txn.backend)]\n<%~ group('backends') %>\n`;
  return { extends: 'shipped-current', outputs: { 'haproxy.cfg': { template } } };
}

describe('an own haproxy.cfg without the rules for canaries', () => {
  const spec = withOwnFrontend('');

  it('denies a canary, and names the fix', async () => {
    const cluster = await openCluster(OBJECTS, {}, undefined, undefined, spec);

    expect(await cluster.review(CANARY)).toMatchObject({
      allowed: false,
      message: expect.stringMatching(/canary.*would get no requests.*canaryBackends.*snippet\('frontend-canary'\)/s),
    });
  });

  it('quarantines a canary that is already stored, and keeps the main route', async () => {
    const cluster = await openCluster([...OBJECTS, CANARY], {}, undefined, undefined, spec);

    expect(cluster.world.runtime.coordinator.quarantined).toMatchObject([
      { name: 'next', reason: expect.stringContaining('canaryBackends is off') },
    ]);
    expect((await cluster.files()).get('paths.map')).toBe('web.test/ shop_main_main_80\n');
  });

  it('is refused if it turns canaries on', () => {
    expect(() => shippedWith({ canaryBackends: true }, spec)).toThrow(
      /haproxy\.cfg.*has no rules for canaries.*snippet\('frontend-canary'\)/,
    );
  });
});

it('an own haproxy.cfg that calls frontend-canary serves canaries', async () => {
  const spec = withOwnFrontend("<%~ snippet('frontend-canary') %>\n");
  const cluster = await openCluster([...OBJECTS, CANARY], { canaryBackends: true }, undefined, undefined, spec);

  const config = (await cluster.files()).get('haproxy.cfg');
  expect(config).toContain('set-var(txn.backend) var(req.canary)');
  expect(config).toMatch(/^backend shop_main_main_80_canary-\w+$[^]*127\.0\.0\.1:8001/m);
});
