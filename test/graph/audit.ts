import type { Generation, GraphNode } from '../../src/graph/generation.js';
import { inOrder } from '../../src/graph/id-set.js';

/**
 * What is wrong with a committed graph, whatever it computes; undefined when nothing is: edges are known at both ends, every
 * node is asked for or depended on, and a retired one is nowhere but among the free numbers.
 */
export function auditGraph(generation: Generation): string | undefined {
  const { ids, nodes } = generation;
  const free = freeIds(generation);
  const alive = nodes.count((node) => node !== undefined);
  const unused = new Set(free);
  if (alive !== ids.size) return `${alive} nodes are held, but ${ids.size} are known by key`;
  if (unused.size !== free.length || unused.size + alive !== nodes.size)
    return `${nodes.size} places for ${alive} nodes, but ${free.length} are free (${unused.size} different ones)`;
  for (const [key, id] of ids) {
    const node = nodes.get(id);
    if (node?.key !== key) return `${key} leads to a retired node`;
    const problem = auditNode(node, id, (other) => nodes.get(other));
    if (problem !== undefined) return `${key} ${problem}`;
  }
  return undefined;
}

function auditNode(
  { frame, observers, root }: GraphNode,
  id: number,
  nodeOf: (id: number) => GraphNode | undefined,
): string | undefined {
  const seen = inOrder(observers);
  if (!root && seen.length === 0) return 'is an orphan';
  const blind = frame.find((dependency) => !inOrder(nodeOf(dependency)?.observers ?? []).includes(id));
  if (blind !== undefined) return `depends on ${nodeOf(blind)?.key ?? 'a retired node'}, which does not know`;
  const stranger = seen.find((observer) => nodeOf(observer)?.frame.includes(id) !== true);
  return stranger === undefined
    ? undefined
    : `is observed by ${nodeOf(stranger)?.key ?? 'a retired node'}, which did not read it`;
}

/** Numbers that a session may give out again. */
export function freeIds({ free }: Generation): readonly number[] {
  const ids: number[] = [];
  for (let one = free; one !== undefined; one = one.next) ids.push(one.id);
  return ids;
}
