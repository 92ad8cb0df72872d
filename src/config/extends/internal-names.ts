// `extends: shipped` keeps its meaning from release to release, so it refuses what a release may change.
// An override that was written for other templates can load, and silently lose a rule.
import { wholeOf } from '../code/snippet-parts.js';
import type { Diagnostics, FieldPath } from '../mistakes/diagnostics.js';
import type { RenderConfig, TemplateSource } from '../render-config.js';
import { entriesOf, ownValue, valueAt } from '../schema/schema-issues.js';
import { SHIPPED_CURRENT, shown } from '../schema/schema.js';
import { EXTENSION_POINTS } from '../shipped-contract.js';

const PART_KINDS = { modules: 'module', snippets: 'snippet', components: 'component', outputs: 'output' };
const FOR_THIS_RELEASE = `write it for the templates of this release and set spec.extends to ${SHIPPED_CURRENT}`;
const SNIPPET_CALL = /\bsnippet\(\s*['"`]([\w./-]+)['"`]\s*[,)]/g;
const CELL_READ = /(?:(?<![.\w])(?:values|count)|\bshared\.(?:select|selectValues|count))\(\s*['"`]([\w.-]+)['"`]\s*,/g;

/** Refuses the parts that replace, change or remove a shipped one. Neither document is validated yet. */
export function refuseInternalNames(own: unknown, shipped: unknown, diagnostics: Diagnostics): void {
  for (const [section, kind] of Object.entries(PART_KINDS)) {
    for (const [name, entry] of entriesOf(valueAt(own, ['spec', section]))) {
      const path = ['spec', section, name];
      const target = section === 'snippets' ? wholeOf(name) : name;
      const isExtensionPoint = section === 'snippets' && EXTENSION_POINTS.includes(target);
      if (isExtensionPoint || valueAt(shipped, ['spec', section, target]) === undefined) continue;
      const message =
        entry === null
          ? `removes an internal shipped ${kind}; to do that, set spec.extends to ${SHIPPED_CURRENT}`
          : target === name
            ? `is the name of an internal shipped ${kind}; rename yours, or for an override, ${FOR_THIS_RELEASE}`
            : `adds to an internal shipped ${kind}; add to one of ${EXTENSION_POINTS.join(', ')}, or ${FOR_THIS_RELEASE}`;
      diagnostics.addToName(path, message);
    }
  }
}

/** Refuses the own parts that render a snippet which is not theirs, or that use the cells of a shipped group. */
export function refuseInternalUses(
  config: RenderConfig,
  own: unknown,
  shipped: unknown,
  diagnostics: Diagnostics,
): void {
  const shippedGroups = new Set(
    entriesOf(valueAt(shipped, ['spec', 'components'])).map(([, entry]) => ownValue(entry, 'group')),
  );
  const isStable = (name: string): boolean =>
    EXTENSION_POINTS.includes(name) || valueAt(own, ['spec', 'snippets', name]) !== undefined;
  const check = (path: FieldPath, template: TemplateSource | undefined, declared: readonly string[] = []): void => {
    if (valueAt(own, path) === undefined) return;
    const named = (pattern: RegExp): string[] =>
      [...(template?.text ?? '').matchAll(pattern)].map(([, name = '']) => name);
    const snippet = named(SNIPPET_CALL).find((name) => !isStable(name));
    if (snippet !== undefined)
      diagnostics.addToName(
        path,
        `renders the snippet ${shown(snippet)}, which is not yours; define it, or to render an internal shipped one, ${FOR_THIS_RELEASE}`,
      );
    const group = [...declared, ...named(CELL_READ)].find((name) => shippedGroups.has(name));
    if (group !== undefined)
      diagnostics.addToName(
        path,
        `uses the cells of the shipped group ${shown(group)}, which are internal; use a group of your own, or ${FOR_THIS_RELEASE}`,
      );
  };
  for (const { name, template } of config.snippets) check(['spec', 'snippets', name], template);
  for (const { name, template, group, consumes, optionalConsumes, effects } of config.components) {
    const published = effects.includes('publishValue') ? [group] : [];
    check(['spec', 'components', name], template, [...consumes, ...optionalConsumes, ...published]);
  }
  for (const { name, content } of config.outputs) {
    if (content.from === 'template') check(['spec', 'outputs', name], content.template);
    else check(['spec', 'outputs', name], undefined, [content.group]);
  }
}
