import type { ClusterSink } from '../../cluster/cluster.js';
import { fieldName, type FieldPath } from '../../config/mistakes/diagnostics.js';
import type { RenderConfig } from '../../config/render-config.js';
import { entriesOf } from '../../config/schema/schema-issues.js';
import { entryOf, fieldOf, type SettingSchema } from '../../config/settings/setting-schema.js';
import type { ListedPart, ObjectChange } from '../../render/protocol/objects.js';

interface Reference {
  readonly field: string;
  readonly alias: string;
  /** Undefined for a name alone, which any watched object of that name satisfies. */
  readonly namespace: string | undefined;
  readonly name: string;
  exists: boolean;
}

/** Follows whether the objects exist that settings name (`x-refers-to`). No template runs for a missing one, so none could warn. */
export class SettingReferences implements ClusterSink {
  readonly #references: readonly Reference[];

  constructor(private readonly config: RenderConfig) {
    this.#references = referencesIn(config.extraContext, config.extraContextSchema ?? {}, ['extraContext']);
  }

  listed(part: ListedPart, changes: readonly ObjectChange[]): void {
    for (const reference of this.#references) {
      if (reference.alias === part.alias && mayBeSame(reference.namespace, part.namespace)) reference.exists = false;
    }
    this.changed(changes);
  }

  changed(changes: readonly ObjectChange[]): void {
    for (const reference of this.#references) {
      const change = changes.findLast(
        ({ alias, namespace, name }) =>
          name === reference.name && alias === reference.alias && mayBeSame(reference.namespace, namespace),
      );
      if (change) reference.exists = change.text !== undefined;
    }
  }

  /** A warning for each missing object. */
  get warnings(): string[] {
    return this.#references.flatMap(({ field, alias, namespace, name, exists }) => {
      const watch = this.config.watchedResources.find((resource) => resource.alias === alias);
      if (exists || watch === undefined) return [];
      const object = `${watch.kind} ${namespace === undefined ? name : `${namespace}/${name}`}`;
      const selector = watch.fieldSelector ?? watch.labelSelector;
      const selected = selector === undefined ? '' : ` with ${selector}`;
      return `${field} names the ${object}, which is not found; create it${selected}, or correct the setting`;
    });
  }
}

function mayBeSame(namespace: string | undefined, other: string | undefined): boolean {
  return !namespace || !other || namespace === other;
}

function referencesIn(value: unknown, schema: SettingSchema, path: FieldPath): Reference[] {
  if (Array.isArray(value)) return value.flatMap((item, at) => referencesIn(item, schema.items ?? {}, [...path, at]));
  if (typeof value !== 'string') {
    const schemaOf = (key: string): SettingSchema => fieldOf(schema, key) ?? entryOf(schema) ?? {};
    return entriesOf(value).flatMap(([key, member]) => referencesIn(member, schemaOf(key), [...path, key]));
  }
  const alias = schema['x-refers-to'];
  const [, namespace, name] = /^(?:([^/:]+)\/)?([^/:]+)/.exec(value) ?? [];
  return alias && name ? [{ field: fieldName(path), alias, namespace, name, exists: false }] : [];
}
