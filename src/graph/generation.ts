import type { IdSet } from './id-set.js';
import { KeyMap } from './key-map.js';
import { once } from './once.js';
import { PagedList } from './paged-list.js';

export type NodeId = number;

/**
 * A node of the graph. An **input** stands for one exact read of the outside (present or negative) and has neither
 * frame nor value; a **query** computes. `frame` holds the dependencies that the query's last run really read.
 */
export interface GraphNode {
  readonly key: string;
  readonly kind: 'input' | 'query';
  /** Asked for from outside: stays until it is retired. Everything else stays as long as something depends on it. */
  readonly root: boolean;
  readonly frame: readonly NodeId[];
  readonly observers: IdSet;
  readonly value: unknown;
}

/** One of a chain; the first is given out next. */
export interface FreeId {
  readonly id: NodeId;
  readonly next: FreeId | undefined;
}

/** One committed state of the graph, persistent: older generations stay readable while somebody holds them. */
export interface Generation {
  readonly number: number;
  readonly nodes: PagedList<GraphNode>;
  readonly ids: KeyMap;
  /** Numbers of retired nodes, to be given out again. */
  readonly free: FreeId | undefined;
}

export const EMPTY_GENERATION: Generation = {
  number: 0,
  nodes: PagedList.empty(),
  ids: KeyMap.EMPTY,
  free: undefined,
};

/** A generation whose graph is made when somebody looks at it. */
export function deferredGeneration(number: number, make: () => Generation): Generation {
  const made = once(make);
  return {
    number,
    get nodes() {
      return made().nodes;
    },
    get ids() {
      return made().ids;
    },
    get free() {
      return made().free;
    },
  };
}

export function nodeCount(generation: Generation): number {
  return generation.ids.size;
}

export function nodeByKey(generation: Generation, key: string): GraphNode | undefined {
  const id = generation.ids.get(key);
  return id === undefined ? undefined : generation.nodes.get(id);
}

/** A superset of the keys whose nodes differ between two generations. */
export function differingKeys(left: Generation, right: Generation): ReadonlySet<string> {
  const nodes = [...left.nodes.missingIn(right.nodes), ...right.nodes.missingIn(left.nodes)];
  return new Set(nodes.map(({ key }) => key));
}
