import { wordSet } from '../../haproxy/keywords.js';
import { MAIN_FILE } from '../../config/render-config.js';
import type { CertificateSettings, ScopeReason } from '../protocol/check-scope.js';
import type { ScopeIndex } from './scope-index.js';
import { sectionsNamedBy } from './spoe.js';
import type { UnitFacts } from './unit-facts.js';
import { inSegment, type Unit, unitsOf } from './units.js';

/** What the shared units of an output allow a check to leave out. */
export interface Layout {
  readonly shared: readonly Unit[];
  /** The profiles that a proxy without `from` may inherit from. They count as shared. */
  readonly exposedProfiles: readonly Unit[];
  /** Why no certificate can be left out. */
  readonly needsFull: ScopeReason | undefined;
  /** Why no section can be left out. */
  readonly needsText: ScopeReason | undefined;
  readonly tlsSettings: CertificateSettings;
  /** The file descriptors that `global` leaves for health checks. */
  readonly spareDescriptors: number;
}

const CONTINUABLE_SECTIONS = wordSet('frontend backend listen');

export function layoutOf(index: ScopeIndex): Layout {
  const unordered = [...index.shared.keys()].map((id) => index.units.unit(id));
  const shared = index.units.segments.flatMap((segment) => inSegment(unordered, segment));
  const facts = shared.map((unit) => index.factsOf(unit));
  const globals = new Map(facts.flatMap((unit) => unit.globals).map(([name, value]) => [name, Number(value)]));
  const limit = Math.min(globals.get('fd-hard-limit') || Infinity, globals.get('ulimit-n') || Infinity);
  return {
    shared,
    exposedProfiles: exposedProfiles(index, shared),
    needsFull: whyFull(index, facts),
    // Some warnings depend on all sections together, and `zero-warning` makes them errors.
    needsText: globals.has('zero-warning') ? 'unknown-directive' : isSeparable(index, shared) ? undefined : 'layout',
    tlsSettings: tlsSettingsOf(index, shared, facts),
    spareDescriptors: limit - 2 * (globals.get('maxconn') || 0),
  };
}

function exposedProfiles(index: ScopeIndex, shared: readonly Unit[]): readonly Unit[] {
  const exposed = new Set<string>();
  let pending: string[] = [];
  for (const segment of index.units.segmentsOf(MAIN_FILE)) {
    if (index.has('profile', segment.id)) pending.push(segment.id);
    if (index.has('inherits', segment.id)) for (const id of pending) exposed.add(id);
    if (segment.kind === 'template' && inSegment(shared, segment).some((unit) => index.factsOf(unit).hasDefaults))
      pending = [];
  }
  return [...exposed].flatMap((id) => [...index.find('profile', id)]);
}

function whyFull(index: ScopeIndex, shared: readonly UnitFacts[]): ScopeReason | undefined {
  const { units, spoeFiles } = index;
  if (shared.some(({ isIndirect }) => isIndirect)) return 'unknown-directive';
  if (!spoeFiles.every((_, path) => namesOnlyShared(index, path))) return 'unknown-directive';
  if (units.segments.some(({ syntax, spec }) => syntax !== 'data' && units.hasSplitLine(spec.name))) return 'layout';
  const isIndexed = (path: string): boolean =>
    units.outputs.get(path)?.spec.kind === 'crtList' || units.crtListDirectoryOf(path) !== undefined;
  const uses = shared.flatMap(({ files }) => files);
  return uses.some(({ role, path }) => role === 'crt-list' && !isIndexed(path)) ? 'unknown-file' : undefined;
}

/** Whether every check has all that a SPOE file refers to. A change of those units then widens the check to all its filters. */
function namesOnlyShared(index: ScopeIndex, path: string): boolean {
  const units = index.units.segmentsOf(path).flatMap((segment) => [...unitsOf(segment)]);
  const names = units.length === 0 ? undefined : sectionsNamedBy(units.map(({ text }) => text).join(''));
  const isShared = (name: string): boolean => [...index.find('defines', name)].every(({ id }) => index.shared.has(id));
  return names?.every(isShared) === true;
}

/** Whether every line stays in its section, whichever of the other units are left out. */
function isSeparable(index: ScopeIndex, shared: readonly Unit[]): boolean {
  // HAProxy ignores the header of a duplicate userlist and adds its users to the userlist before it.
  if (index.totals.duplicateUserlists > 0) return false;
  let section = '';
  for (const segment of index.units.segmentsOf(MAIN_FILE)) {
    const units = inSegment(shared, segment);
    const hasOptionalUnits = units.length < (segment.tree?.size ?? 0);
    for (const unit of units) {
      const { isContinuation, hasOpenConditional, lastSection } = index.factsOf(unit);
      if (hasOpenConditional) return false;
      if (isContinuation && (hasOptionalUnits || !CONTINUABLE_SECTIONS.has(section))) return false;
      section = lastSection ?? section;
    }
    if (hasOptionalUnits) section = '';
  }
  return true;
}

function tlsSettingsOf(
  { units }: ScopeIndex,
  shared: readonly Unit[],
  facts: readonly UnitFacts[],
): CertificateSettings {
  const lines: string[] = [];
  const byList = new Map<string, string[]>();
  for (const { line, crtLists } of facts.flatMap(({ tlsSettings }) => tlsSettings)) {
    if (crtLists.length === 0 || !crtLists.every((path) => units.crtListDirectoryOf(path))) lines.push(line);
    else for (const list of crtLists) byList.getOrInsert(list, []).push(line);
  }
  // A disabled proxy skips part of the TLS setup, and any change of the shared text can enable it.
  const hasDisabled = lines.some((line) => /^\W*disabled/.test(line));
  return { common: (hasDisabled ? shared.map(({ text }) => text) : lines).join('\n'), byList: [...byList] };
}
