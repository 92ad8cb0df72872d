import { withoutResources } from '../resources/disabled-resources.js';
import { merge } from './merge.js';
import { MAIN_FILE } from '../render-config.js';
import { entriesOf, listAt, ownValue, valueAt } from '../schema/schema-issues.js';
import { isRecord } from '../../util/is-record.js';
import { GATEWAYS, INGRESSES, NAMESPACES_FROM, REPLACEABLE_WATCHES, WITHOUT_MAIN_FILE } from '../shipped-contract.js';

// The chart derives RBAC rules from the same decisions, in templates/_config.tpl.

/** The shipped spec, adjusted so that it works with what an extending document replaces or limits. */
export function inheritedSpec(base: unknown, document: unknown): unknown {
  const own = ownValue(document, 'spec');
  let spec = withNamespaces(withoutReplaced(ownValue(base, 'spec'), own), own);
  if (replacesMainFile(own)) spec = merge(spec, WITHOUT_MAIN_FILE);
  // A watch that the document defines in full must not inherit a dependency on Gateways.
  const redefined = entriesOf(ownValue(own, 'watchedResources'))
    .filter(([alias, entry]) => ownValue(entry, 'kind') && valueAt(spec, ['watchedResources', alias, 'requires']))
    .map(([alias]) => [alias, null]);
  if (redefined.length > 0) spec = withoutGatewaySources(spec, own);
  return merge(spec, { watchedResources: Object.fromEntries(redefined) as object });
}

/** While Gateway API is off, the components that also serve Ingresses must not run for an own watch with one of its aliases. */
function withoutGatewaySources(spec: unknown, own: unknown): unknown {
  const path = ['watchedResources', GATEWAYS, 'enabled'];
  if ((valueAt(own, path) ?? valueAt(spec, path)) !== false) return spec;
  return merge(spec, { components: ownValue(withoutResources(spec, [GATEWAYS]), 'components') as object });
}

/** Says that `inheritedSpec` turns Gateway API off, unless the document has chosen with `enabled`. */
export function gatewayWarning(document: unknown): string | undefined {
  const own = ownValue(document, 'spec');
  const isChosen = typeof valueAt(own, ['watchedResources', GATEWAYS, 'enabled']) === 'boolean';
  if (isChosen || !replacesMainFile(own)) return undefined;
  return (
    `the shipped Gateway API support is off, so it serves no Gateway or route: spec.outputs replaces ${MAIN_FILE}. ` +
    `Include the gateway-* snippets in it and set spec.watchedResources.${GATEWAYS}.enabled to true, or set it to false to silence this warning`
  );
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

function typeOf(kind: unknown): string {
  return JSON.stringify([ownValue(kind, 'apiVersion'), ownValue(kind, 'kind')]);
}
