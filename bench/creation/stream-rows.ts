import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { installChartOf } from '../../test/conformance/harness.js';
import { buildRelease, whyNoRelease } from '../../test/e2e/setup/released.js';
import { TestCluster, whyNoCluster } from '../../test/e2e/setup/test-cluster.js';
import { PROJECT_ROOT } from '../../test/support/project.js';
import { median, medianRatio } from '../statistics.js';
import { atMost, reported, type Row, skipped } from '../table.js';

/** The last release whose proxies got everything from Secrets. */
const BASELINE = '4fff9293';
const SIZE = 1_000;
/** As many seconds as a write can be put off. */
const CHANGES = 300;

interface Measured {
  readonly times: readonly number[];
  readonly bytes: number;
}

/** One endpoint change a second in two default Helm installs, this checkout's and the baseline's, half a second apart. */
export async function streamRows(names: readonly [string, string]): Promise<readonly Row[]> {
  const obstacle = whyNoCluster() ?? whyNoRelease(BASELINE);
  if (obstacle !== undefined) return names.map((name) => skipped(name, obstacle));
  const clusters: TestCluster[] = [];
  const install = async (checkout: string): Promise<TestCluster> => {
    const cluster = await TestCluster.start();
    clusters.push(cluster);
    await runClient(cluster, 'stream-load-process.js', SIZE);
    await installChartOf(checkout, cluster, 'ingressClass.name=haproxy');
    await cluster.eventually(() => assertStatusesWritten(cluster));
    return cluster;
  };
  try {
    const ours = await install(PROJECT_ROOT);
    const theirs = await install(buildRelease(BASELINE));
    return rowsOf(names, ...(await Promise.all([measure(ours, 0), measure(theirs, 500)])));
  } finally {
    await Promise.all(clusters.map((cluster) => cluster.stop()));
  }
}

async function assertStatusesWritten(cluster: TestCluster): Promise<void> {
  const addresses = await cluster.kubectl(['get', 'ingresses', '-A', '-o=jsonpath={..loadBalancer.ingress[0].ip}']);
  if (addresses.split(' ').length < SIZE) throw new Error('some Ingresses have no address');
}

function measure(cluster: TestCluster, phaseMs: number): Promise<Measured> {
  return runClient(cluster, 'stream-client-process.js', SIZE, CHANGES, phaseMs);
}

function rowsOf([bytesRow, timeRow]: readonly [string, string], now: Measured, before: Measured): readonly Row[] {
  const kilobytes = ({ bytes }: Measured): string => (bytes / CHANGES / 1000).toFixed(1);
  const milliseconds = ({ times }: Measured): string => median(times).toFixed(1);
  const method = `${CHANGES} changes at ${SIZE} Ingresses`;
  const bytesNote = `${kilobytes(now)} kB against ${kilobytes(before)} kB for each of ${method}`;
  const timeNote = `${milliseconds(now)} ms against ${milliseconds(before)} ms until both proxies; medians of ${method}`;
  return [
    atMost(bytesRow, now.bytes / before.bytes, 0.1, `x ${BASELINE}`, bytesNote),
    reported(timeRow, medianRatio(now.times, before.times), `x ${BASELINE}`, timeNote),
  ];
}

/** Runs a program of this directory in the cluster's network, and returns the JSON that it prints. */
async function runClient<T>(cluster: TestCluster, file: string, ...args: (string | number)[]): Promise<T> {
  const program = fileURLToPath(new URL(file, import.meta.url));
  const { stdout, stderr } = cluster.spawn(process.execPath, [program, ...args.map(String)]);
  const [output, errors] = await Promise.all([text(stdout), text(stderr)]);
  if (output === '') throw new Error(`${errors}The cluster's logs are in ${cluster.saveLogs()}`);
  return JSON.parse(output) as T;
}
