import type { Logger } from 'pino';
import type { ApiClient } from '../../cluster/client/api-client.js';
import { hasStatus } from '../../cluster/client/api-error.js';
import { honorRetryAfter } from '../../cluster/client/retry-after.js';
import { Backoff } from '../../util/backoff.js';
import { Notifier } from '../../util/notifier.js';
import { followObject } from '../../cluster/watch/follow-object.js';
import { indexText, type OccurrenceIndex, parseIndex, partName, unpackPart } from '../publish/published-occurrence.js';
import type { Publication } from '../publish/publication.js';
import type { EndpointConfirmation } from './endpoint-confirmation.js';
import { OccurrenceDecoder } from './occurrence-decoder.js';
import type { Reflector } from '../../cluster/watch/reflector.js';
import { UNCONFIRMED, withoutPodAddresses } from './without-pod-addresses.js';
import { messageOf } from '../../util/system-error.js';

export interface OccurrenceFollowerOptions {
  readonly client: ApiClient;
  readonly namespace: string;
  readonly secret: string;
  readonly log: Logger;
  /** Without it, Pod addresses are always used. */
  readonly confirmation?: Pick<EndpointConfirmation, 'decided' | 'isConfirmed' | 'received'> | undefined;
  /** Applies a complete occurrence. Calls do not overlap, and a failed one is retried. */
  readonly apply: (publication: Publication, index: OccurrenceIndex) => Promise<void>;
}

const NO_INDEX =
  'the index Secret has no index that this version of rendergate can read; run the same version as the server';

interface IndexSecret {
  readonly data?: Readonly<Record<string, string>>;
}

/**
 * Follows what a SecretPublisher publishes. It applies only complete occurrences, verified by digest. While the API
 * server is unreachable or the Secrets are invalid, the last one stays in use.
 */
export class OccurrenceFollower {
  #wanted: OccurrenceIndex | undefined;
  #running: OccurrenceIndex | undefined;
  #runsConfirmed = true;
  readonly #decoder = new OccurrenceDecoder((digest) => this.#part(digest, this.#closing.signal));
  #problem: string | undefined = 'no configuration has been published yet';
  #wasForbidden = false;
  #work: Promise<void> | undefined;
  readonly #backoff = new Backoff();
  readonly #newer = new Notifier();
  readonly #closing = new AbortController();
  readonly #reflector: Reflector;
  readonly #client: Pick<ApiClient, 'json'>;
  #resolveTaken: () => void = () => undefined;
  /** Resolves once the first occurrence is applied. */
  readonly taken = new Promise<void>((resolve) => (this.#resolveTaken = resolve));

  constructor(private readonly options: OccurrenceFollowerOptions) {
    const { client, namespace, secret, log } = options;
    this.#client = honorRetryAfter(client);
    this.#reflector = followObject<IndexSecret>({
      ...{ client, log, untilListed: 'there is no configuration yet' },
      object: { apiVersion: 'v1', kind: 'Secret', resource: 'secrets', name: secret, namespace },
      onObject: (object) => this.#onIndex(object),
    });
  }

  /** The last occurrence that was applied. */
  get running(): OccurrenceIndex | undefined {
    return this.#running;
  }

  /** Why the newest occurrence is not applied or cannot be read, if so. */
  get problem(): string | undefined {
    return this.#problem ?? this.#reflector.problem;
  }

  /** Whether that is for lack of a permission. */
  get isForbidden(): boolean {
    return this.#problem === undefined ? this.#reflector.lacksPermission : this.#wasForbidden;
  }

  start(): void {
    this.#reflector.start();
  }

  async close(): Promise<void> {
    this.#closing.abort();
    await this.#reflector.close();
    await this.#work;
  }

  #onIndex(index: IndexSecret | undefined): void {
    if (index === undefined) return this.#failed('the index Secret does not exist');
    const before = this.#wanted;
    try {
      this.#wanted = parseIndex(decoded(index.data?.['index.json']).toString('utf8'));
    } catch {
      return this.#failed(NO_INDEX);
    }
    if (before !== undefined && indexText(before) !== indexText(this.#wanted)) this.#newer.notify();
    this.options.confirmation?.received(this.#wanted.digest);
    this.refresh();
  }

  /** Call when the confirmation has changed. */
  refresh(): void {
    this.#work ??= this.#applyNewest().finally(() => (this.#work = undefined));
  }

  async #applyNewest(): Promise<void> {
    const { signal } = this.#closing;
    const { confirmation, apply } = this.options;
    if (confirmation !== undefined && this.#running === undefined) await this.#fetchAhead();
    await confirmation?.decided;
    while (!signal.aborted && this.#wanted !== undefined) {
      // Read together: a confirmation does not hold for an earlier occurrence.
      const [index, isConfirmed] = [this.#wanted, confirmation?.isConfirmed ?? true];
      if (index.digest === this.#running?.digest && isConfirmed === this.#runsConfirmed)
        return this.#markApplied(index);
      try {
        const publication = await this.#decoder.decode(index);
        if (isConfirmed) await apply(publication, index);
        else await apply(withoutPodAddresses(publication), { ...index, occurrence: index.occurrence + UNCONFIRMED });
        this.#runsConfirmed = isConfirmed;
        this.#markApplied(index);
      } catch (error) {
        if (signal.aborted) return;
        this.#wasForbidden = hasStatus(error, 403);
        this.#failed(messageOf(error));
        // A newer index ends the wait at once.
        await this.#newer.wait(this.#backoff.next(), signal);
      }
    }
  }

  /** Uses the wait for the first heartbeat. A failure is reported when the occurrence is decoded again. */
  async #fetchAhead(): Promise<void> {
    if (this.#wanted !== undefined) await this.#decoder.decode(this.#wanted).catch(() => undefined);
  }

  #markApplied(index: OccurrenceIndex): void {
    if (this.#running?.digest !== index.digest)
      this.options.log.info(
        { occurrence: index.occurrence, digest: index.digest.slice(0, 16) },
        'published configuration written',
      );
    this.#running = index;
    this.#problem = undefined;
    this.#backoff.reset();
    this.#resolveTaken();
  }

  async #part(digest: string, signal: AbortSignal): Promise<Buffer> {
    const { namespace, secret } = this.options;
    const path = `/api/v1/namespaces/${namespace}/secrets/${partName(secret, digest)}`;
    const { data } = await this.#client.json<{ readonly data?: Readonly<Record<string, string>> }>({ path, signal });
    return unpackPart(decoded(data?.['part']), digest);
  }

  #failed(problem: string): void {
    if (problem === this.#problem) return;
    this.#problem = problem;
    const { namespace, secret, log } = this.options;
    const effect =
      this.#running === undefined ? 'there is no configuration yet' : 'the previous configuration stays in use';
    log.warn(
      { secret: `${namespace}/${secret}`, problem, effect },
      'cannot fetch or write the published configuration',
    );
  }
}

function decoded(value: string | undefined): Buffer {
  return Buffer.from(value ?? '', 'base64');
}
