import { describe, expect, it } from '@jest/globals';

import { readEndpoints } from '../../../src/render/traffic/endpoints.js';
import { predict } from '../../../src/tools/explain/outcomes.js';
import { parseRequest } from '../../../src/tools/explain/parse-request.js';
import { printableJson } from '../../../src/tools/explain/report.js';

describe('parseRequest', () => {
  it.each([
    ['HTTPS://Shop.Example.com.', { scheme: 'https', host: 'shop.example.com', port: 443, target: '/' }],
    ['http://a.test:8080?q=1#top', { port: 8080, target: '/?q=1' }],
    ['http://a.test//x/../%61\\b', { port: 80, target: '//x/../%61\\b' }],
    ['http://bücher.test/ü x\x1b', { host: 'xn--bcher-kva.test', target: '/%C3%BC%20x%1B' }],
    ['http://[::1]/', { host: '[::1]' }],
  ])('reads %j', (url, expected) => expect(parseRequest({ url })).toMatchObject(expected));

  it('normalizes the method and the names of headers', () => {
    expect(parseRequest({ url: 'http://a.test', method: 'post', header: ['X-A:  b: c ', 'x-a:'] })).toMatchObject({
      method: 'POST',
      headers: [
        ['x-a', 'b: c'],
        ['x-a', ''],
      ],
    });
  });

  it.each([
    [{ url: 'a.test/hidden' }, '--url must be an http or https URL'],
    [{ url: 'ftp://a.test/hidden' }, '--url must be an http or https URL'],
    [{ url: 'http://a.test:99999/hidden' }, '--url must be an http or https URL'],
    [{ url: 'http://me:hidden@a.test/' }, 'must not contain a user name or password'],
    [{ method: 'GET /hidden' }, '--method must be'],
    [{ header: ['a: b', 'Bearer hidden'] }, '--header number 2'],
    [{ header: ['a: hidden\r\nb: c'] }, '--header number 1'],
    [{ header: ['Host: hidden'] }, 'put the host in --url'],
    [{ source: '10.0.0.0/8' }, '--source must be one'],
  ])('refuses %j without quoting it', (options, message) => {
    const parse = () => parseRequest({ url: 'http://a.test', ...options });
    expect(parse).toThrow(message);
    expect(parse).not.toThrow('hidden');
  });
});

it('reads the servers of a backend, and sets those of its canary apart', () => {
  const config = `backend a\n  server s1 "10.0.0.1:80" id 1\n  server c1 10.0.0.2:80 weight 0 # canary\n
peers p\n  server x 10.0.0.3:80\nbackend b\n  server s1 10.0.0.4:80`;
  expect([...readEndpoints(config, new Set(['a']))]).toEqual([
    ['a', { main: ['10.0.0.1:80'], canary: ['10.0.0.2:80'] }],
  ]);
});

it.each([
  ['10.1.2.3', 503],
  ['::ffff:10.1.2.3', 503],
  ['2001:db8::1', 503],
  ['2001:db8::2', 403],
  ['11.0.0.0', 403],
])('answers %s with %d behind an allow list', (source, status) => {
  const access = [{ type: 'allow list', sources: 'allow', values: ['10.0.0.0/8', '2001:db8::1'], status: 403 }];
  const answer = { access, actions: [], backends: [{ name: 'a', weight: 1 }] };
  expect(predict({ entryPoint: 'Ingress', answer }, new Map(), source).outcomes).toMatchObject([{ status }]);
});

it('escapes the control characters that JSON allows', () => {
  expect(printableJson('\x9b2J\u202e')).toBe('"\\u009b2J\\u202e"');
});
