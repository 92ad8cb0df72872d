import { type ConfigRevision, parseRevisionNote, REVISION_CHECK } from '../../app/iterations/config-revision.js';
import { NAME } from '../../install/manifest.js';
import { groupBy } from '../../util/group-by.js';
import type { Install } from '../live/install.js';
import { askPod, listPods, notReady, type Pod, readyChecks } from './pods.js';
import type { Findings, Problem, ServerStatus } from './report.js';

interface Condition {
  readonly type: string;
  /** The entry of /readyz whose note is the cause. */
  readonly check?: string;
  /** The metric that is 1 while it holds. Without one, the note alone shows that it holds. */
  readonly gauge?: string;
  readonly cause?: string;
  readonly fix: string;
}

const CONDITIONS: readonly Condition[] = [
  {
    type: 'configuration refused',
    check: 'render-config',
    gauge: 'rendergate_config_rejected',
    fix: 'correct the setting or template, or roll the change back; rendergate config --check tests it first',
  },
  {
    type: 'not publishing',
    check: 'reconcile',
    gauge: 'rendergate_reconcile_failing',
    fix: 'remove the cause; the server retries by itself, and its log has the whole message',
  },
  {
    type: 'webhook inactive',
    gauge: 'rendergate_webhook_unarmed',
    cause: 'the webhook has no rules, so changes are admitted without a review',
    fix: "apply the install again if its ValidatingWebhookConfiguration is gone, and see the leader's log",
  },
  { type: 'cannot review', check: 'render-graph', fix: 'wait for the render; if it does not end, see the log' },
  { type: 'cannot watch', check: 'sources', fix: "check the API server and the server's RBAC rules" },
  { type: 'missing permission', check: 'permissions', fix: 'apply the RBAC rules of this version' },
  { type: 'check failing', check: 'checker', fix: 'see the logs of the server and of its checker container' },
];

export async function serverFindings(install: Install): Promise<Findings<ServerStatus>> {
  const [pods, leader] = await Promise.all([listPods(install, 'server'), leaderOf(install)]);
  const inspected = await Promise.all((pods ?? []).map((pod) => inspect(install, pod, leader)));
  const problems = merged(inspected.flatMap((one) => one.problems));
  const [subject, list] = [`Deployment ${NAME}`, `see kubectl -n ${install.namespace} get deployments,pods`];
  if (pods?.length === 0)
    problems.push({ subject, type: 'no server', cause: 'changes are neither reviewed nor published', fix: list });
  else if (pods !== undefined && leader !== undefined && !pods.some(({ name }) => isHolder(name, leader)))
    problems.push({ subject, type: 'no leader', cause: 'changes are not published', fix: "see the servers' logs" });
  return { items: inspected.map(({ server }) => server), problems };
}

/** The holder of the Lease, which is empty if there is none. */
function leaderOf(install: Install): Promise<string | undefined> {
  const path = `/apis/coordination.k8s.io/v1/namespaces/${install.namespace}/leases/${NAME}`;
  return install.attempt('the Lease', async () => {
    const { spec } = await install.client.json<{ readonly spec?: { readonly holderIdentity?: string } }>({ path });
    return spec?.holderIdentity ?? '';
  });
}

function isHolder(pod: string, identity: string): boolean {
  return identity === pod || identity.startsWith(`${pod}_`);
}

async function inspect(
  install: Install,
  pod: Pod,
  leader = '',
): Promise<{ readonly server: ServerStatus; readonly problems: readonly Problem[] }> {
  const { name, ready, restarts } = pod;
  const [checks, metrics] = await Promise.all([readyChecks(install, pod), askPod(install, pod, '/metrics')]);
  const holding = CONDITIONS.flatMap(({ type, check = '', gauge, cause = checks?.get(check)?.note, fix }) => {
    const holds = gauge === undefined ? cause !== undefined : metrics?.includes(`\n${gauge} 1\n`) === true;
    return holds ? { subject: `Pod ${name}`, type, cause: cause ?? 'see its log', fix } : [];
  });
  const newest = parseRevisionNote(checks?.get(REVISION_CHECK)?.note);
  const isRefused = holding.some(({ type }) => type === 'configuration refused');
  if (ready && newest?.state === 'pending' && !isRefused) holding.push(pendingProblem(name, newest));
  const inUse = checks?.get('render-config');
  const configuration = inUse && (inUse.passes ? (inUse.note?.split(' is in use;')[0] ?? 'in use') : 'none');
  const isFailing = [...(checks?.values() ?? [])].some(({ passes }) => !passes);
  return {
    server: { name, ready, restarts, leader: isHolder(name, leader), configuration, newest },
    problems: ready && !isFailing ? holding : [notReady(install, pod, checks), ...holding],
  };
}

export function pendingProblem(pod: string, { source, revision }: ConfigRevision): Problem {
  const [cause, fix] =
    revision === 'unknown'
      ? [`it cannot read ${source}`, 'check that the object exists, and apply the RBAC rules of this version']
      : [`the newest content of ${source} is not served yet`, "run rendergate wait; if it fails, see the server's log"];
  return { subject: `Pod ${pod}`, type: 'configuration pending', cause, fix };
}

/** Replicas mostly report the same problem. */
function merged(problems: readonly Problem[]): Problem[] {
  return [...groupBy(problems, ({ type, cause }) => `${type}\0${cause}`).values()].map((same) => ({
    ...(same[0] as Problem),
    subject: same.map(({ subject }) => subject).join(', '),
  }));
}
