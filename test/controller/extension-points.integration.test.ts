import { createServer } from 'node:http';
import { expect, it } from '@jest/globals';
import { createHaproxyChecker } from '../../src/check/haproxy-checker.js';
import { closeAtEnd } from '../support/cleanup.js';
import { listen } from '../support/listen.js';
import {
  gateway,
  gatewayClass,
  HTTP_LISTENER,
  httpRoute,
  openCluster,
  openGatewaySite,
  prefixRule,
  renderCluster,
  shippedWith,
} from './gateway-support.js';
import { ingress, ingressClass, rule, service } from '../support/objects.js';
import { send } from './site.js';

// They end without a line break.
const snippets = {
  'extra-global': {
    template:
      '  set-var proc.site str(north)\n.if version_atleast(3.0)\n  tune.stick-counters 4\n.endif\ncache small\n  total-max-size 1',
  },
  'extra-frontend': {
    template: [
      'http-request deny deny_status 403 if { var(txn.host) -m str shop.test } { var(txn.plain) -m beg /.git/ }',
      'http-request set-header X-Frontend <%= args.name %>/%[var(proc.site)]',
    ].join('\n'),
  },
  'extra-backend': {
    template: `<% const { name, object, service } = args; %>
      http-request set-header X-Backend <%~ fmt([name, object.kind, service?.service, service?.port].join(' ')) %>
    `,
  },
};

const origin = createServer(({ headers }, response) =>
  response
    .writeHead(200, { seen: `${headers['x-frontend']}, ${headers['x-backend']}`, order: headers['x-order'] ?? '' })
    .end(),
);

const objects = [
  ...[ingressClass, gatewayClass, ...service('shop', 'web', await listen(origin))],
  ingress('shop', 'web', { rules: [rule('shop.test', ['Prefix', '/', 'web'])] }),
  gateway('shop', 'edge', [HTTP_LISTENER]),
  httpRoute('shop', 'web', { rules: [prefixRule('/', 'web')] }),
];
const site = await openGatewaySite(objects, {}, { snippets });

it.each([
  ['an Ingress', () => site.ingressPort, 'http/north, shop_web_web_80 Ingress web 80'],
  ['a route', () => site.portOf('shop/edge'), 'gateways/north, route:shop_web_web_80 HTTPRoute web 80'],
])('the lines of all three extension points apply to %s', async (_, port, seen) => {
  expect(await send({ host: 'shop.test', path: '/' }, port())).toMatchObject({ status: 200, headers: { seen } });
  expect(await send({ host: 'SHOP.test:80', path: '//%2egit/config' }, port())).toMatchObject({ status: 403 });
});

it('renders an extension point and then its parts, in the order of their names', async () => {
  const adds = (value: string): object => ({ template: `http-request add-header X-Order ${value}` });
  const parts = {
    'extra-global/b': { template: 'set-var proc.b str(b)\ncache b\n  total-max-size 1' },
    'extra-global/a': { template: 'set-var proc.a str(a)\ncache a\n  total-max-size 1' },
    'extra-backend/20': adds('<%= args.object.kind %>'),
    'extra-backend/10': adds('first-backend'),
    'extra-frontend/b': adds('%[var(proc.b)]'),
    'extra-frontend/a': adds('%[var(proc.a)]'),
    'extra-frontend/empty': { template: '' },
    'extra-frontend': adds('<%= args.name %>'),
  };
  const withParts = await openGatewaySite(objects, {}, { snippets: parts });
  const orderAt = async (port: number): Promise<unknown> =>
    (await send({ host: 'shop.test', path: '/' }, port)).headers['order'];
  expect(await orderAt(withParts.ingressPort)).toBe('http, a, b, first-backend, Ingress');
  expect(await orderAt(withParts.portOf('shop/edge'))).toBe('gateways, a, b, first-backend, HTTPRoute');
});

it('leaves the output as it is while no part writes anything', async () => {
  const silent = { template: '<% if (args.never) { %>\nretries 1\n<% } %>\n' };
  const names = ['global', 'frontend', 'backend'].flatMap((point) => [`extra-${point}/a`, `extra-${point}/b`]);
  const parts = Object.fromEntries(names.map((name) => [name, silent]));
  expect(await renderCluster(objects, {}, { snippets: parts })).toEqual(await renderCluster(objects));
});

it.each(['extra-backend', 'extra-backend/queue'])(
  'denies the object for which HAProxy refuses a line of %s, and admits others',
  async (name) => {
    const checker = createHaproxyChecker({ settings: shippedWith().check });
    closeAtEnd(() => checker.close());
    const cluster = await openCluster([ingressClass, ...service('shop', 'web', 8001)], {}, checker, undefined, {
      snippets: {
        'extra-backend/other': { template: 'retries 1' },
        [name]: { template: 'timeout queue <%= args.object.metadata.labels.queue %>' },
      },
    });
    const labelled = (queue) => {
      const object = ingress('shop', 'web', { rules: [rule('shop.test', ['Prefix', '/', 'web'])] });
      return { ...object, metadata: { ...object.metadata, labels: { queue } } };
    };
    const denied = await cluster.review(labelled('soon'));
    expect(denied).toMatchObject({ allowed: false, message: expect.stringContaining('metadata.labels.queue') });
    expect(await cluster.review(labelled('5s'))).toMatchObject({ allowed: true });
  },
);
