// Decides whether the check of an output with several changes vouches for one of them alone.
// src/render/scope/README.md#shared-checks has the argument.
import { MAIN_FILE } from '../../config/render-config.js';
import type { Outputs } from '../output/output-tree.js';
import { differingEntries } from './crt-list-entries.js';
import { factsOf, type UnitFacts } from './unit-facts.js';
import { fileOf, OutputUnits, type Unit } from './units.js';

/** A unit that was added or removed. An edited unit gives one of each. Each name in a crt-list counts as a unit. */
export interface Edit {
  /** Equal for the same text in the same file, whichever instance wrote it. */
  readonly id: string;
  readonly unit: Unit;
  readonly facts: UnitFacts;
  readonly isRemoval: boolean;
  /** It can affect units that do not name it. */
  readonly isShared: boolean;
}

/** Stands for the `defaults` section that a proxy without `from` inherits. */
const POSITION = 'position';

export function editsBetween(before: Outputs, after: Outputs): readonly Edit[] {
  const old = new OutputUnits(before);
  const current = new OutputUnits(after);
  const { removed, added } = current.changesSince(old);
  const [gone, come] = differingEntries(removed, added);
  return [...gone.map((unit) => editOf(unit, old, true)), ...come.map((unit) => editOf(unit, current, false))];
}

function editOf(unit: Unit, units: OutputUnits, isRemoval: boolean): Edit {
  const facts = factsOf(unit);
  const isShared = facts.isShared || (facts.isProfile && mayHaveHeirsByPosition(unit, units));
  return { id: `${isRemoval ? '-' : '+'}${fileOf(unit)}\n${unit.text}`, unit, facts, isRemoval, isShared };
}

/** False if another `defaults` section is the next thing in the file. */
function mayHaveHeirsByPosition(profile: Unit, units: OutputUnits): boolean {
  for (let unit = units.after(profile); unit !== undefined; unit = units.after(unit)) {
    const keyword = /^[ \t]*([^#\s]\S*)/m.exec(unit.text)?.[1];
    if (keyword !== undefined) return keyword !== 'defaults';
  }
  return false;
}

/** Whether the edits may relate to any other text: they change a shared unit, or the output is not for HAProxy. */
export function isOpaque(edits: readonly Edit[], outputs: Outputs): boolean {
  return !outputs.has(MAIN_FILE) || edits.some(({ isShared }) => isShared);
}

/** The edits of several changes together. */
export class CombinedEdits {
  readonly #ids = new Set<string>();
  /** For each name, file or list, the edits that could remove a fault which concerns it. */
  readonly #repairs = new Map<string, Set<string>>();
  readonly hasSharedUnits: boolean;

  constructor(edits: readonly Edit[]) {
    this.hasSharedUnits = edits.some(({ isShared }) => isShared);
    for (const edit of edits) {
      this.#ids.add(edit.id);
      for (const key of repairsOf(edit)) this.#repairs.getOrInsert(key, new Set()).add(edit.id);
    }
  }

  /** Whether these edits are among the combined ones, and none of the others can hide a fault of them. */
  preserves(own: readonly Edit[]): boolean {
    const ids = new Set(own.map(({ id }) => id));
    if (!own.every(({ id }) => this.#ids.has(id))) return false;
    const isRepairedByOthers = (key: string): boolean => [...(this.#repairs.get(key) ?? [])].some((id) => !ids.has(id));
    return !own.some((edit) => risksOf(edit, own).some(isRepairedByOthers));
  }
}

/** What a fault of this edit can concern. */
function risksOf(edit: Edit, all: readonly Edit[]): readonly string[] {
  const { unit, facts, isRemoval } = edit;
  const keys = facts.defines.flatMap((name) => [`name ${name}`, `user of ${name}`]);
  if (fileOf(unit) !== MAIN_FILE) keys.push(...readPathsOf(fileOf(unit)).map((path) => `reader of ${path}`));
  if (unit.segment.kind === 'directory') keys.push(`file ${stemOf(fileOf(unit))}`);
  if (isRemoval) return mayEmptyList(edit, all) ? [...keys, `entry of ${fileOf(unit)}`] : keys;
  if (facts.inheritsByPosition) keys.push(POSITION);
  for (const name of [...facts.names, ...facts.mentions]) keys.push(`name ${name}`);
  for (const { path } of facts.files) keys.push(`file ${stemOf(path)}`, `reader of ${stemOf(path)}`);
  return keys;
}

/** A new reference or map entry can only add faults. One that goes can take a fault with it. */
function repairsOf({ unit, facts, isRemoval }: Edit): readonly string[] {
  const keys = facts.defines.map((name) => `name ${name}`);
  const file = fileOf(unit);
  if (file !== MAIN_FILE && (isRemoval || unit.segment.kind === 'directory' || unit.segment.syntax === 'crt-list'))
    keys.push(...readPathsOf(file).map((path) => `file ${path}`));
  if (!isRemoval) return unit.segment.syntax === 'crt-list' ? [...keys, `entry of ${file}`] : keys;
  if (facts.hasDefaults) keys.push(POSITION);
  for (const name of [...facts.names, ...facts.mentions]) keys.push(`user of ${name}`);
  for (const { path } of facts.files) keys.push(`reader of ${stemOf(path)}`);
  return keys;
}

function mayEmptyList({ unit }: Edit, all: readonly Edit[]): boolean {
  const isNewEntry = (other: Edit): boolean =>
    !other.isRemoval && fileOf(other.unit) === fileOf(unit) && other.facts.files.length > 0;
  return unit.segment.syntax === 'crt-list' && !all.some(isNewEntry);
}

/** HAProxy reads `PATH.key` and other companions with `PATH`, and all files of a directory. */
function readPathsOf(file: string): readonly string[] {
  return [stemOf(file), ...[...file.matchAll(/\//g)].map(({ index }) => stemOf(file.slice(0, index)))];
}

function stemOf(path: string): string {
  return path.replace(/(?:\.(?:key|ocsp|issuer|sctl|ecdsa|rsa|dsa))+$/, '');
}
