import { entriesOf, listAt, ownValue, valueAt } from '../schema/schema-issues.js';
import { isRecord } from '../../util/is-record.js';

type Mapping = Readonly<Record<string, unknown>>;

/** Removes the watched resources with `enabled: false` from a document that is not validated yet. */
export function withoutDisabled(document: unknown): unknown {
  const disabled = entriesOf(valueAt(document, ['spec', 'watchedResources']))
    .filter(([, resource]) => ownValue(resource, 'enabled') === false)
    .map(([alias]) => alias);
  if (disabled.length === 0 || !isRecord(document)) return document;
  return { ...document, spec: withoutResources(document['spec'], disabled) };
}

/** Removes watched resources and all that requires them. Snippets become empty, because other templates include them. */
export function withoutResources(spec: unknown, aliases: readonly string[]): unknown {
  if (!isRecord(spec)) return spec;
  const removed = new Set<unknown>(aliases);
  for (const alias of removed) {
    for (const [name, resource] of entriesOf(spec['watchedResources']))
      if (listAt(resource, 'requires').includes(alias)) removed.add(name);
  }
  const isKept = (entry: unknown): boolean => !listAt(entry, 'requires').some((alias) => removed.has(alias));
  const keep = (entry: unknown): unknown => (isKept(entry) ? entry : undefined);
  const sections: Readonly<Record<string, (entry: unknown, name: string) => unknown>> = {
    watchedResources: (entry, alias) => (removed.has(alias) ? undefined : withoutOwners(entry, removed)),
    controllerResources: keep,
    snippets: (entry) => (isKept(entry) ? entry : { template: '' }),
    components: (entry) => withoutSources(keep(entry), removed),
    outputs: keep,
    apply: (value, field) => (field === 'kinds' && Array.isArray(value) ? value.filter(isKept) : value),
  };
  const changed = Object.entries(sections).map(([name, change]) => [name, mapEntries(spec[name], change)]);
  return { ...spec, ...Object.fromEntries(changed) } as Mapping;
}

/** The first owner stays, because it is the default kind of a reference. */
function withoutOwners(resource: unknown, removed: ReadonlySet<unknown>): unknown {
  const ownership = ownValue(resource, 'ownership');
  const all = listAt(ownership, 'owners');
  const owners = all.filter((alias, at) => at === 0 || !removed.has(alias));
  if (owners.length === all.length) return resource;
  return { ...(resource as Mapping), ownership: { ...(ownership as Mapping), owners } };
}

/**
 * A component without a source left is removed, unless it states what it `requires`. Then it stays without instances,
 * so that outputs can still read its group.
 */
function withoutSources(component: unknown, removed: ReadonlySet<unknown>): unknown {
  if (removed.has(ownValue(component, 'source'))) return undefined;
  const all = listAt(component, 'sources');
  const sources = all.filter((alias) => !removed.has(alias));
  if (sources.length === all.length) return component;
  if (sources.length > 0) return { ...(component as Mapping), sources };
  const isKept = listAt(component, 'requires').length > 0;
  return isKept ? { ...(component as Mapping), sources, consumes: [], optionalConsumes: [] } : undefined;
}

/** Drops the entries for which `change` returns undefined. */
function mapEntries(section: unknown, change: (entry: unknown, name: string) => unknown): unknown {
  if (!isRecord(section)) return section;
  const entries = entriesOf(section).map(([name, entry]) => [name, change(entry, name)]);
  return Object.fromEntries(entries.filter(([, entry]) => entry !== undefined));
}
