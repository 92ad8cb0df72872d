// The minimal deterministic automaton of an expression, by Thompson's construction and the subset construction.
import { type ByteSet, bytesMatching } from './bytes.js';
import type { Syntax } from './syntax.js';

/** Each state can reach one that accepts. `edges` has the bytes that lead to each state. */
export interface State {
  id: number;
  accepts: boolean;
  edges: Map<State, ByteSet>;
}

/** Counts work, and throws if there is too much. */
export type Spend = (steps: number) => void;

/** A node with `bytes` consumes one, and a node with an `anchor` tests the position. */
interface Node {
  id: number;
  bytes?: ByteSet;
  anchor?: string;
  next: Node[];
}

/** What is on one side of a position. */
type Neighbor = 'edge' | 'word' | 'other';

/** The first state is the start. There is none if no text of these bytes matches the whole expression. */
export function automatonOf(syntax: Syntax, alphabet: ByteSet, spend: Spend): State[] {
  const nodes: Node[] = [];
  const add = (fields: Omit<Node, 'id'>): Node => {
    spend(1);
    const node = { id: nodes.length, ...fields };
    nodes.push(node);
    return node;
  };
  const end = add({ next: [] });
  const start = link(syntax, end, add);
  const hasBoundary = nodes.some(({ anchor }) => anchor === '\\b');
  const word = bytesMatching('\\w');
  const kinds: [Neighbor, ByteSet][] = hasBoundary
    ? [
        ['word', alphabet & word],
        ['other', alphabet & ~word],
      ]
    : [['other', alphabet]];

  const found = new Map<string, { state: State; from: Node[]; before: Neighbor }>();
  const stateOf = (from: Node[], before: Neighbor): State => {
    const key = `${before} ${[...new Set(from.map(({ id }) => id))].sort().join()}`;
    const entry = found.getOrInsertComputed(key, () => ({
      state: { id: found.size, accepts: false, edges: new Map() },
      from,
      before,
    }));
    return entry.state;
  };
  stateOf([start], 'edge');
  for (const { state, from, before } of found.values()) {
    state.accepts = closure(from, before, 'edge', spend).has(end);
    for (const [after, bytes] of kinds) {
      for (const move of movesOf(closure(from, before, after, spend), bytes, spend)) {
        addEdge(state.edges, stateOf(move.to, after), move.bytes);
      }
    }
  }
  return minimized(withoutDeadEnds([...found.values()].map(({ state }) => state)), spend);
}

function link(syntax: Syntax, next: Node, add: (fields: Omit<Node, 'id'>) => Node): Node {
  if (syntax.type === 'bytes') return add({ bytes: syntax.bytes, next: [next] });
  if (syntax.type === 'anchor') return add({ anchor: syntax.anchor, next: [next] });
  if (syntax.type === 'choice') {
    return add({ next: syntax.alternatives.map((all) => all.reduceRight((rest, one) => link(one, rest, add), next)) });
  }
  const { body, min, max } = syntax;
  let first = next;
  if (max === Infinity) {
    const loop = add({ next: [next] });
    const once = link(body, loop, add);
    loop.next.push(once);
    first = min === 0 ? loop : once;
  } else {
    for (let count = min; count < max; count++) first = add({ next: [next, link(body, first, add)] });
  }
  for (let count = max === Infinity ? 1 : 0; count < min; count++) first = link(body, first, add);
  return first;
}

function closure(from: Node[], before: Neighbor, after: Neighbor, spend: Spend): Set<Node> {
  const holds = (anchor: string): boolean =>
    anchor === '\\b' ? (before === 'word') !== (after === 'word') : (anchor === '^' ? before : after) === 'edge';
  const reached = new Set(from);
  for (const { bytes, anchor, next } of reached) {
    if (bytes === undefined && (anchor === undefined || holds(anchor))) for (const node of next) reached.add(node);
  }
  spend(reached.size);
  return reached;
}

/** Splits the bytes into sets that lead to the same nodes. */
function movesOf(from: Set<Node>, alphabet: ByteSet, spend: Spend): { bytes: ByteSet; to: Node[] }[] {
  const moves = [{ bytes: alphabet, to: [] as Node[] }];
  for (const { bytes, next } of from) {
    if (bytes === undefined) continue;
    spend(moves.length);
    for (const move of [...moves]) {
      const common = move.bytes & bytes;
      if (common === 0n) continue;
      if (common !== move.bytes) moves.push({ bytes: move.bytes ^ common, to: [...move.to] });
      move.bytes = common;
      move.to.push(...next);
    }
  }
  return moves.filter(({ to }) => to.length > 0);
}

function addEdge<Target>(edges: Map<Target, ByteSet>, target: Target, bytes: ByteSet): void {
  edges.set(target, (edges.get(target) ?? 0n) | bytes);
}

function predecessorsOf(states: State[]): State[][] {
  const predecessors: State[][] = [];
  for (const state of states) for (const { id } of state.edges.keys()) (predecessors[id] ??= []).push(state);
  return predecessors;
}

function withoutDeadEnds(states: State[]): State[] {
  const predecessors = predecessorsOf(states);
  const live = new Set(states.filter(({ accepts }) => accepts));
  for (const { id } of live) for (const state of predecessors[id] ?? []) live.add(state);
  for (const { edges } of live) for (const target of edges.keys()) if (!live.has(target)) edges.delete(target);
  return states.filter((state) => live.has(state));
}

/** Splits blocks of states until the members of each behave alike. A round looks only at states whose targets have moved. */
function minimized(states: State[], spend: Spend): State[] {
  const predecessors = predecessorsOf(states);
  const blocks: number[] = [];
  const sizes = [states.length];
  const blockOf = ({ id }: State): number => blocks[id] ?? 0;
  for (let pending = new Set(states); pending.size > 0;) {
    const groups = new Map<string, { block: number; members: State[] }>();
    for (const state of pending) {
      spend(4 * state.edges.size + 1);
      const edges = new Map<number, ByteSet>();
      for (const [target, bytes] of state.edges) addEdge(edges, blockOf(target), bytes);
      const moves = [...edges].map(([block, bytes]) => `${block}:${bytes.toString(32)}`).sort();
      const key = [blockOf(state), state.accepts, ...moves].join();
      const group = groups.getOrInsertComputed(key, () => ({ block: blockOf(state), members: [] }));
      group.members.push(state);
    }
    pending = new Set();
    // The largest group comes last, and stays if it is all that is left of its block.
    for (const { block, members } of [...groups.values()].sort((a, b) => a.members.length - b.members.length)) {
      const left = (sizes[block] ?? 0) - members.length;
      if (left === 0) continue;
      sizes[block] = left;
      for (const { id } of members) {
        blocks[id] = sizes.length;
        for (const state of predecessors[id] ?? []) pending.add(state);
      }
      sizes.push(members.length);
    }
  }
  const kept = new Map<number, State>();
  for (const state of states) if (!kept.has(blockOf(state))) kept.set(blockOf(state), state);
  for (const state of kept.values()) {
    const edges = new Map<State, ByteSet>();
    for (const [target, bytes] of state.edges) addEdge(edges, kept.get(blockOf(target)) ?? target, bytes);
    state.edges = edges;
  }
  return [...kept.values()];
}
