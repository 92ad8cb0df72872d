import type { Logger } from 'pino';
import type { ApiClient } from '../../cluster/client/api-client.js';
import { honorRetryAfter } from '../../cluster/client/retry-after.js';
import { followObject } from '../../cluster/watch/follow-object.js';
import type { Reflector } from '../../cluster/watch/reflector.js';
import { type OccurrenceIndex, parseIndex, partName, unpackPart } from '../publish/published-occurrence.js';
import type { OccurrenceSource } from './occurrence-follower.js';

/** Where a SecretPublisher publishes. */
export interface PublishedSecrets {
  readonly client: ApiClient;
  readonly namespace: string;
  readonly secret: string;
  readonly log: Logger;
}

interface Secret {
  readonly data?: Readonly<Record<string, string>>;
}

const NO_INDEX =
  'the index Secret has no index that this version of rendergate can read; run the same version as the server';

/** Reads occurrences from the published Secrets. */
export class SecretSource implements OccurrenceSource {
  reflector: Reflector;
  /** Whether there is an index Secret. */
  exists = false;
  /** Why it cannot be used. */
  problem: string | undefined;
  readonly #client: Pick<ApiClient, 'json'>;
  #index: OccurrenceIndex | undefined;

  constructor(
    private readonly options: PublishedSecrets,
    private readonly onChange: () => void,
  ) {
    this.#client = honorRetryAfter(options.client);
    this.reflector = this.#newReflector();
  }

  /** Ends the watch, and forgets the index, which would become stale. The new `reflector` can be started later. */
  pause(): Promise<void> {
    const previous = this.reflector;
    this.reflector = this.#newReflector();
    this.#index = undefined;
    this.problem = undefined;
    return previous.close();
  }

  /** The last valid index. */
  newest(): OccurrenceIndex | undefined {
    return this.#index;
  }

  async part(digest: string, signal: AbortSignal): Promise<Buffer> {
    return unpackPart(await this.packedPart(digest, signal), digest);
  }

  async packedPart(digest: string, signal: AbortSignal): Promise<Buffer> {
    const { namespace, secret } = this.options;
    const path = `/api/v1/namespaces/${namespace}/secrets/${partName(secret, digest)}`;
    return fieldOf(await this.#client.json<Secret>({ path, signal }), 'part');
  }

  #newReflector(): Reflector {
    const { client, namespace, secret, log } = this.options;
    const reflector = followObject<Secret>({
      client,
      log,
      untilListed: 'nothing is read from these Secrets',
      object: { apiVersion: 'v1', kind: 'Secret', resource: 'secrets', name: secret, namespace },
      onObject: (object) => {
        if (reflector !== this.reflector) return;
        this.#read(object);
        this.onChange();
      },
    });
    return reflector;
  }

  #read(secret: Secret | undefined): void {
    this.exists = secret !== undefined;
    try {
      this.#index = parseIndex(fieldOf(secret, 'index.json').toString('utf8'));
      this.problem = undefined;
    } catch {
      this.problem = secret === undefined ? 'the index Secret does not exist' : NO_INDEX;
    }
  }
}

function fieldOf(secret: Secret | undefined, field: string): Buffer {
  return Buffer.from(secret?.data?.[field] ?? '', 'base64');
}
