import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { installChart } from '../../test/conformance/harness.js';
import { TestCluster, whyNoCluster } from '../../test/e2e/setup/test-cluster.js';
import { median } from '../statistics.js';
import { reported, type Row, skipped } from '../table.js';
import { whyNoDynamicBackends } from './controllers.js';

const NAME = 'chart-create-300-ms';
const CLIENT = 'chart-client-process.js';

/** A new Ingress in a default Helm install, where the output reaches HAProxy through `follow`. */
export async function chartRows(size = 300): Promise<readonly Row[]> {
  const obstacle = whyNoDynamicBackends() ?? whyNoCluster();
  if (obstacle !== undefined) return [skipped(NAME, obstacle)];
  const cluster = await TestCluster.start();
  try {
    await runClient(cluster, CLIENT, 'load', size);
    await installChart(cluster, 'ingressClass.name=haproxy');
    const { times, proxies } = await runClient<{ times: number[]; proxies: number }>(cluster, CLIENT, 'measure', size);
    const note = `until all ${proxies} proxies answer 200 with its certificate; median of ${times.map(Math.round).join(', ')}`;
    return [reported(NAME, median(times), 'ms', note)];
  } finally {
    await cluster.stop();
  }
}

/** Runs a program of this directory in the cluster's network, and returns the JSON that it prints. */
export async function runClient<T>(cluster: TestCluster, file: string, ...args: (string | number)[]): Promise<T> {
  const program = fileURLToPath(new URL(file, import.meta.url));
  const { stdout, stderr } = cluster.spawn(process.execPath, [program, ...args.map(String)]);
  const [output, errors] = await Promise.all([text(stdout), text(stderr)]);
  if (output === '') throw new Error(`${errors}The cluster's logs are in ${cluster.saveLogs()}`);
  return JSON.parse(output) as T;
}
