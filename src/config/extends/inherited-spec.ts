import { fieldName } from '../mistakes/diagnostics.js';
import { withoutResources } from '../resources/disabled-resources.js';
import { merge } from './merge.js';
import { MAIN_FILE } from '../render-config.js';
import { entriesOf, listAt, ownValue, valueAt } from '../schema/schema-issues.js';
import { isRecord } from '../../util/is-record.js';
import { shown } from '../schema/schema.js';
import { GATEWAYS, INGRESSES, NAMESPACES_FROM, REPLACEABLE_WATCHES, WITHOUT_MAIN_FILE } from '../shipped-contract.js';

// The chart derives RBAC rules from the same decisions, in templates/_config.tpl.

/** The shipped spec, adjusted so that it works with what an extending document replaces or limits. */
export function inheritedSpec(base: unknown, document: unknown): unknown {
  const own = ownValue(document, 'spec');
  let spec = withNamespaces(withoutReplaced(ownValue(base, 'spec'), own), own);
  if (replacesMainFile(own)) spec = merge(spec, WITHOUT_MAIN_FILE);
  const isWanted = valueAt(own, ['watchedResources', GATEWAYS, 'enabled']) === true;
  if (!isWanted && gatewayClash(spec, own) !== undefined) return withoutResources(spec, [GATEWAYS]);
  // A watch that the document defines in full must not inherit a dependency on Gateways.
  const redefined = entriesOf(ownValue(own, 'watchedResources'))
    .filter(([alias, entry]) => ownValue(entry, 'kind') && valueAt(spec, ['watchedResources', alias, 'requires']))
    .map(([alias]) => [alias, null]);
  return merge(spec, { watchedResources: Object.fromEntries(redefined) as object });
}

/** Says why `inheritedSpec` turns Gateway API off, unless the document has chosen with `enabled`. */
export function gatewayWarning(base: unknown, document: unknown): string | undefined {
  const own = ownValue(document, 'spec');
  if (typeof valueAt(own, ['watchedResources', GATEWAYS, 'enabled']) === 'boolean') return undefined;
  const off = 'the shipped Gateway API support is off, so it serves no Gateway or route';
  const field = `spec.watchedResources.${GATEWAYS}.enabled`;
  if (replacesMainFile(own))
    return `${off}: spec.outputs replaces ${MAIN_FILE}. Include the gateway-* snippets in it and set ${field} to true, or set it to false to silence this warning`;
  const clash = gatewayClash(withoutReplaced(ownValue(base, 'spec'), own), own);
  return clash && `${off}: ${clash}. Rename or remove yours, or set ${field} to false to silence this warning`;
}

/** Unlike other lists, `apply.kinds` adds to the inherited one, because inherited outputs need their kinds. */
export function withInheritedKinds(inherited: unknown, apply: unknown): unknown {
  if (!isRecord(apply) || !Array.isArray(apply['kinds'] ?? [])) return apply;
  const own = listAt(apply, 'kinds');
  const others = listAt(inherited, 'kinds').filter((kind) => !own.some((one) => typeOf(one) === typeOf(kind)));
  return { ...apply, kinds: [...own, ...others] };
}

function replacesMainFile(own: unknown): boolean {
  const root = valueAt(own, ['outputs', MAIN_FILE]);
  return root === null || typeof (ownValue(root, 'template') ?? ownValue(root, 'templateFile')) === 'string';
}

function withNamespaces(spec: unknown, own: unknown): unknown {
  const limits = entriesOf(ownValue(spec, 'watchedResources')).flatMap(([alias, entry]) => {
    const sources = valueAt(entry, ['ownership', 'owners']) ? [INGRESSES] : (NAMESPACES_FROM[alias] ?? []);
    const namespaces = sources
      .map((from) => valueAt(own, ['watchedResources', from, 'namespaces']))
      .find(Array.isArray);
    return namespaces ? [[alias, { namespaces }]] : [];
  });
  return merge(spec, { watchedResources: Object.fromEntries(limits) as object });
}

function withoutReplaced(spec: unknown, own: unknown): unknown {
  const defined = entriesOf(ownValue(own, 'watchedResources')).filter(([, entry]) => ownValue(entry, 'kind'));
  const replaced = REPLACEABLE_WATCHES.filter((alias) => {
    const kind = valueAt(spec, ['watchedResources', alias, 'kind']);
    return defined.some(([name, entry]) => name === alias || ownValue(entry, 'kind') === kind);
  });
  return replaced.length > 0 ? withoutResources(spec, replaced) : spec;
}

/** The first watch, component, group or output of the document that the Gateway API support defines too. */
function gatewayClash(spec: unknown, own: unknown): string | undefined {
  const rest = withoutResources(spec, [GATEWAYS]);
  const keptGroups = entriesOf(ownValue(rest, 'components')).map(([, entry]) => ownValue(entry, 'group'));
  const clash = (
    section: string,
    field: string,
    test: (isSameName: boolean, isSameValue: boolean, shipped: unknown) => boolean,
  ): string | undefined => {
    const removed = entriesOf(ownValue(spec, section)).filter(([name]) => valueAt(rest, [section, name]) === undefined);
    for (const [key, entry] of entriesOf(ownValue(own, section))) {
      const value = ownValue(entry, field);
      if (!value) continue;
      const found = removed.find(([name, shipped]) => test(key === name, value === ownValue(shipped, field), shipped));
      if (found === undefined) continue;
      const what = found[0] === key ? 'this name' : `the ${field} ${shown(value)}`;
      return `${fieldName(['spec', section, key])} uses ${what}, which the shipped Gateway API support uses too`;
    }
    return undefined;
  };
  return (
    clash('watchedResources', 'kind', (name, kind, shipped) => (kind ? ownValue(shipped, 'review') === true : name)) ??
    clash(
      'components',
      'group',
      (name, group, shipped) => name || (group && !keptGroups.includes(ownValue(shipped, 'group'))),
    ) ??
    clash('outputs', 'kind', (name) => name)
  );
}

function typeOf(kind: unknown): string {
  return JSON.stringify([ownValue(kind, 'apiVersion'), ownValue(kind, 'kind')]);
}
