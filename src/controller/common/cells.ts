// The values that components share, by group and cell. A claim is published with a rank, and the smallest rank wins.
// Each folder adds the cells that it publishes to these interfaces, with `declare module`.
import type { SafeText } from 'rendergate';
import type { ForeignPolicyCells } from './foreign-policy.js';
import type { Address } from './kubernetes.js';

/** Only `rankOf` makes one, and only `parseRank` takes it apart. It is a string so that ranks can be compared. */
export type Rank = string & { readonly __brand: 'Rank' };

/** The cells that the planning components of both front ends have. */
export interface PlanningCells {
  /** The Lua scripts in use, by the name of their output. */
  script: string;
  /** The content of a directory of secret files, by file name. */
  'secret-file': string;
}

export interface RoutingCells extends PlanningCells {}
export interface RoutesCells extends PlanningCells {}
export interface GatewaysCells {}

export interface Cells {
  /** By IP address. Published by the component in deploy/chart/files/node-addresses.yaml, if the install adds it. */
  'node-addresses': { address: Address };
  'foreign-policies': ForeignPolicyCells;
  /** Published by the components `ingress`, `gateway` and `listenerset`. */
  routing: RoutingCells;
  /** Every route reads it. */
  gateways: GatewaysCells;
  routes: RoutesCells;
}

type Group = keyof Cells;
type Cell<G extends Group> = keyof Cells[G] & string;
type AnyCell = { [G in Group]: Cell<G> }[Group];
type Published<C> = { [G in Group]: C extends keyof Cells[G] ? Cells[G][C] : never }[Group];

interface Claim {
  rank: string;
  /** What a review's warning calls the claim if the object loses it. `null` for one that users do not know. */
  title: string | null;
}

/** `shared`, with the types of the shipped cells. */
export interface Shared {
  publish<C extends AnyCell>(cell: C, key: string, value: Published<C>, options?: Claim): void;
  unique(cell: string, key: string, text: SafeText): void;
  partition(name: string | undefined): void;
  /** Only the result of `cellsOfClass` has it. */
  ofMainClass?: Shared;
  select<G extends Group, C extends Cell<G>>(group: G, cell: C, key: string): Cells[G][C] | undefined;
  selectValues<G extends Group, C extends Cell<G>>(group: G, cell: C): readonly Cells[G][C][];
  count<G extends Group>(group: G, cell: Cell<G>): number;
  exceeds<G extends Group>(group: G, cell: Cell<G>, limit: number): boolean;
  selects<G extends Group>(group: G, cell: Cell<G>, key: string, text: string): boolean;
}

/** Routes have their own group of `PlanningCells`, and their own directory for the cell `secret-file`. */
export function planningOf({ renderSubject }: { renderSubject: { alias: string } }): {
  group: 'routing' | 'routes';
  directory: string;
} {
  return ['ingresses', 'gateways', 'listenersets'].includes(renderSubject.alias)
    ? { group: 'routing', directory: 'secrets/' }
    : { group: 'routes', directory: 'route-secrets/' };
}

/** The value of a key that is known to be published, such as one that the object itself has claimed. */
export function winnerOf<G extends Group, C extends Cell<G>>(
  shared: Shared,
  group: G,
  cell: C,
  key: string,
): Cells[G][C] {
  const winner = shared.select(group, cell, key);
  if (winner === undefined) throw new Error(`the cell ${cell} of the group ${group} lacks a value that was published`);
  return winner;
}
