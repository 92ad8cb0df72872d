import assert from 'node:assert/strict';
import { CHART, eventually, IMAGE, type Installation, OWN, type Scenario, WAIT } from './installation.js';
import { containerOf, idOf, metricOf } from './pods.js';

const LIMIT_MIB = 256;
const MIB = 2 ** 20;
const NAMESPACE = ['-n', 'video'];

/** It answers a GET, and reads no upload. */
const APPLICATION = `http.createServer((q, r) => q.method === 'GET' && r.end('from video')).listen(8080);
  process.on('SIGTERM', process.exit)`;

/** 200 uploads over HTTP/2, whose windows would take a gigabyte. */
const FLOOD = `const body = Buffer.alloc(8 << 20);
  const upload = () => http2.connect('http://' + process.argv[1] + ':8080', { maxSessionMemory: 100 }).on('error', String)
    .request({ ':method': 'PUT', ':authority': 'video.test' }).on('error', String).resume().end(body);
  for (let count = 0; count < 200; count++) setTimeout(upload, 50 * count);
  setTimeout(String, 600_000);
  process.on('SIGTERM', process.exit)`;

async function addApplication(install: Installation): Promise<void> {
  const kubectl = (...args: string[]) => install.kubectl(...NAMESPACE, ...args);
  await kubectl('create', 'namespace', 'video');
  await kubectl('create', 'deployment', 'web', `--image=${IMAGE}:test`, '--', 'node', '-e', APPLICATION);
  await kubectl('expose', 'deployment', 'web', '--port=80', '--target-port=8080');
  await kubectl('create', 'ingress', 'web', '--class=rendergate', '--rule=video.test/*=web:80');
  await eventually(async () => assert.equal(await install.get('video'), 'from video'));
}

/** The kernel's own figure, which includes cached files. */
async function chargedBytes(install: Installation, pod): Promise<number> {
  const id = idOf(containerOf(pod, 'haproxy'));
  const script = `cd $(find /sys/fs/cgroup/memory/ /sys/fs/cgroup/ -type d -name '*${id}*' 2>/dev/null | head -n 1)
    cat memory.current 2>/dev/null || cat memory.usage_in_bytes`;
  return Number(await install.shell(script, pod.spec.nodeName));
}

export const overload: Scenario = async (install) => {
  const memory = ['requests', 'limits'].map((kind) => `--set=haproxy.resources.${kind}.memory=${LIMIT_MIB}Mi`);
  await install.helm('upgrade', 'rendergate', CHART, '--reuse-values', ...memory, ...WAIT);
  await install.kubectl('rollout', 'status', 'deployments', ...OWN, '--timeout=5m');
  await addApplication(install);
  const [pod] = await install.pods('haproxy');
  const metric = (name: string): Promise<number> => metricOf(install, pod, `rendergate_proxy_${name}`);

  let measured = 0;
  let charged = 0;
  const requests = await install.withoutLoss(async () => {
    const command = ['node', '-e', FLOOD, pod.status.podIP];
    await install.kubectl(...NAMESPACE, 'run', 'flood', `--image=${IMAGE}:test`, '--command', '--', ...command);
    await eventually(async () => assert.ok((await metric('refusals_total{limit="uploads"}')) >= 150), 120_000);
    assert.match(await install.rendergate('status'), /overloaded[^]*"refuse"/);
    assert.equal(await install.get('video'), 'from video');
    measured = await metric('memory_bytes');
    charged = await chargedBytes(install, pod);
  });

  assert.equal(await metric('memory_limit_bytes'), LIMIT_MIB * MIB);
  assert.ok(Math.abs(charged - measured) < 0.1 * LIMIT_MIB * MIB, `measured ${measured} of ${charged} bytes`);
  const after = (await install.pods('haproxy')).find(({ metadata }) => metadata.name === pod.metadata.name);
  assert.equal(containerOf(after, 'haproxy').restartCount, 0);
  await install.kubectl('delete', 'namespace', 'video');
  await eventually(async () => assert.ok((await metric('memory_bytes')) < 0.5 * LIMIT_MIB * MIB), 60_000);
  await install.helm('rollback', 'rendergate', ...WAIT);
  const figures = `${Math.round(measured / MIB)} MiB measured and ${Math.round(charged / MIB)} charged`;
  return `all ${requests} requests of other namespaces passed, with ${figures}`;
};
