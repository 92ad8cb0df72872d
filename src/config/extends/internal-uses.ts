import { fieldName, type FieldPath } from '../mistakes/diagnostics.js';
import { PART_SECTIONS } from './frozen-config.js';
import { newerSettings } from './newer-settings.js';
import { groupsOf, hasPart, type Part, partsOf, type Section, sectionOf, settingsRead, templateIn } from './parts.js';
import { listAt, ownValue, valueAt } from '../schema/schema-issues.js';
import { shown } from '../schema/schema.js';
import { EXTENSION_POINTS } from '../shipped-contract.js';
import type { Source } from '../source/source-document.js';

/** A field of an extending document, and what it does with a shipped part. */
export interface Use {
  readonly path: FieldPath;
  readonly what: string;
}

/** The uses that need the parts of release 0.1, and those that need parts which that release did not have. */
export interface InternalUses {
  readonly frozen: Use[];
  readonly current: Use[];
  /** The document's own parts whose names shipped parts have taken since release 0.1. They need neither release. */
  readonly taken: Part[];
}

type Release = 'frozen' | 'current';
type Bases = Readonly<Record<Release, Source>>;

/** A use, and whether each release has what it uses. */
type Need = Use & Readonly<Record<Release, boolean>>;

export function describeUse({ path, what }: Use): string {
  return `${fieldName(path)} ${what}`;
}

/** Whether a document has anything but settings and watches. */
export function hasParts(document: unknown): boolean {
  return PART_SECTIONS.some((section) => sectionOf(document, section).length > 0) || fallbacksOf(document).length > 0;
}

/** Compares an extending document with the two that it may extend. None of them is validated yet. */
export function internalUses(own: Source, bases: Bases): InternalUses {
  const parts = partsOf(own);
  const fitting = parts.filter((part) => fitsCurrent(part, own, bases));
  // A copy of a current template renders shipped snippets, which the document may override too.
  const copies = fitting.filter(({ section, name }) => hasPart(bases.current.root, section, name));
  const rendered = new Set(parts.flatMap((part) => (copies.includes(part) ? [] : part.references.snippets)));
  const added = parts.filter((part) => isNewer(bases, part.section, part.name) && standsAlone(part, rendered));

  const needs = parts.flatMap((part) => {
    const all = [...(added.includes(part) ? [] : [overrideNeed(part, bases)]), ...codeNeeds(part, own, bases)];
    return fitting.includes(part) ? all.filter(({ frozen, current }) => frozen !== current) : all;
  });
  needs.push(...fallbackNeeds(own, bases));

  // Where both releases have a name, its arguments and cells can differ, and a configuration of 0.1 needs the old ones.
  const frozen: Use[] = needs.filter((need) => need.frozen);
  const current = needs.filter((need) => need.current && !need.frozen);
  if (current.length === 0) frozen.push(...ownSettings(own.root, parts, bases.current.root));
  return { frozen, current, taken: added.filter(({ name }) => !EXTENSION_POINTS.includes(name)) };
}

function releasesWith({ frozen, current }: Bases, section: Section, name: string): Record<Release, boolean> {
  return { frozen: hasPart(frozen.root, section, name), current: hasPart(current.root, section, name) };
}

function isNewer(bases: Bases, section: Section, name: string): boolean {
  const { frozen, current } = releasesWith(bases, section, name);
  return current && !frozen;
}

/** Whether the part would be complete and in use without a shipped one of its name. */
function standsAlone({ section, name, entry }: Part, rendered: ReadonlySet<unknown>): boolean {
  if (section === 'snippets') return entry !== null && rendered.has(name);
  return Boolean(ownValue(entry, section === 'components' ? 'group' : 'kind'));
}

/** Whether the part is a copy of the current one, or uses internals that only the current release has. */
function fitsCurrent(part: Part, own: Source, bases: Bases): boolean {
  const isNewerInternal = (section: Section, name = ''): boolean =>
    isNewer(bases, section, name) && !hasPart(own.root, section, name) && !EXTENSION_POINTS.includes(name);
  const { modules, snippets } = part.references;
  if (modules.some((name) => isNewerInternal('modules', name))) return true;
  if (snippets.some((name) => isNewerInternal('snippets', name))) return true;
  const shipped = templateIn(bases.current, part);
  return shipped !== undefined && shipped === templateIn(own, part);
}

function overrideNeed({ section, name, entry }: Part, bases: Bases): Need {
  const what = `${entry === null ? 'removes' : 'overrides'} a shipped part`;
  return { path: ['spec', section, name], what, ...releasesWith(bases, section, name) };
}

function codeNeeds(part: Part, own: Source, bases: Bases): Need[] {
  const path = ['spec', part.section, part.name];
  const named = (verb: string, section: Section, name: string): Need[] =>
    hasPart(own.root, section, name)
      ? []
      : [{ path, what: `${verb} ${shown(name)}`, ...releasesWith(bases, section, name) }];
  const computed = (what: string): Need[] => [
    { path, what: `${what} whose name is computed`, frozen: true, current: true },
  ];
  const cells = (group: unknown): Need[] => {
    if (!groupsOf(bases.frozen.root).has(group)) return [];
    const what = `uses the cells of the shipped group ${shown(group)}`;
    return [{ path, what, frozen: true, current: groupsOf(bases.current.root).has(group) }];
  };
  const { modules, snippets } = part.references;
  return [
    ...modules.flatMap((name) => named('imports the shipped module', 'modules', name)),
    ...snippets.flatMap((name) =>
      name === undefined ? computed('renders a snippet') : named('renders the shipped snippet', 'snippets', name),
    ),
    ...cellGroupsOf(part).flatMap((group) =>
      group === undefined ? computed('reads the cells of a group') : cells(group),
    ),
  ];
}

function fallbackNeeds(own: Source, bases: Bases): Need[] {
  return fallbacksOf(own.root).flatMap(([path, module]) => {
    // Without a module of its own, the field names a function of the inherited one.
    if (typeof module !== 'string') {
      const frozen = Boolean(valueAt(bases.frozen.root, path));
      return { path, what: 'names a function of a shipped module', frozen, current: false };
    }
    if (hasPart(own.root, 'modules', module)) return [];
    return { path, what: `names the shipped module ${shown(module)}`, ...releasesWith(bases, 'modules', module) };
  });
}

/**
 * The document's own keys that the current templates would take for their settings. None if it also uses a newer setting,
 * because then it was not written for release 0.1.
 */
function ownSettings(own: unknown, parts: readonly Part[], current: unknown): Use[] {
  const read = settingsRead(parts);
  const newer = newerSettings(own, current, read);
  if (!newer.every(({ key }) => read.has(key))) return [];
  const what = 'is read by your templates, and has the name of a newer shipped setting but not its form';
  return newer.filter(({ isOwn }) => isOwn).map(({ key }) => ({ path: ['spec', 'extraContext', key], what }));
}

/** The groups whose cells a part reads or writes. A component has to declare them, so its code does not matter. */
function cellGroupsOf({ section, entry, references }: Part): readonly unknown[] {
  const named = (group: unknown): unknown[] => (typeof group === 'string' ? [group] : []);
  if (section !== 'components') return [...references.groups, ...named(valueAt(entry, ['cell', 'group']))];
  const publishes = listAt(entry, 'effects').includes('publishValue') || ownValue(entry, 'mode') !== undefined;
  return [
    ...listAt(entry, 'consumes'),
    ...listAt(entry, 'optionalConsumes'),
    ...(publishes ? named(ownValue(entry, 'group')) : []),
  ];
}

/** The path and the module of each `quarantineFallbacks` that a document sets. */
function fallbacksOf(document: unknown): [FieldPath, unknown][] {
  return sectionOf(document, 'watchedResources')
    .map(([alias]) => ['spec', 'watchedResources', alias, 'quarantineFallbacks'])
    .filter((path) => valueAt(document, path))
    .map((path) => [path, valueAt(document, [...path, 'module'])]);
}
