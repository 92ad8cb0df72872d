import { beforeAll, describe, expect, it } from '@jest/globals';

import { viewOfEngine } from '../../src/tools/live/view.js';
import type { Engine } from '../../src/tools/offline/engine.js';
import { routeFindings } from '../../src/tools/status/route-findings.js';
import { ingress, ingressClass, rule, service } from '../support/objects.js';
import { type GatewayCluster, openCluster, whileStored } from './cluster.js';
import { gateway, gatewayClass, httpRoute, prefixRule } from './gateway-objects.js';

type Annotations = Readonly<Record<string, string>>;

const RANGE = '192.0.2.0/24';
const own = (name: string, value = RANGE): Annotations => ({ [`rendergate.dev/${name}`]: value });
const annotatedIngress = (annotations: Annotations): object =>
  ingress('shop', 'web', { rules: [rule('shop.test', ['Prefix', '/', 'web'])] }, annotations);
const annotatedRoute = (annotations: Annotations): object =>
  httpRoute('shop', 'web', { rules: [prefixRule('/', 'web')] }, { annotations });

let cluster: GatewayCluster;
beforeAll(async () => {
  cluster = await openCluster([ingressClass, gatewayClass, gateway('shop', 'edge'), ...service('shop', 'web', 8001)]);
});

async function statusProblems() {
  const view = await viewOfEngine({ host: cluster.world.runtime.host } as Engine);
  return (await routeFindings(view)).problems;
}

describe.each([
  ['Ingress', annotatedIngress],
  ['HTTPRoute', annotatedRoute],
])('a misnamed access annotation on an %s', (kind, annotated) => {
  it.each([
    ['whitelist-source-range', /rename it to rendergate.dev\/allow-source-range, or use nginx.*compatibility/],
    ['denylist-source-range', 'rename it to rendergate.dev/deny-source-range'],
    ['allow-source-ranges', 'rename it to rendergate.dev/allow-source-range'],
    ['allowSourceRange', 'rename it to rendergate.dev/allow-source-range'],
    ['ALLOW_SOURCE_RANGE', 'rename it to rendergate.dev/allow-source-range'],
    ['ip-whitelist', 'rename it to rendergate.dev/allow-source-range'],
    ['auth-uri', 'rename it to rendergate.dev/auth-url'],
    ['atuh-secret', 'rename it to rendergate.dev/auth-secret'],
    ['jwt-scope', 'rename it to rendergate.dev/jwt-scopes'],
    ['client-ca', 'rendergate.dev/auth-tls-secret'],
    ['deny-path', 'rendergate.dev/deny-paths'],
    ['server-snippet', /use nginx.ingress.kubernetes.io\/server-snippet .*compatibility: ingress-nginx/],
    ['enable-modsecurity', 'restrict access elsewhere'],
  ])('is denied: %s', async (name, fix) => {
    const { allowed, message } = await cluster.review(annotated(own(name)));
    expect(allowed).toBe(false);
    expect(message).toContain(`metadata.annotations["rendergate.dev/${name}"]`);
    expect(message).toMatch(fix);
  });

  it.each([
    own('timeout-servers'),
    own('author'),
    own('cors-allow-origins'),
    own('allow-source-ranges', ''),
    { ...own('allow-source-ranges'), ...own('allow-source-range') },
  ])('is not seen in %j, which is denied as unknown', async (annotations) => {
    const { allowed, message } = await cluster.review(annotated(annotations));
    expect([allowed, message]).toEqual([false, expect.stringContaining('this annotation does not exist')]);
    await whileStored(cluster, [annotated(annotations)], async () => expect(await statusProblems()).toEqual([]));
  });

  it('closes the object when it is stored, blocks no other edit, and is a problem in status', async () => {
    await whileStored(cluster, [annotated({})], async () => {
      expect(await statusProblems()).toEqual([]);
      const misnamed = own('allow-source-ranges');
      await cluster.store(annotated(misnamed));
      expect(await statusProblems()).toMatchObject([
        { type: 'failing', subject: `${kind} shop/web`, cause: expect.stringContaining('403') },
      ]);
      expect((await cluster.review(annotated({ ...misnamed, ...own('timeout-server', '5s') }))).allowed).toBe(true);
      expect((await cluster.review(annotated(own('allow-source-ranges', '10.0.0.0/8')))).allowed).toBe(false);
    });
  });
});

it("keeps a stored route closed that has another controller's name for an access rule", async () => {
  await whileStored(cluster, [annotatedRoute(own('whitelist-source-range'))], async () => {
    expect(await statusProblems()).toMatchObject([{ type: 'failing', cause: expect.stringContaining('403') }]);
  });
});

it('names the compatible class for an annotation that only such a class supports', async () => {
  const snippet = { 'nginx.ingress.kubernetes.io/server-snippet': 'deny all;' };
  expect((await cluster.review(annotatedIngress(snippet))).message).toContain('compatibility: ingress-nginx');
});
