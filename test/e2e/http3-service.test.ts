// No Pods run here. A client-side patch merges ports by their number, which is the same for HTTPS and HTTP/3.
import { spawnSync } from 'node:child_process';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { CHART } from '../../src/install/chart-files.js';
import { requireAssets, requireTool } from './setup/assets.js';
import { type ControlPlane, startControlPlane } from './setup/control-plane.js';

const TCP = 'http/TCP https/TCP';
const BOTH = 'http/TCP https/TCP http3/UDP';
const program = process.env['HELM'] ?? requireTool('helm');
const hasServerSide = spawnSync(program, ['upgrade', '--help'], { encoding: 'utf8' }).stdout.includes('--server-side');
let plane: ControlPlane;

beforeAll(async () => {
  // Webhook calls go to endpoints, of which there are none.
  plane = await startControlPlane(requireAssets(), ['--enable-aggregator-routing=true']);
});
afterAll(() => plane.stop());

/** Returns Helm's error, or else the ports of the Service. */
function upgrade(namespace: string, isEnabled: boolean, isServerSide = false): string {
  const { status, stderr } = spawnSync(
    program,
    [
      ...['upgrade', '--install', 'edge', CHART, '-n', namespace, '--create-namespace', '--no-hooks', '--skip-crds'],
      ...['--kubeconfig', plane.kubeconfig, `--set=http3.enabled=${isEnabled}`],
      ...(hasServerSide ? [`--server-side=${isServerSide}`] : []),
    ],
    { encoding: 'utf8' },
  );
  if (status !== 0) return stderr;
  const names = (kind: string, list: string): string =>
    plane
      .mustKubectl([
        'get',
        kind,
        'rendergate-haproxy',
        '-n',
        namespace,
        '-o',
        `jsonpath={range ${list}}{.name}/{.protocol} {end}`,
      ])
      .trim();
  expect(names('deployment', '.spec.template.spec.containers[*].ports[*]')).toBe(
    `${TCP} status/TCP follow/TCP${isEnabled ? ' http3/UDP' : ''}`,
  );
  return names('service', '.spec.ports[*]');
}

it('adds and removes the UDP port with server-side apply', () => {
  expect([false, true, false].map((isEnabled) => upgrade('applied', isEnabled, true))).toEqual([TCP, BOTH, TCP]);
});

it('names the command that adds the port to a patched release, and never loses the TCP port', () => {
  expect(upgrade('patched', false)).toBe(TCP);
  const [, command = '', patch = ''] = /kubectl (patch .*) '(.*)'/.exec(upgrade('patched', true)) ?? [];
  plane.mustKubectl([...command.split(' '), patch]);
  expect([true, false].map((isEnabled) => upgrade('patched', isEnabled))).toEqual([BOTH, BOTH]);
});

it('keeps the TCP port of a patched release that began with HTTP/3', () => {
  expect([true, false, false].map((isEnabled) => upgrade('began', isEnabled))).toEqual([BOTH, BOTH, BOTH]);
});
