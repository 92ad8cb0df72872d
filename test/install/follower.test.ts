import { dirname } from 'node:path';
import { expect, it } from '@jest/globals';
import { deployment } from './installed.js';

const proxy = deployment('rendergate-haproxy').template.spec;
const [haproxy] = proxy.containers;
const follower = proxy.containers.find(({ name }) => name === 'follow');

it("makes a proxy's readiness wait for the file that its follower creates, and for nothing after that", () => {
  const file = follower.args[follower.args.indexOf('--ready-file') + 1];
  const socket = follower.args[follower.args.indexOf('--reload-socket') + 1];
  expect(haproxy.startupProbe.exec.command).toEqual(['sh', '-c', `test -s ${socket}.pid && test -e ${file}`]);
  expect(haproxy.volumeMounts).toContainEqual({ name: 'config', mountPath: dirname(file), readOnly: true });
  expect(follower.command).toContain(file);
  expect([follower.readinessProbe, follower.livenessProbe]).toEqual([undefined, undefined]);
});

it('starts HAProxy beside the follower, and probes it each second for longer than a load may take', () => {
  expect(proxy.initContainers).toBeUndefined();
  expect(haproxy.env).toContainEqual({ name: 'RENDERGATE_AWAITS_OUTPUT', value: '1' });
  expect(haproxy.startupProbe).toMatchObject({ periodSeconds: 1, failureThreshold: 600 + 1_800 });
});

it('has the follower of a proxy wait for a confirmation of the endpoints', () => {
  expect(follower.args).toContain('--confirm-endpoints');
});
