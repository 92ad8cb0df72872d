// Usage: objects-process.js SIZE. Runs on the node, and creates that many applications with their own certificates.
import { ApiClient } from '../../src/cluster/client/api-client.js';
import { inPool } from '../../src/util/pool.js';
import { application, type Manifest, placeOf } from '../data.js';
import { tlsIngress, tlsSecret } from '../tls/data.js';

const CONCURRENT_REQUESTS = 16;

const client = new ApiClient();
const create = async (path: string, body: Manifest): Promise<void> =>
  void (await client.json({ method: 'POST', path, body }));

function withSpec(object: Manifest, spec: Manifest): Manifest {
  return { ...object, spec: { ...(object['spec'] as Manifest), ...spec } };
}

async function createApplication(number: number): Promise<void> {
  const place = `namespaces/${placeOf(number).namespace}`;
  const [, service = {}, slice = {}] = application(number);
  // A selector or a cluster IP would keep the node's controllers and kube-proxy busy for minutes.
  await create(`/api/v1/${place}/services`, withSpec(service, { clusterIP: 'None', selector: null }));
  await create(`/apis/discovery.k8s.io/v1/${place}/endpointslices`, slice);
  await create(`/api/v1/${place}/secrets`, tlsSecret(number));
  const ingress = withSpec(tlsIngress(number), { ingressClassName: 'rendergate' });
  await create(`/apis/networking.k8s.io/v1/${place}/ingresses`, ingress);
}

const numbers = Array.from({ length: Number(process.argv[2]) }, (_, number) => number);
const namespaces = new Set(numbers.map((number) => placeOf(number).namespace));
await inPool([...namespaces], CONCURRENT_REQUESTS, (name) => create('/api/v1/namespaces', { metadata: { name } }));
await inPool(numbers, CONCURRENT_REQUESTS, createApplication);
await client.close();
