import { fieldName, type FieldPath } from '../mistakes/diagnostics.js';
import { PART_SECTIONS } from './frozen-config.js';
import { newerSettings } from './newer-settings.js';
import { entriesOf, listAt, ownValue, valueAt } from '../schema/schema-issues.js';
import { shown } from '../schema/schema.js';
import type { References, Templates } from '../code/templates.js';
import { EXTENSION_POINTS } from '../shipped-contract.js';

type Section = (typeof PART_SECTIONS)[number];

/** A field of an extending document, and what it does with a shipped part. */
export interface Use {
  readonly path: FieldPath;
  readonly what: string;
}

/** The uses that need the parts of release 0.1, and those that need parts which that release did not have. */
export interface InternalUses {
  readonly frozen: Use[];
  readonly current: Use[];
}

interface Part {
  readonly section: Section;
  readonly name: string;
  readonly entry: unknown;
  readonly references: References;
}

export function describeUse({ path, what }: Use): string {
  return `${fieldName(path)} ${what}`;
}

/** Whether a document has anything but settings and watches. */
export function hasParts(document: unknown): boolean {
  return PART_SECTIONS.some((section) => sectionOf(document, section).length > 0) || fallbacksOf(document).length > 0;
}

/** Compares an extending document with the two that it may extend. None of them is validated yet. */
export function internalUses(
  own: unknown,
  templates: Templates,
  bases: Readonly<Record<keyof InternalUses, unknown>>,
): InternalUses {
  const uses: InternalUses = { frozen: [], current: [] };
  const baseOf = (section: Section, name: string): keyof InternalUses | undefined =>
    (['frozen', 'current'] as const).find((base) => valueAt(bases[base], ['spec', section, name]) !== undefined);
  const refer = (path: FieldPath, verb: string, section: Section, name: string): void => {
    const base = valueAt(own, ['spec', section, name]) === undefined ? baseOf(section, name) : undefined;
    if (base !== undefined) uses[base].push({ path, what: `${verb} ${shown(name)}` });
  };
  const groups = new Set(sectionOf(bases.frozen, 'components').map(([, entry]) => ownValue(entry, 'group')));
  const parts = partsOf(own, templates);
  const rendered = new Set(parts.flatMap(({ references }) => references.snippets));

  for (const part of parts) {
    const { section, name, entry, references } = part;
    const path = ['spec', section, name];
    const base = baseOf(section, name);
    // Release 0.1 let a document have a part of its own under a name that a shipped part has taken since.
    const isOwn = section === 'snippets' ? rendered.has(name) : (ownValue(entry, 'group') ?? ownValue(entry, 'kind'));
    if (base === 'current' && isOwn) {
      if (!EXTENSION_POINTS.includes(name)) uses.frozen.push({ path, what: 'has the name of a newer shipped part' });
    } else if (base !== undefined) {
      uses[base].push({ path, what: `${entry === null ? 'removes' : 'overrides'} a shipped part` });
    }
    for (const module of references.modules) refer(path, 'imports the shipped module', 'modules', module);
    for (const snippet of references.snippets) {
      if (snippet === undefined) uses.frozen.push({ path, what: 'renders a snippet whose name is computed' });
      else refer(path, 'renders the shipped snippet', 'snippets', snippet);
    }
    for (const group of cellGroupsOf(part)) {
      if (group === undefined) uses.frozen.push({ path, what: 'reads the cells of a group whose name is computed' });
      else if (groups.has(group))
        uses.frozen.push({ path, what: `uses the cells of the shipped group ${shown(group)}` });
    }
  }
  for (const [path, module] of fallbacksOf(own)) {
    // Without a module of its own, the field names a function of the inherited one.
    if (typeof module === 'string') refer(path, 'names the shipped module', 'modules', module);
    else if (valueAt(bases.frozen, path)) uses.frozen.push({ path, what: 'names a function of a shipped module' });
  }
  if (uses.current.length === 0) uses.frozen.push(...ownSettings(own, parts, bases.current));
  return uses;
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

/** The keys of `extraContext` that a document's own parts read. */
export function settingsReadBy(document: unknown, templates: Templates): ReadonlySet<string> {
  return settingsRead(partsOf(document, templates));
}

function settingsRead(parts: readonly Part[]): ReadonlySet<string> {
  return new Set(parts.flatMap(({ references }) => references.settings));
}

function sectionOf(document: unknown, section: string): [string, unknown][] {
  return entriesOf(valueAt(document, ['spec', section]));
}

function partsOf(document: unknown, templates: Templates): Part[] {
  return PART_SECTIONS.flatMap((section) =>
    sectionOf(document, section).flatMap(([name, entry]) => {
      const kind = section === 'modules' ? 'module' : undefined;
      const own = templates.referencesOf({ name, ...(kind && { kind }) }, entry);
      const { modules } = templates.referencesOf({ name }, ownValue(entry, 'bindings'));
      return { section, name, entry, references: { ...own, modules: [...own.modules, ...modules] } };
    }),
  );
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
