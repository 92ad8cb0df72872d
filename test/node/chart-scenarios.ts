import assert from 'node:assert/strict';
import { HAPROXY_PORTS, STREAM_PORT } from '../../src/install/ports.js';
import { eventually, type Installation, OWN, type Scenario } from './installation.js';
import { addressesOf, metricOf, namesOf } from './pods.js';

/** The requests that a proxy has decided alone, because the counter's owner did not answer in time. */
const FALLBACKS = String.raw`haproxy_backend_sessions_total\{proxy="limit-fallbacks"\}`;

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

const sharedLimit: Scenario = async (install) => {
  const limit = { key: 'header:X-Api-Key', 'key-rpm': '1', 'burst-multiplier': '5', shared: 'true' };
  const annotations = Object.entries(limit).map(
    ([name, value]) => `--annotation=rendergate.dev/rate-limit-${name}=${value}`,
  );
  const route = ['--class=rendergate', '--rule=limited.test/*=web:80'];
  await install.kubectl('create', 'ingress', 'limited', '-n', 't1', ...route, ...annotations);
  await install.untilHealthy();

  /** Each of 20 keys sends 20 requests at once, spread over all proxies. Returns how many pass. */
  const burst = async (round: string): Promise<number> => {
    const addresses = addressesOf(await install.pods('haproxy'));
    const urls = Array.from({ length: 20 }, (_, at) => `-o /dev/null http://${addresses[at % addresses.length]}:8080/`);
    const curl = `curl -s -Z --parallel-immediate -w '%{http_code} ' -H 'Host: limited.test' -H "X-Api-Key: ${round}-$key"`;
    const statuses = (await install.shell(`for key in $(seq 20); do ${curl} ${urls.join(' ')}; done`)).split(' ');
    assert.deepEqual([...new Set(statuses)].sort(), ['200', '429']);
    return statuses.filter((status) => status === '200').length;
  };
  const fallbacks = async (): Promise<number> => {
    const pods = await install.pods('haproxy');
    const counts = await Promise.all(pods.map((pod) => metricOf(install, pod, FALLBACKS, HAPROXY_PORTS.status)));
    return counts.reduce((sum, count) => sum + count);
  };
  const results: string[] = [];
  try {
    for (const replicas of [2, 4]) {
      await install.kubectl('scale', 'deployment/rendergate-haproxy', ...OWN, `--replicas=${replicas}`);
      await assertNodeCount(install, 2, `with ${replicas} proxies`);
      await install.untilHealthy();
      const before = await fallbacks();
      // The first burst opens the TLS connections between the proxies, which all share the CPUs of this machine.
      const first = await burst(`first-${replicas}`);
      const alone = (await fallbacks()) - before;
      const second = await burst(`second-${replicas}`);
      const result = `${replicas} proxies pass ${first} with ${alone} fallbacks, and then ${second}`;
      // The manual allows 20% while a proxy joins.
      assert.ok(first >= 98 && first <= Math.min(102 + alone, 120) && Math.abs(second - 100) <= 2, result);
      results.push(result);
    }
  } finally {
    await install.kubectl('scale', 'deployment/rendergate-haproxy', ...OWN, '--replicas=2');
    await install.kubectl('delete', 'ingress', 'limited', '-n', 't1');
  }
  return `of 400 requests with a limit of 100, ${results.join('; ')}`;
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
  'shared-limit': sharedLimit,
  spread,
  reinstall,
};
