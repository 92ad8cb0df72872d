import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { SHIPPED_CONFIG } from '../support/project.js';
import {
  gateway,
  GATEWAY_GROUP,
  gatewayClass,
  HTTP_LISTENER,
  httpRoute,
  openCluster,
  prefixRule,
} from './gateway-support.js';
import { service } from './objects.js';

// A second kind with the fields of an HTTPRoute.
const kinds = readFileSync(join(SHIPPED_CONFIG, 'routes/kinds.ts'), 'utf8').replace(
  '  httproutes:',
  "  twinroutes: { kind: 'TwinRoute', backendPrefix: 'twin' },\n  httproutes:",
);
const sources = ['httproutes', 'twinroutes'];
const spec = {
  extends: 'shipped-0.2',
  watchedResources: { twinroutes: { apiVersion: `${GATEWAY_GROUP}/v1`, kind: 'TwinRoute', resource: 'twinroutes' } },
  modules: { 'routes/kinds': { code: kinds, language: 'typescript' } },
  components: Object.fromEntries(
    ['httproute', 'httproute-index', 'httproute-patterns', 'httproute-backends'].map((name) => [name, { sources }]),
  ),
};

it('routes of two kinds with one name have their own plans, backends and attachments', async () => {
  const edge = gateway('shop', 'edge', [HTTP_LISTENER]);
  const route = (path) => httpRoute('shop', 'web', { rules: [prefixRule(path, 'web'), prefixRule('/both', 'web')] });
  const objects = [gatewayClass, edge, ...service('shop', 'web', 8001), route('/a')];
  const cluster = await openCluster(
    [...objects, { ...route('/b'), kind: 'TwinRoute' }],
    {},
    undefined,
    undefined,
    spec,
  );
  try {
    const files = await cluster.files();
    expect(files.get('haproxy.cfg').match(/(?<=^backend )\w+:\S*/gm)).toEqual([
      'route:shop_web_web_80',
      'twin:shop_web_web_80',
    ]);
    const entries = files.get('httproutes.map').matchAll(/^@\S+ \d+\|(\S+?)\|(\w+):/gm);
    expect([...entries].map(([, path, prefix]) => `${path} ${prefix}`).sort()).toEqual([
      '/a/ route',
      '/b/ twin',
      '/both/ route',
    ]);
    expect(cluster.status(edge).deployed.listeners).toMatchObject([{ attachedRoutes: 2 }]);
  } finally {
    await cluster.close();
  }
});
