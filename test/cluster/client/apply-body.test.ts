import { expect, it } from '@jest/globals';
import { applyBody } from '../../../src/cluster/client/apply-body.js';

const SECRET = { apiVersion: 'v1', kind: 'Secret' };

it('escapes what YAML reads differently, in keys and values', () => {
  expect(applyBody({ '\u0080': 'é😀\u007f\u0085\u2028\uffff' })).toBe('{"\\u0080":"é😀\\u007f\\u0085\\u2028\\uffff"}');
});

it('replaces unpaired surrogates, but not text that looks like their escape', () => {
  expect(JSON.parse(applyBody(['\ud800', '\\ud800', '\\\udfff']))).toEqual(['\ufffd', '\\ud800', '\\\ufffd']);
});

it('moves stringData into data, where it wins', () => {
  const body = applyBody({ ...SECRET, data: { a: 'MQ==', b: 'MQ==' }, stringData: { b: 'é', c: null } });
  expect(JSON.parse(body)).toEqual({ ...SECRET, data: { a: 'MQ==', b: 'w6k=', c: '' } });
});

it.each([
  { ...SECRET, stringData: { port: 80 } },
  { ...SECRET, apiVersion: 'example.org/v1', stringData: { a: 'b' } },
])('leaves %j as it is', (object) => {
  expect(JSON.parse(applyBody(object))).toEqual(object);
});
