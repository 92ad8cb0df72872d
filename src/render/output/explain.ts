import type { ComponentSpec } from '../../config/render-config.js';
import { type Generation, nodeByKey } from '../../graph/generation.js';
import { inOrder } from '../../graph/id-set.js';
import { SEPARATOR } from '../../store/snapshot.js';
import { type ChunkTree, linesBefore, ownerOf } from './chunk-tree.js';
import type { Contribution } from '../effects/contribution.js';
import { type ContributionIndex, contenders } from '../effects/contribution-index.js';
import { backendHead, profileHead } from '../effects/declared-plan.js';
import { partitionKey } from '../effects/group-drafts.js';
import { EMPTY_GROUP } from '../effects/group-state.js';
import { appliesNow, type InstanceResult } from '../stages/instance-result.js';
import { derivedFields } from '../stages/derived-fields.js';
import {
  describeInput,
  inputsOfChange,
  instanceKeyOf,
  isInstanceKey,
  parseInstanceKey,
  rawAlias,
} from '../protocol/keys.js';
import type { OutputTree } from './output-tree.js';
import type { Claim, ExplainedInstance, Explanation, Reader, WrittenLines } from '../protocol/explanation.js';
import { componentsFor, isOwner, isProjection, isStripped, type RenderPlan } from '../session/plan.js';
import type { ObjectRef } from '../protocol/objects.js';
import { type RenderState, storedIn } from '../session/render-state.js';

/**
 * Describes an object in the committed render, whether or not it is stored: its readers, the reads and output of its
 * instances, and the winner and runner-up of each key that it competes for. Renders nothing.
 */
export function explainObject(plan: RenderPlan, state: RenderState, ref: ObjectRef): Omit<Explanation, 'quarantine'> {
  const object = storedIn(state, ref);
  const inputs = [ref.alias, rawAlias(ref.alias)].flatMap((alias) => inputsOf(state, { ...ref, alias }));
  const bound = new Set(plan.bound);
  const components = componentsFor(plan, ref.alias).filter(
    (component) =>
      !isStripped(plan, component.name, state.absent) &&
      (!bound.has(component) || state.bindings.get(component.name)?.props(ref.alias) !== undefined),
  );
  const instances = components.flatMap((component) => instanceOf(state, component, ref) ?? []);
  const own = new Set(instances.map(({ key }) => key));
  return {
    object: { alias: ref.alias, namespace: ref.namespace, name: ref.name },
    stored: object !== undefined,
    derived: derivedOf(state, ref, components),
    readers: inputs.flatMap((input) => readersOf(state.generation, input, own)),
    instances: object === undefined ? [] : instances.map((instance) => explainInstance(state, instance)),
  };
}

/** The inputs through which the object can be read, for one of its two aliases. */
function inputsOf({ snapshots }: RenderState, ref: ObjectRef): readonly string[] {
  const snapshot = snapshots.get(ref.alias);
  if (snapshot === undefined) return [];
  const before = snapshot.find(ref.namespace, ref.name);
  return inputsOfChange({ ...ref, before, after: undefined }, snapshot.paths);
}

function derivedOf(state: RenderState, ref: ObjectRef, components: readonly ComponentSpec[]): Explanation['derived'] {
  const owner = components.find(isOwner);
  const view = state.snapshots.get(ref.alias)?.find(ref.namespace, ref.name);
  const stored = storedIn(state, ref);
  return owner === undefined || view === stored ? undefined : { by: owner.name, fields: derivedFields(stored, view) };
}

interface Instance {
  readonly name: string;
  readonly group: string;
  readonly key: string;
  /** The owner of its contributions. */
  readonly owner: string;
}

/** A resource projection counts as the object's instance only while it publishes that object, and one with `whenPublished` while it runs. */
function instanceOf(state: RenderState, component: ComponentSpec, ref: ObjectRef): Instance | undefined {
  const { name, group } = component;
  const owner = instanceKeyOf(name, ref);
  if (component.whenPublished && nodeByKey(state.generation, owner) === undefined) return undefined;
  if (!isProjection(component)) return { name, group, key: owner, owner };
  const key = instanceKeyOf(name, { alias: ref.alias, namespace: '', name: '' });
  const [published] = (nodeByKey(state.generation, key)?.value as InstanceResult | undefined)?.publications ?? [];
  return published?.owner === owner ? { name, group, key, owner } : undefined;
}

/** The instances of other objects that read the input. */
function readersOf(generation: Generation, input: string, own: ReadonlySet<string>): readonly Reader[] {
  const observers = nodeByKey(generation, input)?.observers ?? [];
  return inOrder(observers)
    .map((id) => generation.nodes.get(id)?.key ?? '')
    .filter((key) => key !== '' && !own.has(key) && isInstanceKey(key))
    .sort()
    .map((key) => ({ ...toRef(key), through: describeInput(input) }));
}

function explainInstance(state: RenderState, instance: Instance): ExplainedInstance {
  const { name, group, key, owner } = instance;
  const node = nodeByKey(state.generation, key);
  const result = node?.value as InstanceResult | undefined;
  const indexes = state.groups.get(group);
  return {
    component: name,
    group,
    active: node !== undefined,
    reads: (node?.frame ?? []).map((id) => describeInput(state.generation.nodes.get(id)?.key ?? '')),
    wrote: writtenLines(state, instance, result),
    claims: [
      ...claims(owner, 'publication', result?.publications ?? [], indexes?.publications),
      ...claims(owner, 'unique', result?.uniques ?? [], indexes?.uniques),
      ...claims(owner, 'backend', result?.declared?.backends ?? [], state.backendPlan.backends),
      ...claims(owner, 'profile', result?.declared?.profiles ?? [], state.backendPlan.profiles),
    ],
    events: (result?.events ?? [])
      .filter(appliesNow)
      .map(({ type, reason, message }) => `${type} ${reason}: ${message}`),
    status: result?.status,
  };
}

function claims(
  owner: string,
  kind: Claim['kind'],
  contributions: readonly Contribution[],
  index: ContributionIndex | undefined,
): readonly Claim[] {
  if (index === undefined) return [];
  return contributions.map(({ cell, key, rank }) => {
    const all = contenders(index.entries, cell, key);
    const [winner] = all;
    const next = all.find((contender) => contender.owner !== winner?.owner);
    return {
      // A profile's key is its text, which may be another tenant's.
      kind,
      ...(kind === 'profile' ? { cell: kind, key: cell } : { cell, key }),
      rank,
      won: winner?.owner === owner,
      winner: winner === undefined ? undefined : contenderRef(winner),
      next: next === undefined ? undefined : contenderRef(next),
    };
  });
}

function contenderRef({ owner, rank }: Contribution): NonNullable<Claim['winner']> {
  return { ...toRef(owner), rank };
}

function toRef(key: string): ObjectRef & { readonly component: string } {
  const { component, source, namespace, name } = parseInstanceKey(key);
  return { component, alias: source, namespace, name };
}

/** The instance's lines in each output, and the files that it has won in directory outputs. */
function writtenLines(
  state: RenderState,
  { group, owner }: Instance,
  result?: InstanceResult,
): readonly WrittenLines[] {
  const { backendTexts, profileTexts } = state.backendPlan;
  const { texts, uniqueTexts } = state.groups.get(partitionKey(group, result?.partition)) ?? EMPTY_GROUP;
  const { uniques = [], publications = [], declared } = result ?? {};
  const places: [ChunkTree, string][] = [
    [texts, owner],
    ...uniques.map(({ cell, key }): [ChunkTree, string] => [uniqueTexts, cell + SEPARATOR + key]),
    ...(declared?.profiles ?? []).map(({ cell }): [ChunkTree, string] => [profileTexts, profileHead(cell)]),
    ...(declared?.backends ?? []).map(({ key }): [ChunkTree, string] => [backendTexts, backendHead(key)]),
  ];
  const own = places.filter(([tree, chunk]) => ownerOf(tree, chunk) === owner);
  return [...state.outputs].flatMap(([output, written]) =>
    written.kind === 'directory'
      ? filesIn(written, group, owner, publications)
      : own.flatMap(([tree, chunk]) => linesIn(output, written, tree, chunk)),
  );
}

function filesIn(
  { spec, files }: OutputTree & { kind: 'directory' },
  group: string,
  owner: string,
  publications: readonly Contribution[],
): readonly WrittenLines[] {
  const { content, name } = spec;
  if (content.from !== 'cell' || content.group !== group) return [];
  return publications
    .filter(({ cell, key }) => cell === content.cell && ownerOf(files, key) === owner)
    .map(({ key }) => ({ output: name + key }));
}

function linesIn(
  output: string,
  written: OutputTree & { kind: 'file' },
  tree: ChunkTree,
  key: string,
): readonly WrittenLines[] {
  const found: WrittenLines[] = [];
  let before = 0;
  for (const piece of written.pieces) {
    const inside = piece.kind === 'group' && piece.tree === tree ? linesBefore(tree, key) : undefined;
    if (inside !== undefined) {
      const from = before + inside.before + 1;
      found.push({ output, from, to: from + inside.own - 1 });
    }
    before += piece.kind === 'group' ? (piece.tree?.lines ?? 0) : piece.text.split('\n').length - 1;
  }
  return found;
}
