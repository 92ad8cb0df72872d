import assert from 'node:assert/strict';
import { eventually, type Installation, OWN, type Scenario } from './installation.js';
import { addressesOf, metricOf, namesOf } from './pods.js';

const STREAM_PORT = 8444;

/** The remote addresses of the established connections to a port, in the text of /proc/net/tcp. */
function peersIn(table: string, port: number): string[] {
  const row = new RegExp(` (\\w{8}):${port.toString(16).padStart(4, '0')} 01 `, 'gi');
  const peers = [...table.matchAll(row)].map(([, hex = '']) => Buffer.from(hex, 'hex').reverse().join('.'));
  return [...new Set(peers)].sort();
}

/** A proxy learns the address of the server that does not lead only from the cluster's DNS. */
function untilConnected(install: Installation): Promise<number> {
  return eventually(async () => {
    const servers = addressesOf(await install.pods('server'));
    for (const pod of await install.pods('haproxy')) {
      const table = await install.kubectl('exec', pod.metadata.name, ...OWN, '-c=follow', '--', 'cat', '/proc/net/tcp');
      assert.deepEqual(peersIn(table, STREAM_PORT), servers);
      assert.equal(await metricOf(install, pod, 'rendergate_proxy_servers_connected'), 2);
    }
  }, 60_000);
}

const stream: Scenario = async (install) => {
  await untilConnected(install);
  const leader = await install.leader();
  const standby = namesOf(await install.pods('server')).filter((name) => name !== leader);
  await install.kubectl('delete', 'pod', ...standby, ...OWN, '--wait=false');
  const seconds = await untilConnected(install);
  return `each proxy is connected to both servers, and again ${seconds.toFixed()} s after the standby was deleted`;
};

/** It needs setpriv and mkfifo to work in the image, under the restrictions of the checker's container. */
const waitingChecker: Scenario = async (install) => {
  const commands = ['sh', '-c', 'for file in /proc/[0-9]*/cmdline; do tr "\\0" " " <$file; echo; done'];
  const leader = await install.leader();
  // One is started only after a check.
  await install.kubectl(
    'create',
    'ingress',
    'checked',
    '-n',
    't1',
    '--class=rendergate',
    '--rule=checked.test/*=web:80',
  );
  await eventually(async () => {
    const running = await install.kubectl('exec', leader, ...OWN, '-c=checker', '--', ...commands);
    assert.match(running, /^\S*haproxy -f start\.pipe/m);
  }, 30_000);
  return 'an HAProxy waits for the next check';
};

async function assertNodeCount(install: Installation, count: number, when: string): Promise<void> {
  await install.kubectl('rollout', 'status', 'deployments', ...OWN, '--timeout=3m');
  for (const component of ['server', 'haproxy']) {
    const nodes = (await install.pods(component)).map(({ spec }) => spec.nodeName);
    assert.equal(new Set(nodes).size, count, `${when}, the ${component} Pods are on ${nodes.join(' and ')}`);
  }
}

/** Terminating Pods keep their requests, and a node with two cores has no room for many. */
function untilTerminated(install: Installation): Promise<number> {
  return eventually(async () => assert.doesNotMatch(await install.kubectl('get', 'pods', ...OWN), /Terminating/));
}

const spread: Scenario = async (install) => {
  const { nodes } = install.machine;
  const [, worker = ''] = nodes;
  const requests = await install.withoutLoss(async () => {
    await untilTerminated(install);
    await assertNodeCount(install, 2, 'at first');
    for (const node of nodes) {
      await install.kubectl('delete', 'pods', ...OWN, `--field-selector=spec.nodeName=${node}`, '--grace-period=12');
      await assertNodeCount(install, 2, `after a deletion on ${node}`);
    }
    try {
      await install.kubectl(
        'drain',
        worker,
        '--pod-selector=app.kubernetes.io/name=rendergate',
        '--delete-emptydir-data',
        '--grace-period=12',
        '--timeout=2m',
      );
      await assertNodeCount(install, 1, 'after a drain');
    } finally {
      await install.kubectl('uncordon', worker);
    }
    for (const name of ['deployment/rendergate', 'deployment/rendergate-haproxy']) {
      await untilTerminated(install);
      await install.kubectl('rollout', 'restart', name, ...OWN);
      await install.kubectl('rollout', 'status', name, ...OWN, '--timeout=3m');
    }
    await assertNodeCount(install, 2, 'after a rolling update');
  });
  return `all ${requests} requests passed deletions, a drain and a rolling update, and the Pods are apart`;
};

const reinstall: Scenario = async (install) => {
  await install.helm('uninstall', 'rendergate');
  await install.deploy();
  await install.untilServed();
  return 'an install right after the uninstall serves all hosts';
};

export const CHART_SCENARIOS: Readonly<Record<string, Scenario>> = {
  stream,
  'waiting-checker': waitingChecker,
  spread,
  reinstall,
};
