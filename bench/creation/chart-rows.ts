import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { installChart } from '../../test/conformance/harness.js';
import { TestCluster, whyNoCluster } from '../../test/e2e/setup/test-cluster.js';
import { median } from '../statistics.js';
import { reported, type Row, skipped } from '../table.js';
import { whyNoDynamicBackends } from './controllers.js';

const NAME = 'chart-create-300-ms';
const CLIENT = fileURLToPath(new URL('./chart-client-process.js', import.meta.url));

/** A new Ingress in a default Helm install, where the output reaches HAProxy through Secrets and `follow`. */
export async function chartRows(size = 300): Promise<readonly Row[]> {
  const obstacle = whyNoDynamicBackends() ?? whyNoCluster();
  if (obstacle !== undefined) return [skipped(NAME, obstacle)];
  const cluster = await TestCluster.start();
  try {
    const run = async (step: string): Promise<string> => {
      const { stdout, stderr } = cluster.spawn(process.execPath, [CLIENT, step, String(size)]);
      const [output, errors] = await Promise.all([text(stdout), text(stderr)]);
      if (output === '') throw new Error(`${errors}The cluster's logs are in ${cluster.saveLogs()}`);
      return output;
    };
    await run('load');
    await installChart(cluster, 'ingressClass.name=haproxy');
    const { times, proxies } = JSON.parse(await run('measure')) as { times: number[]; proxies: number };
    const note = `until all ${proxies} proxies answer 200 with its certificate; median of ${times.map(Math.round).join(', ')}`;
    return [reported(NAME, median(times), 'ms', note)];
  } finally {
    await cluster.stop();
  }
}
