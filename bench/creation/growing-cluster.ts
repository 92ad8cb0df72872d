import { tlsIngress } from '../tls/data.js';
import type { KubeStore } from '../kube-store.js';
import { dependencies, range } from './applications.js';

/** Fills an API server in steps, so that a larger size reuses the objects of a smaller one. */
export class GrowingCluster {
  #ingresses = 0;
  #applications = 0;

  constructor(private readonly store: KubeStore) {}

  /** Returns the numbers of `spare` further applications that have no Ingress. Delete theirs before the next call. */
  async growTo(size: number, spare: number): Promise<number[]> {
    await this.store.create([
      ...range(this.#applications, size + spare - this.#applications).flatMap((number) => dependencies(number)),
      ...range(this.#ingresses, size - this.#ingresses).map((number) => tlsIngress(number)),
    ]);
    this.#ingresses = size;
    this.#applications = Math.max(this.#applications, size + spare);
    return range(size, spare);
  }
}
