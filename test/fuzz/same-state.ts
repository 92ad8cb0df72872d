import type { Generation, GraphNode } from '../../src/graph/generation.js';
import { inOrder } from '../../src/graph/id-set.js';
import { freeIds } from '../graph/audit.js';
import type { ChunkTree } from '../../src/render/output/chunk-tree.js';
import type { ContributionIndex } from '../../src/render/effects/contribution-index.js';
import type { GroupState } from '../../src/render/effects/group-state.js';
import type { RenderState } from '../../src/render/session/render-state.js';

/** How two committed states differ in what must not depend on history; undefined when they do not. */
export function stateDifference(warm: RenderState, cold: RenderState): string | undefined {
  return (
    difference('graph', graphOf(warm.generation), graphOf(cold.generation)) ??
    difference('groups', groupsOf(warm), groupsOf(cold)) ??
    difference('backend plan', planOf(warm), planOf(cold)) ??
    difference('files', filesOf(warm), filesOf(cold)) ??
    difference('effects', effectsOf(warm), effectsOf(cold))
  );
}

/** All that a committed state says, history of numbers included: it may never change. */
export function stateText(state: RenderState): string {
  const { generation, snapshots } = state;
  const stored = [...snapshots].map(([alias, snapshot]) => [alias, snapshot.list()]);
  const parts = [graphOf(generation), groupsOf(state), filesOf(state), effectsOf(state)];
  return JSON.stringify([freeIds(generation), stored, ...parts.map((part) => [...part])]);
}

/** The first entry that is not the same on both sides. */
export function difference(
  what: string,
  left: ReadonlyMap<string, string>,
  right: ReadonlyMap<string, string>,
): string | undefined {
  for (const key of new Set([...left.keys(), ...right.keys()])) {
    if (left.get(key) === right.get(key)) continue;
    return `${what} differ at ${printable(key)}:\n  got      ${printable(left.get(key))}\n  expected ${printable(right.get(key))}`;
  }
  return undefined;
}

export function printable(text: string | undefined): string {
  return text === undefined ? 'nothing' : text.replaceAll('\0', '|').replaceAll('\n', '\\n');
}

/** Nodes by key, with their edges as keys: numbers of nodes are history. */
function graphOf({ ids, nodes }: Generation): Map<string, string> {
  const keyOf = (id: number): string => nodes.get(id)?.key ?? `missing node ${id}`;
  const describe = (node: GraphNode | undefined): string =>
    JSON.stringify([
      node?.kind,
      node?.frame.map(keyOf),
      inOrder(node?.observers ?? [])
        .map(keyOf)
        .sort(),
      node?.value,
    ]);
  return new Map([...ids].map(([key, id]) => [key, describe(nodes.get(id))]));
}

function groupsOf({ groups }: RenderState): Map<string, string> {
  const entries = [...groups].flatMap(([name, group]) =>
    Object.entries(partsOf(group)).map(([part, text]) => [`${name} ${part}`, text] as const),
  );
  return new Map(entries.filter(([, text]) => text !== '[]' && text !== '[[],[]]'));
}

function planOf({ backendPlan }: RenderState): Map<string, string> {
  const { backends, profiles, needs, backendTexts, profileTexts } = backendPlan;
  return new Map([
    ['backends', indexText(backends)],
    ['profiles', indexText(profiles)],
    ['needs', indexText(needs)],
    ['texts', JSON.stringify([chunksOf(profileTexts), chunksOf(backendTexts)])],
  ]);
}

function partsOf({ texts, uniqueTexts, uniques, publications, mentions }: GroupState): Record<string, string> {
  return {
    mentions: JSON.stringify(mentions.toArray()),
    texts: JSON.stringify(chunksOf(texts)),
    uniqueTexts: JSON.stringify(chunksOf(uniqueTexts)),
    uniques: indexText(uniques),
    publications: indexText(publications),
  };
}

function indexText({ entries, counts }: ContributionIndex): string {
  return JSON.stringify([entries.toArray(), [...counts].sort()]);
}

function filesOf({ files }: RenderState): Map<string, string> {
  return new Map(
    [...files].flatMap(([name, tree]) => (tree === undefined ? [] : [[name, JSON.stringify(chunksOf(tree))]])),
  );
}

function effectsOf({ effects }: RenderState): Map<string, string> {
  return new Map(effects.toArray().map(([key, { status, events }]) => [key, JSON.stringify([status, events])]));
}

function chunksOf(tree: ChunkTree): [key: string, text: string, owner: string][] {
  if (tree === undefined) return [];
  return [...chunksOf(tree.left), [tree.key, tree.text, tree.owner], ...chunksOf(tree.right)];
}
