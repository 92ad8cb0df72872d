import type { Checker } from '../../src/check/checker.js';
import { createHaproxyChecker } from '../../src/check/haproxy-checker.js';
import { inNamespace } from '../../src/config/resources/controller-resources.js';
import type { RenderConfig } from '../../src/config/render-config.js';
import { acceptsOf } from '../../src/manifests/embedded-cluster.js';
import { placesOf } from '../../src/manifests/manifest-set.js';
import { parseManifests } from '../../src/manifests/manifest.js';
import { renderedObjects } from '../../src/manifests/rendered-objects.js';
import { refKey } from '../../src/render/protocol/keys.js';
import type { ObjectEvent } from '../../src/render/protocol/messages.js';
import type { ObjectChange } from '../../src/render/protocol/objects.js';
import type { StatusPatch } from '../../src/render/protocol/status.js';
import { mergePatch } from '../../src/store/merge-patch.js';
import { type Posted, postRequest } from '../admission/posting.js';
import { LOOPBACK_NAMESERVER } from '../cases/config-copy.js';
import { configOf } from '../differential/workload.js';
import { closeAtEnd } from '../support/cleanup.js';
import { perWorker } from '../support/per-worker.js';
import { openRooted, type World } from '../support/runtime-world.js';
import { PASSED, ScriptedChecker } from '../support/scripted-checker.js';

interface Manifest {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly namespace?: string; readonly name: string };
}

const parsed = perWorker('configurations', () => new Map<string, RenderConfig>());

/** The shipped configuration with other settings. */
export function shippedWith(extraContext: object = {}, spec: object = {}): RenderConfig {
  // Sites differ in their ports, which only templates read. Parsing costs more than a render.
  const { bind, status, ...settings } = extraContext as Readonly<Record<string, unknown>>;
  const document = { extends: 'shipped', extraContext: { nameservers: [LOOPBACK_NAMESERVER], ...settings }, ...spec };
  const key = JSON.stringify(document);
  const config = parsed.get(key) ?? configOf(document);
  parsed.set(key, config);
  const ports = { ...(bind !== undefined && { bind }), ...(status !== undefined && { status }) };
  return { ...config, extraContext: mergePatch(config.extraContext, ports) as RenderConfig['extraContext'] };
}

/** Stores an object under the shipped alias of its kind. An ObjectChange is returned as it is. */
export function stored(object: object): ObjectChange {
  if ('alias' in object) return object as ObjectChange;
  const { kind, metadata } = object as Manifest;
  const alias =
    kind === 'ConfigMap' ? 'referencedConfigMaps' : `${kind.toLowerCase().replace(/s$/, 'se').replace(/cy$/, 'cie')}s`;
  return { alias, namespace: metadata.namespace ?? '', name: metadata.name, text: JSON.stringify(object) };
}

export function deleted(object: object): ObjectChange {
  return { ...stored(object), text: undefined };
}

/** The shipped configuration with a real render thread, coordinator and admission. */
export interface GatewayCluster {
  readonly world: World;
  readonly events: readonly ObjectEvent[];
  /** Takes objects or changes, and resolves when they are reconciled. */
  store(...objects: object[]): Promise<void>;
  /** A dry run. The operation is CREATE or UPDATE unless it is given. */
  review(object: object, operation?: 'DELETE'): Promise<Posted>;
  /** The variants that the templates give for the object's status. */
  status(object: object): StatusPatch | undefined;
  files(): Promise<Map<string, string>>;
  /** Stores and returns the list of adopted hosts and the records of delegates, as a leader and its watch would. */
  readBack(): Promise<readonly ObjectChange[]>;
  close(): Promise<void>;
}

/** Without a checker, every output passes. Rendered resources appear only in the `output` directory. */
export async function openCluster(
  objects: readonly object[],
  extraContext: object = {},
  checker: Checker = new ScriptedChecker(() => PASSED),
  output?: string,
  spec: object = {},
): Promise<GatewayCluster> {
  const statuses = new Map<string, string | undefined>();
  const events: ObjectEvent[] = [];
  const texts = new Map<string, string | undefined>();
  const remember = (object: object): ObjectChange => {
    const change = stored(object);
    texts.set(refKey(change), change.text);
    return change;
  };
  const ignore = (): void => undefined;
  const config = shippedWith(extraContext, spec);
  const world = await openRooted({
    config,
    objects: objects.map(remember),
    checker,
    ...(output === undefined ? {} : { output }),
    outcome: {
      accepted: ({ effects }) => {
        for (const news of effects.statuses) statuses.set(refKey(news), news.patch);
        for (const event of effects.events) events.push(event);
      },
      refused: ignore,
      deployed: ignore,
      notDeployed: ignore,
    },
  });
  return {
    world,
    events,
    store: (...changed) => world.store(...changed.map(remember)),
    review: (object, operation) => {
      const { apiVersion, kind, metadata } = object as Manifest;
      const [version, group = ''] = apiVersion.split('/').reverse();
      const oldObject: unknown = JSON.parse(texts.get(refKey(stored(object))) ?? 'null');
      return postRequest(world, {
        kind: { group, version, kind },
        namespace: metadata.namespace ?? '',
        name: metadata.name,
        operation: operation ?? (oldObject ? 'UPDATE' : 'CREATE'),
        dryRun: true,
        object: operation ? null : object,
        oldObject,
      });
    },
    status: (object) => {
      const patch = statuses.get(refKey(stored(object)));
      return patch === undefined ? undefined : (JSON.parse(patch) as StatusPatch);
    },
    files: async () => {
      const files = await world.runtime.host.request('acceptedFiles', null);
      if (files.length === 0) throw new Error(`no render is accepted: ${JSON.stringify(world.log)}`);
      return new Map(files.map(({ name, text }) => [name, text]));
    },
    readBack: async () => {
      const resource = inNamespace('rendergate', config.watchedResources).find(({ renderedIn }) => renderedIn);
      const text = await world.runtime.host.request('acceptedText', { name: resource?.renderedIn ?? '' });
      const records = resource === undefined ? [] : renderedObjects(resource, text);
      await world.store(...records.map(remember));
      return records;
    },
    close: closeAtEnd(() => world.close()),
  };
}

export function assertNoneQuarantined({ world }: GatewayCluster): void {
  const { quarantined } = world.runtime.coordinator;
  if (quarantined.length > 0) throw new Error(`quarantined: ${JSON.stringify(quarantined)}`);
}

/** Runs a test while these objects are stored. Throws if one of them is quarantined. */
export async function whileStored(cluster: GatewayCluster, objects: object[], test: () => unknown): Promise<void> {
  await cluster.store(...objects);
  try {
    assertNoneQuarantined(cluster);
    await test();
  } finally {
    await cluster.store(...objects.map(deleted));
  }
}

/** The output files for these objects. Throws if one of them is quarantined. */
export async function renderCluster(
  objects: readonly object[],
  extraContext: object = {},
  spec: object = {},
): Promise<Map<string, string>> {
  return filesOf(await openCluster(objects, extraContext, undefined, undefined, spec));
}

/** The same for objects as `rendergate render` reads them from manifests. Also throws if HAProxy refuses the output. */
export async function renderChecked(
  objects: readonly object[],
  extraContext: object = {},
  spec: object = {},
): Promise<Map<string, string>> {
  const { watchedResources, check } = shippedWith(extraContext, spec);
  const accepts = acceptsOf(inNamespace('rendergate', watchedResources));
  const changes = objects.flatMap((object) => {
    if ('alias' in object) return object as ObjectChange;
    const manifests = parseManifests(JSON.stringify(object), 'object.json');
    if (manifests.problems.length > 0) throw new Error(JSON.stringify(manifests.problems));
    return manifests.objects.flatMap((one) => placesOf(one, accepts));
  });
  return filesOf(await openCluster(changes, extraContext, createHaproxyChecker({ settings: check }), undefined, spec));
}

async function filesOf(cluster: GatewayCluster): Promise<Map<string, string>> {
  try {
    assertNoneQuarantined(cluster);
    return await cluster.files();
  } finally {
    await cluster.close();
  }
}
