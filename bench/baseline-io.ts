import { backendHead, profileHead, sectionOf } from '../src/render/effects/declared-plan.js';
import { planMount } from '../src/render/output/output-io.js';
import type { StoredObject } from '../src/store/canonical.js';
import { type SafeText, safeText } from '../src/template/safe-text.js';
import type { PlanPart, TemplateIo } from '../src/template/template-io.js';

/** The objects of one alias: plain Maps, made anew whenever the objects are. */
export interface PlainStore {
  readonly list: readonly StoredObject[];
  readonly byIdentity: ReadonlyMap<string, StoredObject>;
  readonly byPrefix: ReadonlyMap<string, readonly StoredObject[]>;
}

export interface Published {
  readonly rank: string;
  readonly value: unknown;
  readonly item: StoredObject | undefined;
}

/** What the components of one group have written. */
export interface Cells {
  text: string;
  /** cell -> key -> line of the first owner. */
  readonly uniques: Map<string, Map<string, string>>;
  /** cell -> key -> winner so far: instances run in canonical order, so the first one stays unless a rank beats it. */
  readonly publications: Map<string, Map<string, Published>>;
}

interface SectionRecord {
  readonly name: string;
  readonly profile?: string;
  readonly from?: string;
}

const NONE: readonly StoredObject[] = Object.freeze([]);

/** Reads and effects without any bookkeeping: plain Maps, values as they are given. */
export class BaselineIo implements TemplateIo {
  /** The object whose instance is running. */
  item: StoredObject | undefined;

  constructor(
    private readonly stores: ReadonlyMap<string, PlainStore>,
    private readonly groups: Map<string, Cells>,
    private readonly own: Cells | undefined,
    private readonly onMount?: (group: string) => SafeText,
  ) {}

  list(alias: string): readonly unknown[] {
    return this.stores.get(alias)?.list ?? NONE;
  }

  get(alias: string, prefix: readonly string[]): readonly unknown[] {
    return prefix.length === 0 ? this.list(alias) : (this.stores.get(alias)?.byPrefix.get(prefix.join('\0')) ?? NONE);
  }

  find(alias: string, namespace: string, name: string): unknown {
    return this.stores.get(alias)?.byIdentity.get(`${namespace}\0${name}`);
  }

  isPresent(): boolean {
    return true;
  }

  publish(cell: string, key: string, value: unknown, rank = ''): void {
    const keys = cellOf(this.own?.publications, cell);
    const winner = keys.get(key);
    if (winner === undefined || beats(rank, winner.rank)) keys.set(key, { rank, value, item: this.item });
  }

  unique(cell: string, key: string, text: string): void {
    const keys = cellOf(this.own?.uniques, cell);
    if (!keys.has(key)) keys.set(key, text.endsWith('\n') || text === '' ? text : `${text}\n`);
  }

  partition(): void {
    // The baseline's workloads have one class, so each group is one part.
  }

  select(group: string, cell: string, key: string): unknown {
    return this.groups.get(group)?.publications.get(cell)?.get(key)?.value;
  }

  selectValues(group: string, cell: string): readonly unknown[] {
    const keys = this.groups.get(group)?.publications.get(cell) ?? new Map<string, Published>();
    return [...keys].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, winner]) => winner.value);
  }

  count(group: string, cell: string): number {
    return this.groups.get(group)?.publications.get(cell)?.size ?? 0;
  }

  exceeds(group: string, cell: string, limit: number): boolean {
    return this.count(group, cell) > limit;
  }

  selects(group: string, cell: string, key: string, text: string): boolean {
    return this.select(group, cell, key) === text;
  }

  hasPassed(moment: number): boolean {
    return moment <= Date.now();
  }

  fetch(): undefined {
    return undefined;
  }

  status(): void {
    // Nobody asks what became of it.
  }

  event(): void {
    // Only the engine tells events on.
  }

  declareTraffic(): void {
    // Only reviews read the declarations.
  }

  derive(): never {
    throw new Error('no component of these figures derives');
  }

  /** Every profile is written, which is right as long as no two backends have one name. */
  profile(record: unknown, text: string): void {
    const { name, from = '' } = record as SectionRecord;
    this.#declare('profiles', profileHead(name), from, text);
  }

  backend(record: unknown, text: string): SafeText {
    const { name, profile, from = '' } = record as SectionRecord;
    this.#declare('backends', backendHead(name), profile ?? from, text);
    return safeText(name);
  }

  /** Each part of the plan is kept like the unique lines of a group. */
  #declare(part: PlanPart, head: string, from: string, text: string): void {
    const group = this.groups.get(planMount(part)) ?? { text: '', uniques: new Map(), publications: new Map() };
    this.groups.set(planMount(part), group);
    const sections = cellOf<string>(group.uniques, part);
    if (!sections.has(head)) sections.set(head, sectionOf(head, from, text));
  }

  mountPlan(part: PlanPart): SafeText {
    return this.mount(planMount(part));
  }

  mount(group: string): SafeText {
    if (this.onMount === undefined) throw new Error('only outputs mount groups');
    return this.onMount(group);
  }
}

/** The smallest non-empty rank wins. */
function beats(rank: string, held: string): boolean {
  return rank !== '' && (held === '' || rank < held);
}

function cellOf<T>(cells: Map<string, Map<string, T>> | undefined, cell: string): Map<string, T> {
  if (cells === undefined) throw new Error('outputs publish nothing');
  const held = cells.get(cell);
  if (held !== undefined) return held;
  const made = new Map<string, T>();
  cells.set(cell, made);
  return made;
}
