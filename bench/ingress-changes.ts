import { readFileSync, readlinkSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import type { ApiClient } from '../src/cluster/client/api-client.js';
import { linesOf } from '../src/cluster/watch/watch-lines.js';
import { ingress, placeOf } from './data.js';
import type { KubeStore } from './kube-store.js';

const INGRESSES = '/apis/networking.k8s.io/v1/ingresses';
const LONGEST_WAIT_MS = 30_000;

/** Changes Ingresses of a real API server, and times what follows them from the moment at which any watch has the change. */
export class IngressChanges {
  #version = 0;

  constructor(
    private readonly client: ApiClient,
    private readonly store: KubeStore,
  ) {}

  /** Milliseconds from the delivery by a bare watch until `current` stands for an output with the change. */
  async untilPublished(number: number, current: string): Promise<number> {
    const place = placeOf(number);
    const version = ++this.#version;
    const before = readlinkSync(current);
    const delivered = await this.#watchFor(place.name);
    await this.store.put(ingress(place, version));
    const started = performance.now();
    while (readlinkSync(current) === before) {
      if (performance.now() - started > LONGEST_WAIT_MS) throw new Error('the change was not published in 30 s');
      await setTimeout(1);
    }
    const published = performance.now();
    const route = `${place.host}/v${version}/`;
    if (!readFileSync(join(current, 'paths.map'), 'utf8').includes(route)) throw new Error(`${route} is not published`);
    return published - (await delivered.at);
  }

  /** A watch that is open when this resolves; `at`: when it told of the object. */
  async #watchFor(name: string): Promise<{ readonly at: Promise<number> }> {
    const query = { fieldSelector: `metadata.name=${name}` };
    const { metadata } = await this.client.json<{ readonly metadata: { readonly resourceVersion: string } }>({
      path: INGRESSES,
      query,
    });
    const watch = { ...query, watch: '1', resourceVersion: metadata.resourceVersion };
    const stream = await this.client.stream({ path: INGRESSES, query: watch }, LONGEST_WAIT_MS);
    const told = async (): Promise<number> => {
      for await (const _ of linesOf(stream)) return performance.now();
      throw new Error('the watch ended before it told of the change');
    };
    return { at: told() };
  }
}
