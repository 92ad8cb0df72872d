import { setTimeout as delay } from 'node:timers/promises';
import type { ConfigRevision } from '../../app/iterations/config-revision.js';
import { apiClient } from '../../app/startup/kube-options.js';
import type { ApiClient } from '../../cluster/client/api-client.js';
import { UsageError } from '../../util/usage-error.js';
import type { KubeOptions } from '../../app/startup/kube-options.js';
import { findInstall, Install, NO_INSTALL } from '../live/install.js';
import { followerFindings } from './followers.js';
import { attentionLines } from './format.js';
import { listPods } from './pods.js';
import { proxyFindings } from './proxies.js';
import type { Problem, ServerStatus } from './report.js';
import { pendingProblem, serverFindings } from './servers.js';

export interface WaitOptions extends KubeOptions {
  readonly installNamespace?: string;
  /** Seconds. */
  readonly timeout: number;
  readonly inCluster?: boolean;
  readonly unlessDown?: boolean;
}

interface Progress {
  readonly problems: readonly Problem[];
  readonly gaps: readonly string[];
  /** Waiting longer would not help. */
  readonly isFinal: boolean;
  /** What to say if nothing needs attention. */
  readonly success?: string;
}

const NOT_WAITED =
  'No server is Ready, so the configuration is stored but not served. Run rendergate wait once they are back.';
const POLL_MS = 500;
/** The problems of servers that keep a configuration from being served. Others, and those of tenants, are left to `status`. */
const BLOCKING = new Set(['no server', 'no leader', 'configuration pending', 'configuration refused']);

/** Waits until every Ready proxy runs an output of the configuration that is stored in the cluster. */
export async function wait(options: WaitOptions): Promise<void> {
  const client = await apiClient(options);
  const { problems, gaps, success } = await awaitServed(client, options).finally(() => client.close());
  const lines = attentionLines(problems, gaps).slice(1);
  process.stdout.write(`${lines.length === 0 ? success : lines.join('\n')}\n`);
  process.exitCode = problems.length > 0 ? 1 : gaps.length > 0 ? 2 : 0;
}

async function awaitServed(client: ApiClient, options: WaitOptions): Promise<Progress> {
  const { installNamespace, timeout, inCluster, unlessDown } = options;
  const namespace = installNamespace ?? (await findInstall(client));
  if (namespace === undefined) throw new UsageError(NO_INSTALL);
  if (unlessDown === true && (await isDown(new Install(client, namespace))))
    return { problems: [], gaps: [], isFinal: true, success: NOT_WAITED };
  const deadline = performance.now() + timeout * 1000;
  for (;;) {
    const install = new Install(client, namespace, inCluster);
    const progress = await progressOf(install);
    if (progress.isFinal || install.isForbidden || performance.now() > deadline) return progress;
    await delay(POLL_MS);
  }
}

async function isDown(install: Install): Promise<boolean> {
  return (await listPods(install, 'server'))?.every(({ ready }) => !ready) ?? false;
}

/** The proxies are asked last, so that the publication which they are compared with has the configuration. */
async function progressOf(install: Install): Promise<Progress> {
  const servers = await serverFindings(install);
  const active = servers.items.filter(({ ready, leader }) => ready || leader);
  const behind = (await Promise.all(active.map((server) => lagOf(install, server)))).flat();
  const blocking = servers.problems.filter(({ type }) => BLOCKING.has(type));
  if (behind.length + blocking.length + install.gaps.size > 0) {
    const isRefused = behind.length === 0 && active.some(({ newest }) => newest?.state === 'refused');
    // A server of the previous image may refuse what its successor accepts.
    const isFinal = isRefused && !servers.isRolling;
    return { problems: behind.length > 0 ? behind : blocking, gaps: [...install.gaps], isFinal };
  }
  if (!(await install.hasProxy())) {
    const { items, problems } = await followerFindings(install, servers.leader);
    const success =
      items.length > 0
        ? 'Every connected follower has loaded the configuration.'
        : 'The configuration is published. No follower is connected.';
    return { problems, gaps: [...install.gaps], isFinal: problems.length + install.gaps.size === 0, success };
  }
  const proxies = await proxyFindings(install, servers.leader);
  const isServing = proxies.items.some(({ ready }) => ready);
  const problems = proxies.problems.filter(({ type }) => !isServing || type !== 'not ready');
  const success = 'Every proxy serves the configuration.';
  return { problems, gaps: [...install.gaps], isFinal: problems.length + install.gaps.size === 0, success };
}

/** A server cannot know that its watch is behind. */
async function lagOf(install: Install, { name, newest }: ServerStatus): Promise<readonly Problem[]> {
  if (newest === undefined) {
    install.gaps.add(`Pod ${name} does not say which configuration it serves`);
    return [];
  }
  const stored = await storedRevision(install, newest);
  return stored === undefined || stored === newest.revision ? [] : [pendingProblem(name, newest)];
}

function storedRevision(install: Install, { source }: ConfigRevision): Promise<string | undefined> {
  const isConfigMap = source.startsWith('configmaps/');
  const path = `${isConfigMap ? '/api/v1' : '/apis/rendergate.dev/v1alpha1'}/namespaces/${install.namespace}/${source}`;
  return install.attempt(source, async () => {
    type Stored = { readonly metadata: { readonly resourceVersion: string; readonly generation?: number } };
    const { metadata } = await install.client.json<Stored>({ path });
    return isConfigMap ? metadata.resourceVersion : String(metadata.generation);
  });
}
