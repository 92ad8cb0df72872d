// What the defaults of this release do to the objects that the previous one serves (docs/guides/upgrade.md#new-defaults).
import { acceptedDigestOf, lossDigest } from '../../app/accepted/config-digest.js';
import { parseConfigSource } from '../../app/accepted/config-source.js';
import { apiClient, type KubeOptions, readsCluster } from '../../app/startup/kube-options.js';
import { ignoreMissing } from '../../cluster/client/api-error.js';
import { objectPath } from '../../cluster/client/object-path.js';
import type { RenderConfig } from '../../config/render-config.js';
import { HOST_OWNERSHIP, NEW_DEFAULTS } from '../../config/shipped-contract.js';
import { readValue } from '../../config/source/source-document.js';
import type { InputOptions } from '../../input/options.js';
import { singleLine, warn } from '../../input/summary.js';
import type { OfflineCluster } from '../../manifests/offline-cluster.js';
import { refLabel } from '../../render/protocol/keys.js';
import { adoptsHosts, sharedHostsOf } from '../adopted-hosts.js';
import { copyCluster, withObjects } from '../cluster-copy.js';
import type { LoadedConfig } from '../config-loader.js';
import { assumeKeys } from '../diff/assumed-objects.js';
import { withinNamespacesOf } from '../diff/plan/live-inputs.js';
import { findInstall, Install } from '../live/install.js';
import { readOnlyInputs } from '../live/read-only-inputs.js';
import type { Engine, EngineOptions } from '../offline/engine.js';
import { withEngine } from '../offline/with-engine.js';

type Options = InputOptions & KubeOptions;

interface Effects {
  /** One line for each object and cause. */
  readonly closed: readonly string[];
  readonly changed: readonly string[];
  readonly adopted: readonly string[];
}

/** It depends on no object and no setting, so no tenant can invalidate it, and no earlier acceptance equals it. */
const ACCEPTANCE = lossDigest({ kind: 'shipped' }, { [NEW_DEFAULTS.setting]: NEW_DEFAULTS.release });

/** Returns the exit code: 1 if an object would be closed and that is not accepted, and 2 if objects could not be read. */
export async function checkNewDefaults(options: Options, { config, text, file }: LoadedConfig): Promise<number> {
  // Only the shipped templates have the setting.
  if (config.extraContext[HOST_OWNERSHIP.setting] === undefined) return 0;
  const gaps = new Set<string>();
  const effects = await (readsCluster(options) ? inCluster(options, config, gaps) : inManifests(options, config, gaps));
  if (effects === undefined) return 0;
  const isAccepted = acceptedDigestOf(readValue(text, file).value) === ACCEPTANCE;
  process.stdout.write(`${reportLines(effects, isAccepted).map(singleLine).join('\n')}\n`);
  for (const gap of gaps) warn(`the new defaults may affect more objects: ${gap}`);
  if (effects.closed.length > 0 && !isAccepted) return 1;
  return gaps.size > 0 ? 2 : 0;
}

async function inManifests(options: Options, config: RenderConfig, gaps: Set<string>): Promise<Effects> {
  const { result } = await withObjects(options, config, (cluster, _, unread = new Set()) => {
    for (const gap of unread) gaps.add(gap);
    return effectsOn(cluster, config, readOnlyInputs(undefined, gaps));
  });
  return result;
}

/** Undefined if nothing is installed, or if the install has these defaults already. */
async function inCluster(options: Options, config: RenderConfig, gaps: Set<string>): Promise<Effects | undefined> {
  const client = await apiClient(options);
  try {
    const namespace = options.installNamespace ?? (await findInstall(client));
    if (namespace === undefined) return undefined;
    const install = new Install(client, namespace);
    const path = objectPath({ apiVersion: 'v1', resource: 'configmaps' }, namespace, HOST_OWNERSHIP.marker);
    // The previous release has no permission to read it.
    if (await client.json({ path }).catch(() => undefined)) return undefined;
    const old = await install.acceptedSource().catch(ignoreMissing);
    if (old === undefined) return undefined;
    const readable = withinNamespacesOf(parseConfigSource(old), config);
    const cluster = await copyCluster(client, readable, options, { namespace, userNamespace: client.namespace, gaps });
    return await effectsOn(cluster, config, readOnlyInputs(await install.quarantine(), gaps));
  } finally {
    await client.close();
  }
}

async function effectsOn(
  cluster: OfflineCluster,
  config: RenderConfig,
  inputs: Pick<EngineOptions, 'quarantine' | 'urls'>,
): Promise<Effects> {
  const extraContext = { ...config.extraContext, [NEW_DEFAULTS.setting]: NEW_DEFAULTS.release };
  const withKeys = await assumeKeys({ ...config, extraContext });
  return withEngine({ ...withKeys, ...inputs, cluster, isUnchecked: true }, async (engine) => {
    // Some hosts get their owner only once the wildcard above them is adopted.
    await engine.readBack();
    return {
      closed: linesOf(engine, NEW_DEFAULTS.closedReason),
      changed: linesOf(engine, NEW_DEFAULTS.changedReason),
      adopted: adoptsHosts(config) ? await adoptedLines(engine) : [],
    };
  });
}

function linesOf({ events }: Engine, wanted: string): string[] {
  const lines = events
    .filter(({ reason }) => reason === wanted)
    .map((event) => `${refLabel(event)}: ${event.message.replace(`${event.namespace}/${event.name}: `, '')}`);
  return [...new Set(lines)].sort();
}

async function adoptedLines(engine: Engine): Promise<string[]> {
  return Object.entries(await sharedHostsOf(engine)).map(([host, namespaces]) => `${host}: ${namespaces.join(', ')}`);
}

function reportLines({ closed, changed, adopted }: Effects, isAccepted: boolean): string[] {
  const section = (title: string, lines: readonly string[]): string[] =>
    lines.length === 0 ? [] : [title, ...lines.map((line) => `  ${line}`)];
  const advice = isAccepted
    ? 'acceptLoss accepts that they are closed.'
    : `Correct the closed objects first. If they may be closed, set the chart value acceptLoss to ${ACCEPTANCE}`;
  return [
    ...section('These hosts stay shared, and other namespaces can no longer join them:', adopted),
    ...section(`The new defaults change these objects, which ${NEW_DEFAULTS.release} serves:`, changed),
    ...section(`The new defaults close these objects, which ${NEW_DEFAULTS.release} serves:`, closed),
    closed.length === 0 ? 'The new defaults close nothing.' : advice,
  ];
}
