import { setTimeout as delay } from 'node:timers/promises';
import type { Logger } from 'pino';
import type { ApiClient } from '../../cluster/client/api-client.js';
import { messageOf } from '../../util/system-error.js';
import { OccurrenceFollower } from '../follow/occurrence-follower.js';
import { SecretSource } from '../follow/secret-source.js';
import { createPublisher, type DirectoryPublisher } from '../publish/publish-directory.js';
import { directoryStore } from './directory-store.js';
import type { FallbackMarker } from './fallback-marker.js';
import { fallbackDirectory, fallbackSecret } from './fallback.js';

export interface FallbackFollowerOptions {
  readonly client: ApiClient;
  readonly namespace: string;
  /** The Secret and the directory of the main publication. */
  readonly secret: string;
  readonly output: string;
  /** Leaves out the Pod addresses, which are those of the last full check. */
  readonly confirmEndpoints?: boolean | undefined;
  /** Those of the main publication, whose files are mostly the same. */
  readonly twin: { readonly follower: OccurrenceFollower; readonly publisher: DirectoryPublisher };
  readonly log: Logger;
}

/** A broken fallback must not hold up an init container. */
const SETTLE_MS = 10_000;
const MARKER_POLL_MS = 100;

/** Mirrors the published fallback to OUTPUT/verified. Its absence is normal: a server that checks in full publishes none. */
export class FallbackFollower {
  readonly #log: Logger;
  readonly #source: SecretSource;
  readonly #closing = new AbortController();
  #follower: OccurrenceFollower | undefined;
  #waiting: NodeJS.Timeout | undefined;
  #work: Promise<void> = Promise.resolve();
  #settle: () => void = () => undefined;
  readonly #settled = new Promise<void>((resolve) => (this.#settle = resolve));

  constructor(private readonly options: FallbackFollowerOptions) {
    const { client, namespace, secret, log } = options;
    this.#log = log.child({}, { msgPrefix: 'fallback: ' });
    const secrets = { client, namespace, secret: fallbackSecret(secret), log: this.#log };
    this.#source = new SecretSource(secrets, () => {
      const { exists } = this.#source;
      this.#work = this.#work.then(() => (exists ? this.#follow() : this.#remove()));
    });
  }

  /** Waits until HAProxy has started, so as not to compete with it, or until the marker says that it needs the fallback. */
  startAfter(started: Promise<void>, marker: Pick<FallbackMarker, 'exists'> | undefined): void {
    const start = (): void => {
      if (this.#waiting === undefined) return;
      this.#stopWaiting();
      this.#source.reflector.start();
    };
    this.#waiting = setInterval(() => marker?.exists() === true && start(), MARKER_POLL_MS).unref();
    void started.then(start);
  }

  /** Resolves when the fallback is on disk, is known not to exist, or takes too long. */
  settled(): Promise<void> {
    return Promise.race([this.#settled, delay(SETTLE_MS, undefined, { ref: false })]);
  }

  async close(): Promise<void> {
    this.#closing.abort();
    this.#stopWaiting();
    await this.#source.reflector.close();
    await this.#work;
    await this.#follower?.close();
  }

  #stopWaiting(): void {
    clearInterval(this.#waiting);
    this.#waiting = undefined;
  }

  #follow(): void {
    if (this.#follower !== undefined) return this.#follower.refresh();
    const { output, twin, confirmEndpoints } = this.options;
    const publisher = createPublisher({
      directory: fallbackDirectory(output),
      log: this.#log,
      isBackground: true,
      twin: twin.publisher,
    });
    this.#follower = new OccurrenceFollower({
      source: this.#source,
      twin: twin.follower,
      log: this.#log,
      confirmedPods: () => (confirmEndpoints === true ? 'none' : 'all'),
      apply: async (publication, { occurrence }) => {
        await publisher.publish(publication, occurrence, this.#closing.signal);
        await publisher.tidy();
        this.#settle();
      },
    });
    this.#follower.refresh();
  }

  async #remove(): Promise<void> {
    await this.#follower?.close();
    this.#follower = undefined;
    await directoryStore(this.options.output, this.#log)
      .clear(this.#closing.signal)
      .catch((error: unknown) => this.#log.warn({ problem: messageOf(error) }, 'cannot remove the directory'));
    this.#settle();
  }
}
