// What `status` and the alerts must say about an outage (docs/guides/status.md#partial-failures).
import { execFile } from 'node:child_process';
import type { StatusReport } from '../../src/tools/status/report.js';
import { CLI } from '../support/project.js';
import { firingAlerts, scrape, type Scrape } from './alerts.js';
import type { Install } from './install.js';
import type { Outage } from './outage.js';
import { NAMESPACE, type ProxyPod, type ServerPod } from './pods.js';

/** Patterns for a line of each. */
interface Sign {
  readonly status: string;
  readonly alert: string;
}

/** One line for each problem, warning and gap. */
export function statusLines({ plane }: Install): Promise<readonly string[]> {
  const args = [CLI, 'status', `--kubeconfig=${plane.kubeconfig}`, `--install-namespace=${NAMESPACE}`, '--output=json'];
  return new Promise((resolve) => {
    execFile(process.execPath, args, (_, stdout, stderr) => {
      if (stdout === '') return resolve([`status failed: ${stderr}`]);
      const { problems, warnings, gaps } = JSON.parse(stdout) as StatusReport;
      const findings = [...problems, ...warnings].map(({ subject, type, cause }) => `${subject}: ${type}: ${cause}`);
      resolve([...findings, ...gaps]);
    });
  });
}

/** What is not said about the outage at present. */
export async function missingSigns(outage: Outage, healthy: Scrape): Promise<readonly string[]> {
  const { install } = outage;
  const signs = [...signsOf(outage)];
  if (signs.length === 0) return [];
  const alerts = await firingAlerts(install, healthy, await scrape(install));
  const missingAlerts = signs.flatMap(({ alert }) => unmatched('alert', alert, alerts));
  // `status` asks the Pods through the API server.
  if (missingAlerts.length > 0 || !outage.hasControlPlane) return missingAlerts;
  const lines = await statusLines(install);
  return signs.flatMap(({ status }) => unmatched('line of status', status, lines));
}

function unmatched(what: string, pattern: string, lines: readonly string[]): readonly string[] {
  const isFound = lines.some((line) => new RegExp(pattern).test(line));
  return isFound ? [] : [`no ${what} matches /${pattern}/ among: ${lines.join(' | ')}`];
}

function* signsOf(outage: Outage): Generator<Sign> {
  const { servers, proxies } = outage.install;
  for (const server of servers) yield* signsOfServer(server, outage);
  for (const proxy of proxies) yield* signsOfProxy(proxy, outage);
  if (outage.hits('secret-writes') && servers.some((server) => outage.canLead(server)))
    yield { status: ': not storing', alert: 'RendergatePublicationUnstored' };
}

function* signsOfServer(pod: ServerPod, outage: Outage): Generator<Sign> {
  if (!outage.works(pod.server)) {
    yield signOf(pod, 'not ready', 'RendergateServerDown');
    return;
  }
  if (!outage.works(pod.checker)) yield signOf(pod, 'check failing', 'RendergateCheckerDown');
  if (!outage.reachesApi(pod) || outage.hits('writes')) yield signOf(pod, 'cannot lead', 'RendergateLeaseUnreachable');
  else if (outage.is(pod.api, 'slow')) yield { status: `${pod.name}.*: slow API server`, alert: 'RendergateApiSlow' };
}

function* signsOfProxy(pod: ProxyPod, outage: Outage): Generator<Sign> {
  const isReady = outage.works(pod.haproxy);
  if (!isReady) yield signOf(pod, 'not ready', 'RendergateProxyDown');
  if (!outage.works(pod.follower)) {
    yield signOf(pod, isReady ? 'follower down' : 'not ready', 'RendergateFollowerDown');
    return;
  }
  if (!outage.works(pod.api)) yield signOf(pod, '.*API server', 'RendergateProxyApiUnreachable');
  for (const link of pod.streams.values()) {
    if (!outage.works(link)) yield signOf(pod, `.*${link.address}`, 'RendergateProxyServerUnreachable');
  }
}

function signOf({ name }: ServerPod | ProxyPod, status: string, alert: string): Sign {
  return { status: `${name}.*: ${status}`, alert: `${alert}".*pod="${name}"` };
}
