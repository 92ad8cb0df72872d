import { expect, it } from '@jest/globals';
import { deployment } from './installed.js';

const proxy = deployment('rendergate-haproxy').template.spec;
const follower = proxy.containers.find(({ name }) => name === 'follow');

it("makes a proxy's readiness wait for the file that its follower creates, and for nothing after that", () => {
  const file = follower.args[follower.args.indexOf('--ready-file') + 1];
  expect(follower.startupProbe.exec.command).toEqual(['test', '-e', file]);
  expect(follower.command).toContain(file);
  expect([follower.readinessProbe, follower.livenessProbe]).toEqual([undefined, undefined]);
});

it('has both followers of a proxy wait for a confirmation of the endpoints', () => {
  for (const { args } of [follower, ...proxy.initContainers]) expect(args).toContain('--confirm-endpoints');
});
