import type { Diagnostics } from '../mistakes/diagnostics.js';
import { withoutResources } from '../resources/disabled-resources.js';
import { entriesOf, ownValue, valueAt } from '../schema/schema-issues.js';
import { shown } from '../schema/schema.js';
import { GATEWAYS, REPLACEABLE_WATCHES } from '../shipped-contract.js';
import { inheritedSpec } from './inherited-spec.js';

const SWITCH = ['watchedResources', GATEWAYS, 'enabled'];

/**
 * Refuses a watch or a group that the Gateway API support has too, unless the document has turned that on or off. Otherwise
 * two sets of templates would serve the same objects. Neither document is validated yet.
 */
export function refuseGatewayNames(document: unknown, base: unknown, diagnostics: Diagnostics): void {
  const own = ownValue(document, 'spec');
  const shipped = ownValue(base, 'spec');
  const refuse = (path: readonly string[], what: string, fix: string): void =>
    diagnostics.add(['spec', ...path], `the shipped Gateway API support uses ${what} too; ${fix}`);

  if (valueAt(own, SWITCH) !== undefined) return;
  const kindPath = ['watchedResources', GATEWAYS, 'kind'];
  if (valueAt(own, kindPath)) return refuse(kindPath, `the alias ${GATEWAYS}`, 'give your watch another alias');
  if (valueAt(inheritedSpec(base, document), SWITCH) === false) return;

  const choose = `or set spec.${SWITCH.join('.')} to false to turn that support off, or to true to keep both`;
  const rest = withoutResources(shipped, [GATEWAYS]);
  const watches = entriesOf(ownValue(shipped, 'watchedResources')).filter(
    ([alias]) => valueAt(rest, ['watchedResources', alias]) === undefined && !REPLACEABLE_WATCHES.includes(alias),
  );
  for (const [alias, entry] of entriesOf(ownValue(own, 'watchedResources'))) {
    const kind = ownValue(entry, 'kind');
    const found = watches.find(([name, watch]) =>
      kind === ownValue(watch, 'kind') ? ownValue(watch, 'review') === true : kind && name === alias,
    );
    if (found !== undefined)
      refuse(['watchedResources', alias, 'kind'], `the watch ${found[0]}`, `use that watch, ${choose}`);
  }
  const groups = groupsOf(shipped);
  for (const kept of groupsOf(rest)) groups.delete(kept);
  for (const [name, entry] of entriesOf(ownValue(own, 'components'))) {
    const group = ownValue(entry, 'group');
    if (groups.has(group))
      refuse(['components', name, 'group'], `the group ${shown(group)}`, `rename your group, ${choose}`);
  }
}

function groupsOf(spec: unknown): Set<unknown> {
  return new Set(entriesOf(ownValue(spec, 'components')).map(([, entry]) => ownValue(entry, 'group')));
}
