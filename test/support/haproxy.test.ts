import { expect, it } from '@jest/globals';
import { probedRemoteServer } from './haproxy.js';

it.each([
  ['check', '192.0.2.1:80', true],
  ['check inter 1s', '[2001:db8::1]:80 ssl', true],
  ['check', '192.0.2.1:80 backup no-check', true],
  ['check', '192.0.2.1:80 disabled', false],
  ['check', '127.1.0.1:80', false],
  ['check', '[::1]:80', false],
  ['check', 'unix@/run/pod.sock', false],
  ['no-check', '192.0.2.1:80', false],
])('with "default-server %s", a server at %s is remote and may be probed: %s', (options, server, expected) => {
  const config = `backend web\n  default-server ${options}\n  server s ${server}\n`;
  expect(probedRemoteServer(config) !== undefined).toBe(expected);
});
