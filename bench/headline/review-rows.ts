import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { findAssets, HOW_TO_GET } from '../../test/e2e/setup/assets.js';
import { CLI } from '../../test/support/project.js';
import { compared } from '../comparison.js';
import { inTurn, range } from '../creation/applications.js';
import { type Manifest, placeOf, withoutClusterIp } from '../data.js';
import { median } from '../statistics.js';
import { type Row, skipped } from '../table.js';
import { tlsCluster, tlsIngress } from '../tls/data.js';
import { type ApiServer, withApiServer } from '../tls/live-cluster.js';
import { configWith, serve, type Server, startChecker } from '../tls/server.js';
import { LAST_RELEASE, lastReleaseProgram } from './last-release.js';

const SIZE = 1_000;
const WARM_UPS = 30;
/** Its value selects the server that reviews an Ingress. */
const LABEL = 'reviewed-by';

interface Workload {
  readonly name: string;
  readonly pairs: number;
  /** The reviews of one sample follow each other at once. */
  readonly reviewsPerSample: number;
  /** Relative to the last release. */
  readonly atMost: number;
}

const WORKLOADS: readonly Workload[] = [
  { name: 'review-after-pause', pairs: 40, reviewsPerSample: 1, atMost: 1.1 },
  { name: 'review-in-sequence', pairs: 15, reviewsPerSample: 10, atMost: 1.1 },
];
/** Before each sample. Both servers are idle by then. */
const PAUSE_MS = 400;

/** Reviews through a real API server, by this checkout and the last release in turn. Each has its checker in a sidecar. */
export async function reviewRows(): Promise<readonly Row[]> {
  const assets = findAssets();
  if (assets === undefined)
    return WORKLOADS.map(({ name }) => skipped(name, `there is no control plane: ${HOW_TO_GET}`));
  return withApiServer(assets, async (api) => {
    const reviews = WORKLOADS.reduce((sum, { pairs, reviewsPerSample }) => sum + pairs * reviewsPerSample, WARM_UPS);
    await api.store.create(tlsCluster(SIZE, reviews).map(withoutClusterIp));
    const servers = { ours: await startWebhook(api, CLI), theirs: await startWebhook(api, lastReleaseProgram()) };
    const unreviewed = range(SIZE, reviews);
    for (const number of unreviewed.splice(0, WARM_UPS)) {
      await timeReview(api, servers.ours, number);
      await timeReview(api, servers.theirs, number);
    }
    const rows: Row[] = [];
    for (const workload of WORKLOADS) rows.push(await compare(workload, api, servers, unreviewed));
    return rows;
  });
}

type Side = 'ours' | 'theirs';

async function compare(
  workload: Workload,
  api: ApiServer,
  servers: Record<Side, Server>,
  unreviewed: number[],
): Promise<Row> {
  const { name, pairs, reviewsPerSample } = workload;
  const sides: readonly Side[] = ['ours', 'theirs'];
  const samples: Record<Side, number[]> = { ours: [], theirs: [] };
  for (let pair = 0; pair < pairs; pair++) {
    const numbers = unreviewed.splice(0, reviewsPerSample);
    for (const side of sides) {
      await sleep(PAUSE_MS);
      samples[side].push(median(await inTurn(numbers, (number) => timeReview(api, servers[side], number))));
    }
  }
  // The log follows the answer.
  await sleep(PAUSE_MS);
  for (const side of sides) assertChecked(servers[side], pairs * reviewsPerSample);
  const row = compared(name, { ...samples, unit: 'ms' }, workload, `dry-run creates at ${SIZE} Ingresses`);
  return { ...row, peer: `release ${LAST_RELEASE.version}` };
}

/** A dry run, so that both servers judge the same change of the same cluster. Rejects if it is denied. */
async function timeReview({ store }: ApiServer, server: Server, number: number): Promise<number> {
  const ingress = tlsIngress(number);
  const metadata = { ...(ingress['metadata'] as Manifest), labels: { [LABEL]: String(server.pid) } };
  const path = `/apis/networking.k8s.io/v1/namespaces/${placeOf(number).namespace}/ingresses?dryRun=All`;
  const started = performance.now();
  await store.client.json({ method: 'POST', path, body: { ...ingress, metadata } });
  return performance.now() - started;
}

/** A review that needs no check would be faster. */
function assertChecked({ log }: Server, count: number): void {
  const reviews = log.lines.filter(({ msg }) => msg === 'review').slice(-count);
  const checked = reviews.filter(({ checkerRuns }) => checkerRuns === 1);
  if (checked.length < count) throw new Error(`only ${checked.length} of ${count} reviews ran a check`);
}

async function startWebhook({ plane }: ApiServer, cli: string): Promise<Server> {
  const checker = ['--checker-socket', await startChecker(cli)];
  const server = await serve({ cli, config: configWith({}), args: ['--kubeconfig', plane.kubeconfig, ...checker] });
  plane.mustKubectl(['create', '-f', '-'], JSON.stringify(webhookFor(server)));
  return server;
}

function webhookFor({ pid, port, ca }: Server): Manifest {
  const webhook = {
    name: 'bench.rendergate.dev',
    admissionReviewVersions: ['v1'],
    sideEffects: 'NoneOnDryRun',
    clientConfig: { url: `https://127.0.0.1:${port}/validate`, caBundle: readFileSync(ca, 'base64') },
    objectSelector: { matchLabels: { [LABEL]: String(pid) } },
    rules: [
      { apiGroups: ['networking.k8s.io'], apiVersions: ['v1'], operations: ['CREATE'], resources: ['ingresses'] },
    ],
  };
  return {
    apiVersion: 'admissionregistration.k8s.io/v1',
    kind: 'ValidatingWebhookConfiguration',
    metadata: { name: `server-${pid}` },
    webhooks: [webhook],
  };
}
