// Usage: pod-process.js NAME. Runs on the node, creates a Pod as the proxies' Deployment would, and prints the seconds
// until it is Ready.
import { createInterface } from 'node:readline';
import type { V1Deployment, V1Pod } from '@kubernetes/client-node';
import { ApiClient } from '../../src/cluster/client/api-client.js';

const PODS = '/api/v1/namespaces/rendergate/pods';
const DEPLOYMENT = '/apis/apps/v1/namespaces/rendergate/deployments/rendergate-haproxy';
const LIMIT_MS = 180_000;

function isReady({ status }: V1Pod): boolean {
  return status?.conditions?.some((one) => one.type === 'Ready' && one.status === 'True') === true;
}

async function secondsUntilReady(client: ApiClient, name: string): Promise<number> {
  const template = (await client.json<V1Deployment>({ path: DEPLOYMENT })).spec?.template;
  const body = { ...template, metadata: { ...template?.metadata, name } };
  const query = { watch: 'true', resourceVersion: '0', fieldSelector: `metadata.name=${name}` };
  const events = await client.stream({ path: PODS, query }, LIMIT_MS);
  const started = performance.now();
  await client.json({ method: 'POST', path: PODS, body });
  for await (const line of createInterface(events)) {
    if (isReady((JSON.parse(line) as { readonly object: V1Pod }).object)) return (performance.now() - started) / 1000;
  }
  throw new Error(`the Pod ${name} did not become Ready`);
}

const seconds = await secondsUntilReady(new ApiClient(), process.argv[2] ?? '');
process.stdout.write(`${seconds}\n`, () => process.exit(0));
