import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { findAssets, HOW_TO_GET } from '../../test/e2e/setup/assets.js';
import { buildRelease, PROGRAM, whyNoRelease } from '../../test/e2e/setup/released.js';
import { CLI } from '../../test/support/project.js';
import { type Manifest, placeOf, withoutClusterIp } from '../data.js';
import { median, medianRatio } from '../statistics.js';
import { atMost, type Row, skipped } from '../table.js';
import { tlsCluster, tlsIngress } from '../tls/data.js';
import { type ApiServer, withApiServer } from '../tls/live-cluster.js';
import { configWith, serve, type Server, startChecker } from '../tls/server.js';

/** The last commit in which a check had to wait for HAProxy to start. */
const BASELINE = '4fff9293';
const SIZE = 1_000;
const WARM_UPS = 30;
const PAIRS = 30;
const PAUSE_MS = 500;
/** Its value selects the server that reviews an Ingress. */
const LABEL = 'reviewed-by';

/** Single reviews through a real API server, by this checkout and the baseline in turn. */
export async function pauseRows(names: readonly string[]): Promise<readonly Row[]> {
  const assets = findAssets();
  if (assets === undefined) return names.map((name) => skipped(name, `there is no control plane: ${HOW_TO_GET}`));
  const obstacle = whyNoRelease(BASELINE);
  if (obstacle !== undefined) return names.map((name) => skipped(name, obstacle));
  const baseline = join(buildRelease(BASELINE), PROGRAM);
  return withApiServer(assets, async (api) => {
    await api.store.create(tlsCluster(SIZE, WARM_UPS + PAIRS).map(withoutClusterIp));
    const rows: Row[] = [];
    for (const name of names) {
      const hasSidecar = name.endsWith('-socket');
      const ours = await startWebhook(api, CLI, hasSidecar);
      const theirs = await startWebhook(api, baseline, hasSidecar);
      rows.push(await compare(name, api, ours, theirs));
      await Promise.all([ours.stop('SIGTERM'), theirs.stop('SIGTERM')]);
    }
    return rows;
  });
}

async function compare(name: string, api: ApiServer, ours: Server, theirs: Server): Promise<Row> {
  for (let number = SIZE; number < SIZE + WARM_UPS; number++) {
    await timeReview(api, ours, number);
    await timeReview(api, theirs, number);
  }
  const now: number[] = [];
  const before: number[] = [];
  for (let number = SIZE + WARM_UPS; now.length < PAIRS; number++) {
    await sleep(PAUSE_MS);
    now.push(await timeReview(api, ours, number));
    await sleep(PAUSE_MS);
    before.push(await timeReview(api, theirs, number));
  }
  // The log follows the answer.
  await sleep(PAUSE_MS);
  const forClient = `${median(now).toFixed(1)} ms against ${median(before).toFixed(1)} ms`;
  const inServer = `${serverMs(ours).toFixed(1)} against ${serverMs(theirs).toFixed(1)} in the server`;
  const note = `${forClient}, ${inServer}; medians of ${PAIRS} at ${SIZE} Ingresses`;
  return atMost(name, medianRatio(now, before), 0.75, `x ${BASELINE}`, note);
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

/** The median of the timed reviews, by the server's log. Throws unless HAProxy has checked each. */
function serverMs({ log }: Server): number {
  const reviews = log.lines.filter(({ msg }) => msg === 'review').slice(-PAIRS);
  const checked = reviews.filter(({ checkerRuns }) => checkerRuns === 1);
  if (checked.length < PAIRS) throw new Error(`only ${checked.length} of ${PAIRS} reviews ran a check`);
  return median(checked.map(({ totalMs }) => Number(totalMs)));
}

async function startWebhook({ plane }: ApiServer, cli: string, hasSidecar: boolean): Promise<Server> {
  const checker = hasSidecar ? ['--checker-socket', await startChecker(cli)] : [];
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
