// The first process of the test cluster's namespaces. When it exits, the kernel ends all the others.
import { spawn } from 'node:child_process';
import { copyFileSync, openSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { V1ConfigMap, V1EndpointSlice, V1Pod, V1Secret, V1Service } from '@kubernetes/client-node';
import { findAssets } from '../assets.js';
import { startControlPlane } from '../control-plane.js';
import { writeHostsFile } from './hosts-file.js';
import { KUBELET_PORT, startLogServer } from './log-server.js';
import { createNodeNetwork, NODE_IP, NODE_NAME, SERVICE_RANGE } from './network.js';
import { NodeApi } from './node-api.js';
import { PodWorker } from './pod.js';
import { Services } from './services.js';

const CONTROLLERS =
  'daemonset,deployment,job,replicaset,endpointslice,garbagecollector,horizontalpodautoscaling,namespace,serviceaccount,clusterrole-aggregation,root-ca-cert-publisher';

const [directory] = process.argv.slice(2);
const assets = findAssets();
if (process.pid !== 1 || directory === undefined || assets?.controllerManager === undefined)
  throw new Error('this program changes its network and mounts; start it with TestCluster.start()');
// The test closes the pipe, even if it is killed.
process.stdin.on('close', () => process.exit()).resume();
process.umask(0o022);

createNodeNetwork();
writeFileSync('/run/resolv.conf', `nameserver ${NODE_IP}\n`);
// Without it, only the first address of a name is returned.
writeFileSync('/run/host.conf', 'multi on\n');
writeHostsFile([]);
const certificates = join(directory, 'pki');
const { kubeconfig } = await startControlPlane(
  assets,
  [
    '--bind-address=0.0.0.0',
    // No controller would remove the taint of a new node, which keeps DaemonSets away.
    '--disable-admission-plugins=TaintNodesByCondition',
    `--advertise-address=${NODE_IP}`,
    `--cert-dir=${certificates}`,
    `--service-cluster-ip-range=${SERVICE_RANGE}`,
  ],
  { serviceAccountAdmission: true },
);
spawn(
  assets.controllerManager,
  [
    ...[`--kubeconfig=${kubeconfig}`, `--controllers=${CONTROLLERS}`, '--leader-elect=false', '--secure-port=0'],
    `--root-ca-file=${join(certificates, 'apiserver.crt')}`,
  ],
  { stdio: ['ignore', 'ignore', openSync(join(directory, 'logs', 'controller-manager.log'), 'a')] },
);

const api = new NodeApi(kubeconfig);
await startLogServer(join(directory, 'logs'));
await api.create('/api/v1/nodes', {
  metadata: { name: NODE_NAME },
  status: {
    addresses: [{ type: 'InternalIP', address: NODE_IP }],
    daemonEndpoints: { kubeletEndpoint: { Port: KUBELET_PORT } },
  },
});
const configMaps = api.informer<V1ConfigMap>('/api/v1/configmaps');
const secrets = api.informer<V1Secret>('/api/v1/secrets');
const slices = api.informer<V1EndpointSlice>('/apis/discovery.k8s.io/v1/endpointslices');
const services = api.informer<V1Service>('/api/v1/services');
const pods = api.informer<V1Pod>('/api/v1/pods');

slices.on('change', () => writeHostsFile(slices.list()));

const proxy = new Services(api, slices);
services.on('add', (service) => void proxy.update(service));
services.on('update', (service) => void proxy.update(service));
services.on('delete', (service) => proxy.remove(service));

const workers = new Map<string | undefined, PodWorker>();
pods.on('add', (pod) => {
  const worker = new PodWorker(pod, { api, configMaps, secrets }, directory);
  workers.set(pod.metadata?.uid, worker);
  void worker.run();
});
pods.on('update', ({ metadata }) => {
  if (metadata?.deletionTimestamp !== undefined) workers.get(metadata.uid)?.delete();
});
pods.on('delete', ({ metadata }) => workers.get(metadata?.uid)?.delete());

await Promise.all([configMaps, secrets, slices, services, pods].map((informer) => informer.start()));
copyFileSync(kubeconfig, join(directory, 'kubeconfig'));
process.stdout.write('ready\n');
