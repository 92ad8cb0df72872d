import { type Diagnostics, hintFor } from '../mistakes/diagnostics.js';
import { inheritedSpec, withInheritedKinds } from './inherited-spec.js';
import { merge } from './merge.js';
import { entriesOf, ownValue } from '../schema/schema-issues.js';
import { isRecord } from '../../util/is-record.js';
import { MODULE_FIELDS, NAMED_SECTIONS } from '../schema/schema.js';

type Mapping = Readonly<Record<string, unknown>>;

/** Fields of an entry that exclude each other. Setting one drops the inherited others. */
const ALTERNATIVES: readonly (readonly string[])[] = [
  ['template', 'templateFile', 'cell', 'mode'],
  ['source', 'sources', 'bindings'],
  [...MODULE_FIELDS, 'compressedCode'],
];

/** Merges a document into the one it extends. The result is not validated yet. */
export function extendDocument(base: unknown, document: unknown, diagnostics: Diagnostics): Mapping {
  // A section whose content is commented out is null in YAML. That must not remove what it inherits.
  const sections = entriesOf(ownValue(document, 'spec')).filter(([, value]) => value !== null);
  const spec = merge(inheritedSpec(base, document), Object.fromEntries(sections), (inherited, override, section) => {
    // A null origin means "with default settings", not a removal.
    if (section === 'http') return override;
    if (section === 'apply') return merge(inherited, withInheritedKinds(inherited, override));
    if (!NAMED_SECTIONS.includes(section)) return merge(inherited, override);
    checkRemovals(inherited, override, section, diagnostics);
    return merge(inherited, override, mergeEntry);
  });
  // A document without a name can still have annotations.
  const metadata = merge(ownValue(base, 'metadata'), ownValue(document, 'metadata') ?? {});
  return { ...Object.fromEntries(entriesOf(document)), metadata, spec };
}

/** The API server keeps nulls in named sections for `extends`. In an object that extends nothing they mean "absent". */
export function withoutRemovals(spec: unknown): unknown {
  if (!isRecord(spec)) return spec;
  return Object.fromEntries(
    entriesOf(spec).map(([name, value]) => [name, NAMED_SECTIONS.includes(name) ? merge({}, value) : value]),
  );
}

function checkRemovals(inherited: unknown, override: unknown, section: string, diagnostics: Diagnostics): void {
  const names = entriesOf(inherited).map(([name]) => name);
  for (const [name, value] of entriesOf(override)) {
    if (value !== null || names.includes(name)) continue;
    const message = `null removes an inherited entry, but there is none of this name${hintFor(name, names)}`;
    diagnostics.addToName(['spec', section, name], message);
  }
}

function mergeEntry(inherited: unknown, override: unknown): unknown {
  const isSet = (field: string): boolean => (ownValue(override, field) ?? null) !== null;
  const replaced = ALTERNATIVES.filter((fields) => fields.some(isSet)).flat();
  const kept = entriesOf(inherited).filter(([field]) => isSet(field) || !replaced.includes(field));
  return merge(Object.fromEntries(kept), override);
}
