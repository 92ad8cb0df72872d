import type { V1Service } from '@kubernetes/client-node';
import { LOAD_BALANCER_PREFIX } from './network.js';

const POOL = Array.from({ length: 253 }, (_, index) => `${LOAD_BALANCER_PREFIX}.${index + 1}`);

/** The addresses of LoadBalancer Services, by UID. */
export class AddressPool {
  /** A released address goes last, so that a Service that is created again gets another one, as in a cloud. */
  readonly #free = new Set(POOL);
  readonly #assigned = new Map<string, string>();

  get(uid: string): string | undefined {
    return this.#assigned.get(uid);
  }

  /** A Service gets no address if its `loadBalancerIP` is taken or outside the pool. */
  assign({ metadata: { uid = '' } = {}, spec }: V1Service): string | undefined {
    const [next] = this.#free;
    const address = spec?.loadBalancerIP ?? this.get(uid) ?? next;
    this.release(uid);
    if (spec?.type === 'LoadBalancer' && address !== undefined && this.#free.delete(address))
      this.#assigned.set(uid, address);
    return this.get(uid);
  }

  release(uid: string): void {
    const address = this.get(uid);
    if (address !== undefined) this.#free.add(address);
    this.#assigned.delete(uid);
  }
}
