import type { ApiClient } from '../../cluster/client/api-client.js';
import { followObject } from '../../cluster/watch/follow-object.js';
import type { Reflector } from '../../cluster/watch/reflector.js';
import { acceptedDigestOf } from '../accepted/config-digest.js';
import { loadConfigMap } from '../mounted-config.js';
import type { ConfigRevision } from './config-revision.js';
import { annotateStep, type FollowOptions } from './followed-config.js';
import { type FirstFile, FollowedFile } from './followed-file.js';

export interface FollowedConfigMapOptions extends FollowOptions {
  readonly client: ApiClient;
  readonly namespace: string;
  readonly name: string;
}

type ConfigMap = Readonly<Record<string, unknown>> & { readonly metadata: { readonly resourceVersion: string } };

/** Starts from the mounted files, and then watches their ConfigMap. The kubelet takes a minute or more to update the files. */
export class FollowedConfigMap extends FollowedFile {
  readonly #watch: Reflector;
  readonly #namespace: string;
  readonly #name: string;
  #resourceVersion: string | undefined;

  constructor(path: string, first: FirstFile | undefined, options: FollowedConfigMapOptions) {
    super(path, first, options);
    const { client, namespace, name, log } = options;
    this.#namespace = namespace;
    this.#name = name;
    this.#watch = followObject<ConfigMap>({
      client,
      log,
      untilListed: 'changes apply only when the kubelet updates the mounted files',
      object: { apiVersion: 'v1', kind: 'ConfigMap', resource: 'configmaps', namespace, name },
      onObject: (object) => {
        this.#resourceVersion = object?.metadata.resourceVersion;
        if (object === undefined) return;
        this.ignoreFiles();
        this.load(() => loadConfigMap(object, path, this.parser), acceptedDigestOf(object));
      },
    });
  }

  override start(): void {
    super.start();
    this.#watch.start();
  }

  override async close(): Promise<void> {
    await this.#watch.close();
    await super.close();
  }

  protected override acceptStep(digest: string): string {
    const annotate = annotateStep('configmap', this.#namespace, this.#name, digest);
    return `set the chart value acceptLoss to ${digest}, or ${annotate}`;
  }

  protected override get revision(): ConfigRevision {
    const source = `configmaps/${this.#name}`;
    const revision = this.#watch.problem === undefined ? this.#resourceVersion : undefined;
    return this.revisionOf(source, revision, this.newestGeneration);
  }
}
