import { createServer } from 'node:http';
import { freePorts } from '../support/free-ports.js';
import { listen } from '../support/listen.js';
import { ingress, ingressClass, rule, serviceWithPods } from '../support/objects.js';
import { LiveSite } from './live-site.js';
import { send } from './site.js';

const pod = (name) => listen(createServer((_, reply) => reply.end(name)));
const [dead, replaced] = await freePorts(2);
const [cluster, healthy] = [await pod('cluster'), await pod('healthy')];
const site = await LiveSite.create();

function version(pods, annotations = {}) {
  const [own, ...slices] = serviceWithPods('shop', 'web', pods);
  const service = { ...own, spec: { clusterIP: '127.0.0.1', ports: [{ name: 'http', port: cluster }] } };
  const path = { path: '/', pathType: 'Prefix', backend: { service: { name: 'web', port: { name: 'http' } } } };
  const web = ingress('shop', 'web', { rules: [{ ...rule('web.test'), http: { paths: [path] } }] }, annotations);
  return site.render([ingressClass, service, ...slices, web]);
}

async function answer() {
  const { status, text } = await send({ host: 'web.test' }, site.ports.http);
  return status === 200 ? text : status;
}

beforeAll(async () => site.start(await version([dead])));

test('the cluster IP answers only while the Service has endpoints and all of them fail', async () => {
  expect(await answer()).toBe('cluster');
  for (const [pods, expected] of [
    [[healthy], 'healthy'],
    [[], 503],
    [[replaced], 'cluster'],
  ]) {
    expect(await site.publish(await version(pods))).toBe(false);
    expect(await answer()).toBe(expected);
  }
});

test('the cluster IP gets no requests while an access rule waits for a reload', async () => {
  const open = await version([dead]);
  await site.publish(open);
  expect(await site.publish(await version([dead], { 'allow-source-range': '192.0.2.0/24' }))).toBe(true);
  expect(await answer()).toBe(503);
  await site.publish(open);
  expect(await answer()).toBe('cluster');
});
