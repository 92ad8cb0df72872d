import { expect, it } from '@jest/globals';
import { declarationOf } from '../../../src/render/traffic/declaration.js';

const ROUTE = { entryPoint: 'web', host: 'a.test', path: '/', pathType: 'prefix', backends: [{ name: 'a' }] };

it.each([
  ['record.host', { ...ROUTE, host: undefined }],
  ['record.host', { ...ROUTE, host: 'a\0b' }],
  ['record.path', { ...ROUTE, path: 'a' }],
  ['record.backends.weight', { ...ROUTE, backends: [{ name: 'a', weight: '1' }] }],
  ['record.hosts', { ...ROUTE, hosts: [] }],
  ['record', 'a.test'],
])('names the invalid field %s', (field, record) => {
  expect(() => declarationOf('route', 'owner', record)).toThrow(`traffic.route(record): ${field} is missing`);
});
