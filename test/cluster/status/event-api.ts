import type { ApiCall } from '../../../src/cluster/client/api-client.js';
import { ApiError } from '../../../src/cluster/client/api-error.js';

interface Stored {
  readonly note: string;
  readonly reportingInstance: string;
  series?: { count: number };
}

/** Events as the API server keeps them, by name. */
export class EventApi {
  readonly calls: string[] = [];
  readonly events = new Map<string, Stored>();
  faults: (Error | undefined)[] = [];
  /** The next call with this field is done, and its answer does not come. */
  loseAnswer: string | undefined;

  json = <T>({ method = 'GET', path, body }: ApiCall): Promise<T> => {
    this.calls.push(`${method} ${path.replace(/\.[0-9a-f]{20}$/, '')}`);
    const fault = this.faults.shift();
    if (fault !== undefined) return Promise.reject(fault);
    const done =
      method === 'POST' ? this.#create(body as Stored & { metadata: { name: string } }) : this.#patch(path, body);
    if (this.loseAnswer === undefined || !Object.hasOwn(body as object, this.loseAnswer)) return done;
    this.loseAnswer = undefined;
    return done.then(() => Promise.reject(new Error('socket hang up')));
  };

  #create(body: Stored & { readonly metadata: { readonly name: string } }): Promise<never> {
    if (this.events.has(body.metadata.name)) return Promise.reject(new ApiError(409, 'AlreadyExists'));
    this.events.set(body.metadata.name, structuredClone(body));
    return Promise.resolve(body as never);
  }

  #patch(path: string, body: unknown): Promise<never> {
    const held = this.events.get(path.split('/').at(-1) ?? '');
    if (held === undefined) return Promise.reject(new ApiError(404, 'gone'));
    return Promise.resolve(structuredClone(Object.assign(held, body)) as never);
  }

  /** Notes and how often each has occurred. */
  get told(): [string, number][] {
    return [...this.events.values()].map(({ note, series }) => [note, series?.count ?? 1]);
  }
}
