import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { CHART, eventually, type Installation, OWN, type Scenario, TENANTS, WAIT } from './installation.js';
import { overload } from './overload.js';
import { containerOf, idOf, isReady, namesOf } from './pods.js';

const upgrade = (install, ...options) => install.helm('upgrade', 'rendergate', CHART, '--reuse-values', ...options);
const rollBack = (install) => install.helm('rollback', 'rendergate', ...WAIT);

/** Whether the proxies send requests to cluster IPs, as each of them says. */
async function unconfirmed(install: Installation): Promise<boolean[]> {
  const ask = ({ status }) => install.shell(`curl -sS -m 5 'http://${status.podIP}:8081/readyz?verbose'`);
  const notes = await Promise.all((await install.pods('haproxy')).map(ask));
  return notes.map((note) => note.includes('no leader confirms'));
}

const setting: Scenario = async (install) => {
  const hasHeader = async () => /^x-revision: two/im.test(await install.get('t1', '-i'));
  const assertServed = async (isSet: boolean) => {
    for (let request = 0; request < 10; request++) assert.equal(await hasHeader(), isSet);
    await install.rendergate('wait');
  };
  await install.withoutLoss(async () => {
    await upgrade(install, '--set=extraContext.responseHeaders.set.X-Revision=two', ...WAIT);
    await assertServed(true);
    await rollBack(install);
    await assertServed(false);
  });
  return 'a change and its rollback were served when Helm returned';
};

const brokenFollower: Scenario = async (install) => {
  const before = namesOf(await install.pods('haproxy'));
  const env = JSON.stringify([{ name: 'NODE_OPTIONS', value: '--max-old-space-size=12' }]);
  await install.withoutLoss(async () => {
    await assert.rejects(upgrade(install, `--set-json=haproxy.followerEnv=${env}`, '--wait', '--timeout=45s'));
    assert.deepEqual(namesOf((await install.pods('haproxy')).filter(isReady)), before);
    await assert.rejects(install.rendergate('status'), /not ready/);
    await rollBack(install);
  });
  return 'the working proxies stayed';
};

const deadFollower: Scenario = async (install) => {
  const [pod] = await install.pods('haproxy');
  const ctr = `ctr -n k8s.io task list | awk '$1 == "${idOf(containerOf(pod, 'follow'))}" { print $2 }'`;
  const script = await install.shell(ctr, pod.spec.nodeName);
  await install.withoutLoss(async () => {
    // A stopped script cannot restart the follower.
    await install.shell(`kill -STOP ${script}; pkill -KILL -P ${script}`, pod.spec.nodeName);
    await assert.rejects(install.rendergate('status'), /follower down/);
    await install.shell(`kill -CONT ${script}`, pod.spec.nodeName);
    await install.untilHealthy();
  });
  return 'status named it';
};

async function stopFollower(install: Installation): Promise<number> {
  const [pod] = await install.pods('haproxy');
  const before = containerOf(pod, 'follow');
  await install.shell(`ctr -n k8s.io task kill -s TERM ${idOf(before)}`, pod.spec.nodeName);
  const restarted = await eventually(async () => {
    const same = (await install.pods('haproxy')).find(({ metadata }) => metadata.name === pod.metadata.name);
    assert.ok(containerOf(same, 'follow').restartCount > before.restartCount && isReady(same));
  });
  return Math.round(restarted + (await install.untilHealthy()));
}

const cleanStops: Scenario = async (install) => {
  const seconds: number[] = [];
  await install.underTraffic(async () => seconds.push(await stopFollower(install), await stopFollower(install)));
  assert.ok(Math.max(...seconds) < 60, `the follower was away for ${seconds.join(' and ')} s`);
  return `the follower was back after ${seconds.join(' and ')} s`;
};

/**
 * A process fills the container's cgroup. The kernel first kills the container's own, whose OOM score is higher: all of them on
 * cgroup v2, and at least the largest on v1. The script fails unless one has ended.
 */
const exhaustMemory = (id) => `
  group=$(find /sys/fs/cgroup/memory/ /sys/fs/cgroup/ -type d -name '*${id}*' 2>/dev/null | head -n 1)
  before=$(cat $group/cgroup.procs)
  sh -c "echo 0 >$group/cgroup.procs; echo 0 >/proc/self/oom_score_adj; exec tail /dev/zero" || sleep 2
  for pid in $before; do [ -e /proc/$pid ] || exit 0; done
  exit 1`;

const outOfMemory: Scenario = async (install) => {
  const results: string[] = [];
  const containers = { haproxy: ['follow', 'haproxy'], server: ['checker', 'rendergate'] };
  await install.underTraffic(async () => {
    for (const [component, names] of Object.entries(containers)) {
      for (const name of names) {
        const pod = (await install.pods(component)).at(-1);
        await install.shell(exhaustMemory(idOf(containerOf(pod, name))), pod.spec.nodeName);
        results.push(`${name} ${Math.round(await install.untilHealthy())} s`);
      }
    }
  });
  await install.untilServed();
  return `healthy again after: ${results.join(', ')}`;
};

const drain: Scenario = async (install) => {
  const [{ metadata, status }] = await install.pods('haproxy');
  const probe = (path) =>
    install.shell(`curl -s -m 2 -o /dev/null -w '%{http_code}' http://${status.podIP}:8404${path}`);
  let seconds;
  await install.withoutLoss(async () => {
    assert.equal(await probe('/readyz'), '200');
    await install.kubectl('delete', 'pod', metadata.name, ...OWN, '--wait=false');
    seconds = await eventually(async () => assert.equal(await probe('/readyz'), '503'));
    assert.equal(await probe('/healthz'), '200');
    assert.equal(await install.shell(`curl -sf -m 2 -H 'Host: t1.test' http://${status.podIP}:8080/`), 'from t1');
    await install.untilHealthy();
  });
  return `/readyz failed ${seconds.toFixed(1)} s after the deletion`;
};

const apiServerAway: Scenario = async (install) => {
  const addresses = (await install.pods('haproxy')).map(({ status }) => status.podIP);
  const requests = await install.withoutLoss(async () => {
    // A controller manager ends when it loses its Lease. One that went on would mark every Pod as not Ready.
    await install.signal('kube-apiserver', 'STOP');
    await install.signal('kube-controller-manager', 'KILL');
    try {
      await sleep(120_000);
      for (const address of addresses)
        assert.doesNotMatch(await install.shell(`curl -sS 'http://${address}:8081/readyz?verbose'`), /confirms/);
    } finally {
      await install.signal('kube-apiserver', 'CONT');
    }
    await install.untilHealthy();
  });
  return `all ${requests} requests passed`;
};

const slowServers: Scenario = async (install) => {
  const limits = 'server.resources.limits.cpu=100m,server.resources.requests.cpu=100m';
  await upgrade(install, `--set=${limits}`, ...WAIT);
  await install.untilHealthy();
  const hosts = Array.from({ length: 24 }, (_, at) => ({ name: `burst-${at}`, tenant: TENANTS[at % TENANTS.length] }));
  const started = performance.now();
  await install.withoutLoss(async () => {
    const create = ({ name, tenant }) =>
      install.kubectl('create', 'ingress', name, '-n', tenant, '--class=rendergate', `--rule=${name}.test/*=web:80`);
    await Promise.all(hosts.map(create));
    for (const { name, tenant } of hosts)
      await eventually(async () => assert.equal(await install.get(name), `from ${tenant}`));
  });
  const seconds = Math.round((performance.now() - started) / 1000);
  await rollBack(install);
  return `${hosts.length} simultaneous creates were admitted and served in ${seconds} s`;
};

/**
 * A connection attempt that precedes kube-proxy's current rules stays in conntrack for two minutes, and a later connection from
 * the same port goes the same wrong way. So the requests during a boot use ports that no later request does.
 */
async function withOtherClientPorts(install: Installation, act: () => Promise<unknown>): Promise<void> {
  const file = '/proc/sys/net/ipv4/ip_local_port_range';
  const usual = await install.shell(`cat ${file}; echo 20000 29999 >${file}`);
  try {
    await act();
  } finally {
    await install.shell(`echo ${usual} >${file}`);
  }
}

async function reboot(install: Installation): Promise<number> {
  await install.machine.cutPower();
  await install.machine.start();
  let seconds = 0;
  const recover = async () => {
    seconds = await install.untilServed();
    await sleep(5_000);
  };
  await withOtherClientPorts(install, () => install.underTraffic(recover));
  return Math.round(seconds);
}

const powerCut: Scenario = async (install) => {
  const seconds = await reboot(install);
  await install.withoutLoss(() => install.untilHealthy());
  return `all hosts were served ${seconds} s after the kubelet had started`;
};

const noServers: Scenario = async (install) => {
  const scale = (replicas) => install.kubectl('scale', 'deployment/rendergate', ...OWN, `--replicas=${replicas}`);
  try {
    await install.withoutLoss(async () => {
      await scale(0);
      await eventually(async () => assert.deepEqual(await unconfirmed(install), [true, true]));
    });
    const seconds = await reboot(install);
    await install.withoutLoss(async () => {
      await scale(2);
      await install.untilHealthy();
      assert.deepEqual(await unconfirmed(install), [false, false]);
    });
    return `after a power cut, all hosts were served through cluster IPs in ${seconds} s`;
  } finally {
    // The next scenarios need servers, also after a failure.
    await scale(2);
  }
};

export const SCENARIOS: Readonly<Record<string, Scenario>> = {
  setting,
  drain,
  'broken-follower': brokenFollower,
  'dead-follower': deadFollower,
  'clean-stops': cleanStops,
  overload,
  'out-of-memory': outOfMemory,
  'power-cut': powerCut,
  'no-servers': noServers,
  'api-server-away': apiServerAway,
  'slow-servers': slowServers,
};
