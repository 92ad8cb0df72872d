// A site with only prefixes gets the shortest route lookup. That must skip nothing but lookups.
import { expect, it } from '@jest/globals';
import { ingress, ingressClass, rule, service } from '../support/objects.js';
import { withCheckedCluster } from './checked-cluster.js';
import { deleted, openGatewaySite } from './gateway-support.js';
import { startOrigin } from './origin.js';
import { type Ask, send } from './site.js';

type Path = [type: string, path: string, service: string];

const ROOT: Path = ['Prefix', '/', 'web'];
const onHost = (name: string, host: string, path: Path, annotations: object = {}): object =>
  ingress('shop', name, { rules: [rule(host, path)] }, annotations);

const snippets = {
  'extra-frontend': {
    template: `http-request deny deny_status 410 if { req.hdr(x-refuse) -m str frontend }
http-request set-var(txn.backend) str(shop_closed_web_80) if { req.hdr(x-choose) -m found }`,
  },
  'extra-backend': { template: 'http-request deny deny_status 429 if { req.hdr(x-refuse) -m str backend }' },
  // These lines follow the lookup.
  'connection-share': {
    template:
      '<% if (args.isHttp) { %>\nhttp-request deny deny_status 503 if { req.hdr(x-refuse) -m str share }\n<% } %>\n',
  },
};

const web = await startOrigin('web');
const next = await startOrigin('next');
const site = await openGatewaySite(
  [
    ...[ingressClass, ...service('shop', 'web', web.port), ...service('shop', 'next', next.port)],
    onHost('open', 'open.test', ROOT),
    onHost('canary', 'open.test', ['Prefix', '/', 'next'], { canary: 'true', 'canary-by-header': 'X-Next' }),
    onHost('closed', 'closed.test', ROOT, { 'allow-source-range': '127.0.0.3/32' }),
  ],
  {},
  { extends: 'shipped-current', snippets },
);
const ask = (request: Ask): ReturnType<typeof send> => send(request, site.ingressPort);

it('no site of this test has a marker', () => {
  expect(site.files.get('paths.map')).not.toMatch(/^!/m);
});

it.each([
  ['nothing', 200],
  ['frontend', 410],
  ['share', 503],
  ['backend', 429],
])('a request that %s refuses gets a %i', async (refuser, status) => {
  expect(await ask({ host: 'open.test', headers: { 'x-refuse': refuser } })).toMatchObject({ status });
});

it('the access rules apply', async () => {
  expect(await ask({ host: 'closed.test' })).toMatchObject({ status: 403 });
  expect(await ask({ host: 'closed.test', from: '127.0.0.3' })).toMatchObject({ status: 200 });
});

it("a backend that the operator's lines have chosen stays", async () => {
  expect(await ask({ host: 'open.test', headers: { 'x-choose': '1' } })).toMatchObject({ status: 403 });
});

it('the canary is chosen', async () => {
  const { text } = await ask({ host: 'open.test', headers: { 'x-next': 'always' } });
  expect(JSON.parse(text)).toMatchObject({ origin: 'next' });
});

it('a site has one marker while any Ingress gives it an exact path or an expression', async () => {
  const exact = onHost('exact', 'a.test', ['Exact', '/login', 'web']);
  const expression = onHost('regex', 'a.test', ['ImplementationSpecific', '/v[0-9]', 'web'], { 'use-regex': 'true' });
  await withCheckedCluster([ingressClass, onHost('root', 'a.test', ROOT)], async (cluster) => {
    const markers: string[][] = [];
    for (const change of [exact, expression, deleted(exact), deleted(expression)]) {
      await cluster.store(change);
      markers.push((await cluster.file('paths.map')).match(/^!.*/gm) ?? []);
    }
    expect(markers).toEqual([['!a.test !'], ['!a.test !'], ['!a.test !'], []]);
  });
});
