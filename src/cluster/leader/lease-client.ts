import type { ApiCall, ApiClient } from '../client/api-client.js';
import { hasStatus, ignoreMissing } from '../client/api-error.js';
import { withTimeout } from '../../util/limited-signal.js';

export interface LeaseSpec {
  readonly holderIdentity?: string;
  readonly leaseDurationSeconds?: number;
  readonly acquireTime?: string;
  readonly renewTime?: string;
  readonly leaseTransitions?: number;
}

/** In a write, undefined removes an annotation. */
export type Annotations = Readonly<Record<string, string | undefined>>;

interface Lease {
  readonly metadata: { readonly resourceVersion?: string; readonly annotations?: Annotations };
  readonly spec?: LeaseSpec;
}

export interface LeaseClientOptions {
  readonly client: Pick<ApiClient, 'json'>;
  readonly namespace: string;
  /** The name of the Lease. */
  readonly name: string;
}

/** Reads and writes one Lease. Writes carry the resourceVersion, so only one of two concurrent writes succeeds. */
export class LeaseClient {
  /** As last read or written. */
  #lease: Lease | undefined;
  #changedAt = Number.NEGATIVE_INFINITY;
  /** Of the last two answered requests. */
  #latenciesMs: readonly [number, number] = [0, 0];

  constructor(
    private readonly options: LeaseClientOptions,
    private readonly timeoutMs: number,
  ) {}

  get spec(): LeaseSpec {
    return this.#lease?.spec ?? {};
  }

  get annotations(): Annotations {
    return this.#lease?.metadata.annotations ?? {};
  }

  /** Any write counts as a change. It is timed from when it was observed, which is never too early. */
  get unchangedMs(): number {
    return performance.now() - this.#changedAt;
  }

  /** How long requests take. A single slow one does not count. */
  get latencyMs(): number {
    return Math.min(...this.#latenciesMs);
  }

  /** Returns false if the Lease does not exist. */
  async read(signal: AbortSignal): Promise<boolean> {
    return (await this.#send({ path: this.#path }, signal).catch(ignoreMissing)) !== undefined;
  }

  /** Keeps the other fields and annotations. Returns false on a conflict, or if the Lease was deleted. */
  update(spec: LeaseSpec, annotations: Annotations, signal: AbortSignal): Promise<boolean> {
    const metadata = { ...this.#lease?.metadata, annotations: { ...this.annotations, ...annotations } };
    const body = { ...this.#lease, metadata, spec: { ...this.spec, ...spec } };
    return this.#unlessConflict({ method: 'PUT', path: this.#path, body }, signal);
  }

  /** Returns false if the Lease exists. */
  create(spec: LeaseSpec, signal: AbortSignal): Promise<boolean> {
    const { namespace, name } = this.options;
    const body = { apiVersion: 'coordination.k8s.io/v1', kind: 'Lease', metadata: { namespace, name }, spec };
    return this.#unlessConflict({ method: 'POST', path: this.#collectionPath, body }, signal);
  }

  async #unlessConflict(call: ApiCall, signal: AbortSignal): Promise<boolean> {
    try {
      await this.#send(call, signal);
      return true;
    } catch (error) {
      const isGone = hasStatus(error, 404) && call.method === 'PUT';
      if (isGone || hasStatus(error, 409)) return false;
      throw error;
    }
  }

  async #send(call: ApiCall, outer: AbortSignal): Promise<Lease> {
    const began = performance.now();
    // In a shared pool, a watch could take the idle connection, and a renewal would wait for a new handshake.
    const send = (signal: AbortSignal): Promise<Lease> => this.options.client.json({ ...call, signal, pool: 'lease' });
    const lease = await withTimeout(this.timeoutMs, send, outer);
    this.#latenciesMs = [this.#latenciesMs[1], performance.now() - began];
    if (lease.metadata.resourceVersion !== this.#lease?.metadata.resourceVersion) this.#changedAt = performance.now();
    this.#lease = lease;
    return lease;
  }

  get #collectionPath(): string {
    return `/apis/coordination.k8s.io/v1/namespaces/${encodeURIComponent(this.options.namespace)}/leases`;
  }

  get #path(): string {
    return `${this.#collectionPath}/${encodeURIComponent(this.options.name)}`;
  }
}
