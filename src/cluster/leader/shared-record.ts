import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import { gunzip, gzip } from 'node:zlib';
import type { Logger } from 'pino';
import type { ApiClient } from '../client/api-client.js';
import { hasStatus, ignoreMissing } from '../client/api-error.js';
import { FIELD_MANAGER } from '../apply/applied-object.js';
import { Notifier } from '../../util/notifier.js';
import { isTransient, retriedCall } from '../client/retried-call.js';
import { Backoff } from '../../util/backoff.js';
import { LogDeduplicator } from '../../util/log-deduplicator.js';
import { messageOf } from '../../util/system-error.js';
import { MAX_TIMER_MS } from '../../util/max-timer.js';
import { runSyncLoop } from '../../util/sync-loop.js';
import { withTimeout } from '../../util/limited-signal.js';

const zip = promisify(gzip);
const unzip = promisify(gunzip);

export interface SharedRecordOptions<T = unknown> {
  readonly client: Pick<ApiClient, 'answer' | 'json'>;
  readonly namespace: string;
  /** The name of the Secret. */
  readonly name: string;
  /** Describes the record in the log, such as `quarantined objects`. */
  readonly title: string;
  /** Writes with `update` and `create`, for a Role that lacks `patch`. */
  readonly replaces?: boolean;
  readonly log: Pick<Logger, 'info' | 'warn'>;
  /** How often the leader verifies that the Secret still exists. */
  readonly verifyMs?: number;
  /** Returns a smaller value to store if this one does not fit, or undefined if there is none. */
  readonly shrink?: (value: T) => T | undefined;
}

interface Secret {
  readonly apiVersion: 'v1';
  readonly kind: 'Secret';
  readonly type: 'Opaque';
  readonly data: Readonly<Record<string, string>>;
  readonly metadata: { readonly name: string; readonly namespace: string };
}

const VERIFY_MS = 30_000;
const READ_AGAIN = { firstMs: 250, maxMs: 2_000, jitter: true };
const STARTS_WITHOUT = 'this replica starts without it, so its output may differ from that of other replicas';
export const RECORD_FIELD = 'record.json.gz';
/** The API server takes 1 MiB of decoded data. */
const MAX_BYTES = 1024 * 1024 - 4096;

/**
 * A persistent value that the replicas share. Each reads it at startup, and the leader writes its changes. It is kept
 * in a Secret because it may contain tenants' objects.
 */
export class SharedRecord<T> {
  #value: T | undefined;
  /** The JSON in the Secret, if known. */
  #stored: string | undefined;
  #verifiedAt = Number.NEGATIVE_INFINITY;
  readonly #changed = new Notifier();
  readonly #logged = new LogDeduplicator();

  constructor(private readonly options: SharedRecordOptions<T>) {}

  /** The value that was last read or set. */
  get value(): T | undefined {
    return this.#value;
  }

  /** Returns false if another attempt may find a value. Never rejects: a replica can start without the record. */
  async read(signal: AbortSignal): Promise<boolean> {
    const failure = await this.#load(signal);
    if (failure !== undefined) this.#unread(failure.error, STARTS_WITHOUT);
    return failure === undefined;
  }

  /**
   * Like `read`, but waits for an API server that is slow or down. A replica that started without the record would
   * overwrite it once it leads.
   */
  async readWhenAvailable(attemptMs: number, stop: AbortSignal = new AbortController().signal): Promise<boolean> {
    const backoff = new Backoff(READ_AGAIN);
    while (!stop.aborted) {
      const failure = await withTimeout(attemptMs, (signal) => this.#load(signal), stop);
      if (failure === undefined) return true;
      if (stop.aborted) break;
      const waits = isTransient(failure.error);
      this.#unread(failure.error, waits ? 'this replica waits for it' : STARTS_WITHOUT);
      if (!waits) break;
      await delay(backoff.next(), undefined, { signal: stop }).catch(() => undefined);
    }
    return false;
  }

  /** Returns the error of a request that failed. A missing or damaged record is an answer. */
  async #load(signal: AbortSignal): Promise<{ readonly error: unknown } | undefined> {
    let packed: string | undefined;
    try {
      const { value } = await retriedCall<Partial<Secret>>(this.options.client, { path: this.#path, signal });
      packed = value.data?.[RECORD_FIELD];
    } catch (error) {
      if (!hasStatus(error, 404)) return { error };
    }
    if (packed !== undefined) await this.#unpack(packed).catch((error: unknown) => this.#unread(error, STARTS_WITHOUT));
    return undefined;
  }

  async #unpack(packed: string): Promise<void> {
    const text = (await unzip(Buffer.from(packed, 'base64'))).toString('utf8');
    this.#value = JSON.parse(text) as T;
    this.#stored = text;
  }

  #unread(error: unknown, effect: string): void {
    const { name, title, log } = this.options;
    const problem = messageOf(error);
    if (this.#logged.isNew('read', problem))
      log.warn({ secret: name, problem, effect }, `cannot read the record of ${title}`);
  }

  /** Only the leader's value is written. */
  set(value: T, isLeader: boolean): void {
    this.#value = value;
    if (isLeader) this.#changed.notify();
  }

  /** Writes each new value, and restores a deleted Secret, until the term ends. Never rejects. */
  async lead(term: AbortSignal): Promise<void> {
    // Another leader may have written since the last term.
    this.#stored = undefined;
    await this.#changed.wait(MAX_TIMER_MS, term);
    const sync = async (): Promise<number> => {
      await this.#write(term);
      this.#logged.clear('failure');
      return this.options.verifyMs ?? VERIFY_MS;
    };
    await runSyncLoop({ changed: this.#changed, sync, onError: (error) => this.#failed(messageOf(error)) }, term);
  }

  async #write(signal: AbortSignal): Promise<void> {
    const text = JSON.stringify(this.#value);
    const { client, namespace, name, replaces } = this.options;
    if (text === this.#stored && (await this.#exists(signal))) return;
    const packed = await this.#pack(text);
    if (packed === undefined) return this.#failed('it is larger than 1 MiB');
    const body = secretOf(namespace, name, { [RECORD_FIELD]: packed });
    if (replaces === true) await replaceSecret(client, body, signal);
    else
      await client.json({
        method: 'PATCH',
        path: this.#path,
        contentType: 'application/apply-patch+yaml',
        body,
        signal,
        query: { fieldManager: FIELD_MANAGER, force: 'true' },
      });
    this.#stored = text;
    this.#verifiedAt = performance.now();
  }

  /** Asks at most once in each interval, because every reconcile cycle can set the same value again. */
  async #exists(signal: AbortSignal): Promise<boolean> {
    const { client, verifyMs = VERIFY_MS } = this.options;
    if (performance.now() < this.#verifiedAt + verifyMs) return true;
    const accept = 'application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1';
    if ((await client.json({ path: this.#path, accept, signal }).catch(ignoreMissing)) === undefined) return false;
    this.#verifiedAt = performance.now();
    return true;
  }

  async #pack(text: string): Promise<Buffer | undefined> {
    const { shrink, title, name, log } = this.options;
    for (let value = this.#value, json = text; value !== undefined; json = JSON.stringify(value)) {
      const packed = await zip(json);
      if (packed.length <= MAX_BYTES) return packed;
      value = shrink?.(value);
      if (value !== undefined && this.#logged.isNew('size', name))
        log.warn({ secret: name, effect: 'its largest entries are left out' }, `the record of ${title} is too large`);
    }
    return undefined;
  }

  #failed(problem: string): void {
    const { title, name, log } = this.options;
    if (!this.#logged.isNew('failure', problem)) return;
    const effect = 'a replica that starts now loads an outdated record';
    log.warn({ secret: name, problem, effect }, `cannot write the record of ${title}`);
  }

  get #path(): string {
    return `/api/v1/namespaces/${this.options.namespace}/secrets/${this.options.name}`;
  }
}

export function secretOf(namespace: string, name: string, fields: Readonly<Record<string, Buffer>>): Secret {
  const data = Object.fromEntries(Object.entries(fields).map(([field, value]) => [field, value.toString('base64')]));
  const metadata = { name, namespace, labels: { 'app.kubernetes.io/managed-by': 'rendergate' } };
  return {
    apiVersion: 'v1',
    kind: 'Secret',
    type: 'Opaque',
    data,
    metadata,
  };
}

/** Needs only `update` and `create`. */
export async function replaceSecret(client: Pick<ApiClient, 'json'>, body: Secret, signal: AbortSignal): Promise<void> {
  const path = `/api/v1/namespaces/${body.metadata.namespace}/secrets`;
  try {
    await client.json({ method: 'PUT', path: `${path}/${body.metadata.name}`, body, signal });
  } catch (error) {
    if (!hasStatus(error, 404)) throw error;
    await client.json({ method: 'POST', path, body, signal });
  }
}
