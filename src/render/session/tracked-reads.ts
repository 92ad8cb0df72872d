import type { Reader } from '../../graph/session.js';
import type { StoredObject } from '../../store/canonical.js';
import type { HttpContent } from '../../store/http-store.js';
import type { ObjectSnapshot } from '../../store/snapshot.js';
import { TemplateFault } from '../../template/faults.js';
import type { HttpRequest } from '../../template/http-request.js';
import type { Contribution } from '../effects/contribution.js';
import {
  aliasOf,
  clockKey,
  countKey,
  exceedsKey,
  findKey,
  getKey,
  httpKey,
  isSelectable,
  listKey,
  presenceKey,
  selectKey,
  selectsKey,
  selectValuesKey,
  urlLabel,
} from '../protocol/keys.js';
import { type Need, RenderSuspended } from '../protocol/need.js';
import type { PinnedBodies } from './pinned-bodies.js';

/** What templates can read from a render. */
export interface ReadableRender {
  snapshot(alias: string): ObjectSnapshot;
  winner(group: string, cell: string, key: string): Contribution | undefined;
  winners(group: string, cell: string): readonly Contribution[];
  count(group: string, cell: string): number;
  props(component: string, alias: string): unknown;
  /** The content of a URL, or undefined if this thread does not have it yet. */
  content(key: string): HttpContent | undefined;
  hasPassed(moment: number): boolean;
  /** Undefined if the configuration has no on-demand store. */
  readonly bodies: PinnedBodies | undefined;
  /** The aliases of the optional resources that are absent. */
  readonly absent: ReadonlySet<string>;
  /** Name of the component that derives the objects of the alias. */
  owner(alias: string): string | undefined;
  /** Whether the group's publications are up to date. A demand-driven group may have to be requested first. */
  isSettled(group: string): boolean;
}

/** The reads that components and outputs share. Each records its exact input, even if it finds nothing. */
export abstract class TrackedReads {
  /** The first read that needed the main thread. It is kept here because a template may catch the error. */
  suspension: RenderSuspended | undefined;

  constructor(
    protected readonly render: ReadableRender,
    protected readonly reader: Pick<Reader, 'input'>,
  ) {}

  list(alias: string): readonly unknown[] {
    this.reader.input(listKey(alias));
    return this.#withBodies(alias, this.render.snapshot(alias).list());
  }

  get(alias: string, prefix: readonly string[]): readonly unknown[] {
    const { paths } = this.render.snapshot(alias);
    if (prefix.length > paths.length) {
      throw new TemplateFault(
        `resources.${aliasOf(alias)}.get() takes at most ${paths.length} values (indexBy), got ${prefix.length}`,
      );
    }
    this.reader.input(prefix.length === 0 ? listKey(alias) : getKey(alias, prefix));
    return this.#withBodies(alias, this.render.snapshot(alias).get(prefix));
  }

  find(alias: string, namespace: string, name: string): unknown {
    this.reader.input(findKey(alias, namespace, name));
    const found = this.render.snapshot(alias).find(namespace, name);
    return found === undefined || this.render.bodies === undefined ? found : this.#withBodies(alias, [found])[0];
  }

  #withBodies(alias: string, objects: readonly StoredObject[]): readonly StoredObject[] {
    return this.render.bodies?.withBodies(alias, objects, (needs) => this.suspend(needs)) ?? objects;
  }

  isPresent(alias: string): boolean {
    this.reader.input(presenceKey(alias));
    return !this.render.absent.has(alias);
  }

  select(group: string, cell: string, key: string): unknown {
    this.authorize(group);
    const winner = this.render.winner(group, cell, key);
    this.reader.input(winner?.readKey(group) ?? selectKey(group, cell, key));
    return winner?.value;
  }

  selectValues(group: string, cell: string): readonly unknown[] {
    this.authorize(group);
    this.reader.input(selectValuesKey(group, cell));
    return Object.freeze(this.render.winners(group, cell).map(({ value }) => value));
  }

  count(group: string, cell: string): number {
    this.authorize(group);
    this.reader.input(countKey(group, cell));
    return this.render.count(group, cell);
  }

  exceeds(group: string, cell: string, limit: number): boolean {
    this.authorize(group);
    if (limit < 1 || !Number.isInteger(Math.log2(limit)))
      throw new TemplateFault(`shared.exceeds() takes a power of two, such as 1, 2 or 16, got ${limit}`);
    this.reader.input(exceedsKey(group, cell, limit));
    return this.render.count(group, cell) > limit;
  }

  selects(group: string, cell: string, key: string, text: string): boolean {
    this.authorize(group);
    this.reader.input(isSelectable(text) ? selectsKey(group, cell, key, text) : selectKey(group, cell, key));
    return this.render.winner(group, cell, key)?.value === text;
  }

  fetch(request: HttpRequest): string | undefined {
    const key = httpKey(request.url, request.headers, request);
    this.reader.input(key);
    const content = this.render.content(key) ?? this.suspend([{ kind: 'http', key, ...request }]);
    if (content.problem !== undefined)
      throw new TemplateFault(`http.fetch does not read ${urlLabel(request.url)}: ${content.problem}`);
    return content.text;
  }

  hasPassed(moment: number): boolean {
    this.reader.input(clockKey(moment));
    return this.render.hasPassed(moment);
  }

  /** Abandons the run until the main thread has answered. */
  protected suspend(needs: readonly Need[]): never {
    throw (this.suspension ??= new RenderSuspended(needs));
  }

  protected abstract authorize(group: string): void;
}
