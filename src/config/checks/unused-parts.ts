import { posix } from 'node:path';
import { wholeOf } from '../code/snippet-parts.js';
import { type Diagnostics, fieldName, nearest } from '../mistakes/diagnostics.js';
import { type RenderConfig, type TemplateSource, templatesOf } from '../render-config.js';
import { entriesOf, ownValue, valueAt } from '../schema/schema-issues.js';
import { EXTENSION_POINTS } from '../shipped-contract.js';

const QUOTED_NAME = /['"`]([^'"`\n]+)(?=['"`])/g;
/** A call of `snippet` without a literal name, or a use of the function as a value. */
const COMPUTED_NAME = /\bsnippet\s*\((?!\s*['"`][\w./-]+['"`]\s*[,)])|[=(,{:]\s*snippet\s*(?:[,;)}]|%>|$)/m;

interface UnusedPart {
  readonly section: 'snippets' | 'modules';
  readonly name: string;
  readonly message: string;
  /** False if a template may still reach it by a computed name. */
  readonly isCertain: boolean;
}

/**
 * Finds the document's own snippets and modules that replace no inherited one, and that nothing uses. In a document that
 * extends another, such a part is probably an override that misses its target, so it is an error. Returns the warnings.
 * @param base The document that it extends.
 */
export function checkUnusedParts(
  config: RenderConfig,
  document: unknown,
  base: unknown,
  diagnostics: Diagnostics,
): string[] {
  const own = templatesOf(config).filter(({ inherited }) => inherited !== true);
  const unused = [...unusedSnippets(config, own, base), ...(base ? unusedModules(config, own) : [])];
  const canRefuse = base !== undefined && !hasDisabledTemplate(config, document);
  const warnings: string[] = [];
  for (const { section, name, message, isCertain } of unused) {
    if (canRefuse && isCertain) diagnostics.addToName(['spec', section, name], message);
    else warnings.push(`${fieldName([section, name])} ${message}`);
  }
  return warnings;
}

function unusedSnippets(config: RenderConfig, own: readonly TemplateSource[], base: unknown): UnusedPart[] {
  // A part is rendered with the snippet that it belongs to.
  const added = config.snippets.filter(
    ({ name }) => name === wholeOf(name) && valueAt(base, ['spec', 'snippets', name]) === undefined,
  );
  if (added.length === 0) return [];
  const quoted = new Set(own.flatMap(quotedNames));
  const unnamed = added.map(({ name }) => name).filter((name) => !quoted.has(name));
  const names = config.snippets.map(({ name }) => name);
  const points = EXTENSION_POINTS.filter((name) => names.includes(name));
  const rendered = names.filter((name) => !unnamed.includes(name));
  const isCertain = !own.some(({ text }) => COMPUTED_NAME.test(text));
  return unnamed.flatMap((name) => {
    // A computed name can be any name, but hardly a misspelled extension point.
    const meant = nearest(name, points) ?? (isCertain ? nearest(name, rendered) : undefined);
    if (meant === undefined && !isCertain) return [];
    const fix = meant === undefined ? `call snippet('${name}') in one, or remove it` : `did you mean "${meant}"?`;
    return { section: 'snippets', name, message: `has no effect, because no template renders it; ${fix}`, isCertain };
  });
}

/** A directory counts as a whole, because it may also hold types, helpers of tests and the rest of a library. */
function unusedModules({ modules = [], watchedResources }: RenderConfig, own: readonly TemplateSource[]): UnusedPart[] {
  const added = modules.filter(({ source, replaces }) => source.inherited !== true && replaces === undefined);
  if (added.length === 0) return [];
  const imported = new Set([
    ...own.flatMap((source) => importedNames(source, modules.find((module) => module.source === source)?.name)),
    ...watchedResources.map(({ quarantineFallbacks }) => quarantineFallbacks?.module),
  ]);
  const used = new Set(added.filter(({ name }) => imported.has(name)).map(({ name }) => topOf(name)));
  return added
    .filter(({ name }) => !used.has(topOf(name)))
    .map(({ name }) => {
      const message = 'has no effect, because nothing imports it; import it in a template or module, or remove it';
      return { section: 'modules', name, message, isCertain: true };
    });
}

/** Reads the text, because compiled code has lost its imports of types. */
function importedNames({ text }: TemplateSource, importer = ''): string[] {
  return [...text.matchAll(/\b(?:from|import)\s*\(?\s*['"]([^'"\n]+)['"]/g)].map(([, name = '']) =>
    name.startsWith('.') ? posix.join(posix.dirname(importer), name).replace(/\.[jt]s$/, '') : name,
  );
}

function topOf(module: string): string {
  return module.replace(/\/.*/, '/');
}

function quotedNames({ text }: TemplateSource): string[] {
  return [...text.matchAll(QUOTED_NAME)].map(([, name = '']) => name);
}

/** A part that is turned off with a watch or a setting is not loaded, so what it uses is unknown. */
function hasDisabledTemplate({ components, outputs, snippets }: RenderConfig, document: unknown): boolean {
  const written = snippets.filter(({ template }) => template.text !== '');
  return Object.entries({ components, outputs, snippets: written }).some(([section, loaded]) =>
    entriesOf(valueAt(document, ['spec', section])).some(
      ([name, entry]) =>
        (ownValue(entry, 'template') || ownValue(entry, 'templateFile') || ownValue(entry, 'bindings')) &&
        !loaded.some((part) => part.name === name),
    ),
  );
}
