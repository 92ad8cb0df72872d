// Over HTTP/2, no header announces a body without a length.
import { once } from 'node:events';
import { connect } from 'node:http2';
import { expect, it } from '@jest/globals';
import { ingress, nginxAnnotations, rule, service } from '../support/objects.js';
import { compatibleClass } from './compatible-class.js';
import { LiveSite } from './live-site.js';
import { startOrigin } from './origin.js';

it.each([
  [{ 'body-size-max': '10' }, 413],
  [{ 'body-size-max': '1m', 'body-length-required': 'true' }, 411],
  [nginxAnnotations({ 'proxy-body-size': '10' }), 413],
])('with %j, a large body without a length gets %i', async (annotations, status) => {
  const site = await LiveSite.create();
  const origin = await startOrigin();
  const rules = [rule('web.test', ['Prefix', '/', 'web'])];
  const web = ingress('shop', 'web', { ingressClassName: 'nginx', rules }, annotations);
  const objects = [compatibleClass, web, ...service('shop', 'web', origin.port)];
  await site.start(await site.render(objects));
  const client = connect(`http://127.0.0.1:${site.ports.http}`);
  const post = async (body?: string) => {
    const stream = client.request({ ':method': 'POST', ':authority': 'web.test' }).end(body);
    return (await once(stream, 'response'))[0][':status'];
  };
  const statuses = [await post(), await post('x'.repeat(10_000))];
  client.destroy();
  expect(statuses).toEqual([200, status]);
});
