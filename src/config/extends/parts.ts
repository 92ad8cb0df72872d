// Reads the parts of a document that is not validated yet.
import type { References } from '../code/templates.js';
import { entriesOf, ownValue, valueAt } from '../schema/schema-issues.js';
import type { Source } from '../source/source-document.js';
import { PART_SECTIONS } from './frozen-config.js';

export type Section = (typeof PART_SECTIONS)[number];

export interface Part {
  readonly section: Section;
  readonly name: string;
  readonly entry: unknown;
  readonly references: References;
}

export function sectionOf(document: unknown, section: string): [string, unknown][] {
  return entriesOf(valueAt(document, ['spec', section]));
}

export function hasPart(document: unknown, section: Section, name: string): boolean {
  return valueAt(document, ['spec', section, name]) !== undefined;
}

export function groupsOf(document: unknown): ReadonlySet<unknown> {
  return new Set(sectionOf(document, 'components').map(([, entry]) => ownValue(entry, 'group')));
}

export function partsOf({ root, templates }: Source): Part[] {
  return PART_SECTIONS.flatMap((section) =>
    sectionOf(root, section).flatMap(([name, entry]) => {
      const kind = section === 'modules' ? 'module' : undefined;
      const own = templates.referencesOf({ name, ...(kind && { kind }) }, entry);
      const { modules } = templates.referencesOf({ name }, ownValue(entry, 'bindings'));
      return { section, name, entry, references: { ...own, modules: [...own.modules, ...modules] } };
    }),
  );
}

/** The template that a document has under the name of this part. */
export function templateIn({ root, templates }: Source, { section, name }: Part): string | undefined {
  return templates.textOf({ name }, valueAt(root, ['spec', section, name]));
}

/** The keys of `extraContext` that the parts read. */
export function settingsRead(parts: readonly Part[]): ReadonlySet<string> {
  return new Set(parts.flatMap(({ references }) => references.settings));
}
