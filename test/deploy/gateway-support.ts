import type { Checker } from '../../src/check/checker.js';
import type { RenderConfig } from '../../src/config/render-config.js';
import { refKey } from '../../src/render/protocol/keys.js';
import type { ObjectEvent } from '../../src/render/protocol/messages.js';
import type { ObjectChange } from '../../src/render/protocol/objects.js';
import type { StatusPatch } from '../../src/render/protocol/status.js';
import { HELPERS } from '../../src/template/helpers.js';
import { type Posted, postRequest } from '../admission/posting.js';
import { LOOPBACK_NAMESERVER } from '../cases/config-copy.js';
import { configOf } from '../differential/workload.js';
import { freePorts } from '../support/free-ports.js';
import { serveFiles } from '../support/haproxy.js';
import { openRooted, type World } from '../support/runtime-world.js';
import { PASSED, ScriptedChecker } from '../support/scripted-checker.js';
import { type Answer, type Ask, send } from './site.js';

export * from './gateway-objects.js';

interface Manifest {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly namespace?: string; readonly name: string };
}

/** The shipped configuration with other settings. */
export function shippedWith(extraContext: object = {}, spec: object = {}): RenderConfig {
  return configOf({
    extends: 'shipped',
    extraContext: { nameservers: [LOOPBACK_NAMESERVER], ...extraContext },
    ...spec,
  });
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
  const world = await openRooted({
    config: shippedWith(extraContext, spec),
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
    close: () => world.close(),
  };
}

/** The output files for these objects. Throws if one of them is quarantined. */
export async function renderCluster(
  objects: readonly object[],
  extraContext: object = {},
  spec: object = {},
): Promise<Map<string, string>> {
  const cluster = await openCluster(objects, extraContext, undefined, undefined, spec);
  try {
    const { quarantined } = cluster.world.runtime.coordinator;
    if (quarantined.length > 0) throw new Error(`quarantined: ${JSON.stringify(quarantined)}`);
    return await cluster.files();
  } finally {
    await cluster.close();
  }
}

/** A real HAProxy on loopback. `gateway` is "namespace/name", and `port` is that of a listener. */
export interface GatewaySite {
  readonly files: ReadonlyMap<string, string>;
  readonly ingressPort: number;
  /** The local port for a port of a Gateway, by default 80. */
  portOf(gateway: string, port?: number): number;
  /** The default port is 80, or 443 if `ask` has a CA. */
  ask(gateway: string, ask: Ask, port?: number): Promise<Answer>;
  close(): Promise<void>;
}

/** Serves the objects. Every Gateway socket gets a free port on loopback, and `edit` can change haproxy.cfg further. */
export async function openGatewaySite(
  objects: readonly object[],
  extraContext: object = {},
  spec: object = {},
  edit = (config: string): string => config,
): Promise<GatewaySite> {
  const [http = 0, https, status = 0] = await freePorts(3);
  const files = await renderCluster(
    objects,
    {
      bind: { http: [`127.0.0.1:${http}`], https: [`127.0.0.1:${https}`] },
      status: { bind: `127.0.0.1:${status}` },
      ...extraContext,
    },
    spec,
  );
  const ports = new Map<string, number>();
  const lines: string[] = [];
  for (const line of files.get('haproxy.cfg')?.split('\n') ?? []) {
    const socket = /^\s*bind .* name (?!https?\b)(\S+)/.exec(line)?.[1];
    if (socket !== undefined) ports.set(socket, (await freePorts(1))[0] ?? 0);
    lines.push(socket === undefined ? line : line.replace(/bind \S+/, `bind 127.0.0.1:${ports.get(socket)}`));
  }
  const haproxy = await serveFiles(new Map(files).set('haproxy.cfg', edit(lines.join('\n'))));
  const portOf = (gateway: string, port = 80): number => {
    const local = ports.get(HELPERS.identifier(...gateway.split('/'), port));
    if (local === undefined) throw new Error(`${gateway}:${port} is not among the sockets ${[...ports.keys()].join()}`);
    return local;
  };
  return {
    files,
    ingressPort: http,
    portOf,
    ask: (gateway, ask, port = ask.ca === undefined ? 80 : 443) => send(ask, portOf(gateway, port)),
    close: () => haproxy.stop(),
  };
}
