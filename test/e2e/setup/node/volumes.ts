import {
  chmodSync,
  chownSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  renameSync,
  symlinkSync,
  unlinkSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type {
  ObjectCache,
  V1ConfigMap,
  V1ConfigMapProjection,
  V1Pod,
  V1Secret,
  V1ServiceAccountTokenProjection,
  V1Volume,
  V1VolumeProjection,
} from '@kubernetes/client-node';
import { downwardValue, unsupported } from './environment.js';
import { type NodeApi, pathOf } from './node-api.js';

export interface VolumeSources {
  readonly api: NodeApi;
  readonly configMaps: ObjectCache<V1ConfigMap>;
  readonly secrets: ObjectCache<V1Secret>;
}

interface File {
  readonly path: string;
  readonly content: string | Buffer;
  readonly mode?: number;
}

/** A ConfigMap, Secret or key that a volume requires does not exist. */
class MissingSource extends Error {}

/** The kubelet updates a mounted ConfigMap about once a minute. */
const CONFIG_MAP_SYNC_MS = 60_000;

/** One volume of a Pod, as a directory on the node. */
export class Volume {
  #files: readonly File[] | undefined;
  #token: string | undefined;
  #syncedAt = -Infinity;

  constructor(
    readonly directory: string,
    readonly spec: V1Volume,
    private readonly pod: V1Pod,
    private readonly sources: VolumeSources,
  ) {
    const group = pod.spec?.securityContext?.fsGroup;
    mkdirSync(directory, { recursive: true });
    chownSync(directory, 0, group ?? 0);
    const sticky = spec.emptyDir?.medium === 'Memory' ? 0o1000 : 0;
    chmodSync(directory, 0o777 | sticky | (group === undefined ? 0 : 0o2000));
  }

  /** Updates the files. If a source is missing, leaves them as they are and returns the reason. */
  async sync(): Promise<string | undefined> {
    const { emptyDir, configMap, secret, projected } = this.spec;
    if (emptyDir !== undefined) return undefined;
    if (configMap !== undefined && performance.now() < this.#syncedAt + CONFIG_MAP_SYNC_MS) return undefined;
    const { defaultMode = 0o644 } = configMap ?? secret ?? projected ?? unsupported(this.spec);
    const projections = projected?.sources ?? [
      configMap === undefined ? { secret: { ...secret, name: secret?.secretName ?? '' } } : { configMap },
    ];
    try {
      const files = (await Promise.all(projections.map((projection) => this.#project(projection)))).flat();
      if (!isDeepStrictEqual(files, this.#files)) this.#write(files, defaultMode);
      this.#files = files;
      this.#syncedAt = performance.now();
      return undefined;
    } catch (error) {
      if (error instanceof MissingSource) return `FailedMount: ${error.message}`;
      throw error;
    }
  }

  async #project(projection: V1VolumeProjection): Promise<readonly File[]> {
    const { configMap, secret, serviceAccountToken, downwardAPI } = projection;
    const namespace = this.pod.metadata?.namespace;
    if (configMap !== undefined) {
      const found = this.sources.configMaps.get(configMap.name ?? '', namespace);
      return select(configMap, found && { ...found.data, ...decode(found.binaryData) });
    }
    if (secret !== undefined) {
      const found = this.sources.secrets.get(secret.name ?? '', namespace);
      return select(secret, found && decode(found.data));
    }
    if (serviceAccountToken !== undefined) {
      this.#token ??= await this.#requestToken(serviceAccountToken);
      return [{ path: serviceAccountToken.path, content: this.#token }];
    }
    const items = downwardAPI?.items ?? unsupported(projection);
    return items.map((item) => ({ ...item, content: downwardValue(this.pod, item) }));
  }

  async #requestToken({ audience, expirationSeconds }: V1ServiceAccountTokenProjection): Promise<string> {
    const { metadata, spec } = this.pod;
    const account = pathOf('serviceaccounts', { metadata: { ...metadata, name: spec?.serviceAccountName ?? '' } });
    const boundObjectRef = { apiVersion: 'v1', kind: 'Pod', name: metadata?.name, uid: metadata?.uid };
    const request = {
      spec: { audiences: audience === undefined ? [] : [audience], expirationSeconds, boundObjectRef },
    };
    return (await this.sources.api.create<{ status: { token: string } }>(`${account}/token`, request)).status.token;
  }

  /** Uses the kubelet's layout: all files change at once, when the link `..data` is replaced. */
  #write(files: readonly File[], defaultMode: number): void {
    const inVolume = (name: string): string => join(this.directory, name);
    const groupRead = this.pod.spec?.securityContext?.fsGroup === undefined ? 0 : 0o040;
    const version = mkdtempSync(inVolume('..version_'));
    chmodSync(version, 0o2755);
    for (const { path, content, mode = defaultMode } of files) {
      mkdirSync(dirname(join(version, path)), { recursive: true });
      writeFileSync(join(version, path), content, { mode: mode | groupRead });
    }
    symlinkSync(basename(version), inVolume('..data_tmp'));
    renameSync(inVolume('..data_tmp'), inVolume('..data'));
    for (const name of readdirSync(this.directory)) if (!existsSync(inVolume(name))) unlinkSync(inVolume(name));
    for (const name of readdirSync(version))
      if (!existsSync(inVolume(name))) symlinkSync(`..data/${name}`, inVolume(name));
  }
}

function decode(data: Record<string, string> = {}): Record<string, Buffer> {
  return Object.fromEntries(Object.entries(data).map(([key, value]) => [key, Buffer.from(value, 'base64')]));
}

function select(
  { name = '', items, optional = false }: V1ConfigMapProjection,
  data?: Record<string, string | Buffer>,
): File[] {
  if (data === undefined && !optional) throw new MissingSource(`${name} does not exist`);
  return (items ?? Object.keys(data ?? {}).map((key) => ({ key, path: key }))).flatMap((item) => {
    const content = data?.[item.key];
    if (content === undefined && !optional) throw new MissingSource(`${name} has no key ${item.key}`);
    return content === undefined ? [] : [{ ...item, content }];
  });
}
