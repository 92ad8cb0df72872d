import { join } from 'node:path';
import { parse } from 'yaml';
import { ANY, parsePath } from '../../store/json-path.js';
import { SHIPPED_CONFIG } from '../../util/package-root.js';
import { isController } from './controller-resources.js';
import type { Diagnostics } from '../mistakes/diagnostics.js';
import { CONFIG_FILE, readOrThrow } from '../source/read-files.js';
import type { Ownership, RenderConfig, WatchedResource } from '../render-config.js';
import { entriesOf, valueAt } from '../schema/schema-issues.js';
import { ownershipSchema } from '../schema/schema.js';

type TypeMeta = Pick<WatchedResource, 'apiVersion' | 'kind'>;
type BaseWatch = TypeMeta & { readonly ownership?: unknown; readonly requires?: unknown };

/** What the owners of each form of ownership may be declared by. */
const OWNER_FORMS: Readonly<Record<Ownership['by'], readonly Ownership['by'][]>> = {
  controller: [],
  class: ['controller'],
  parent: ['class', 'parent'],
  shared: ['class', 'parent'],
};

/**
 * Checks the `ownership` fields of `document`, and gives its other watches the ownership that `base` declares for their
 * kind. A default that does not fit, for example because its owner is not watched, is dropped without an error.
 */
export function withOwnership(
  config: RenderConfig,
  document: unknown,
  base: unknown,
  diagnostics: Diagnostics,
): RenderConfig {
  const fieldOf = (alias: string): string[] => ['spec', 'watchedResources', alias, 'ownership'];
  const defaults = defaultsOf(config, base ?? (predatesOwnership(config) ? shippedDocument() : undefined));
  const candidates = new Map(
    config.watchedResources.map(({ alias, ownership }) => {
      const isDeclared = valueAt(document, [...fieldOf(alias), 'by']) !== undefined;
      const isWritten = valueAt(document, fieldOf(alias)) !== undefined;
      return [alias, isWritten ? ownership && { ...ownership, isDeclared } : defaults.get(alias)];
    }),
  );
  const watchedResources = config.watchedResources.map((watched) => {
    const ownership = candidates.get(watched.alias);
    const family = familyOf(watched.alias, candidates);
    const problem = ownership && (fieldProblem(watched, ownership) ?? ownerProblem(ownership, family));
    if (problem !== undefined && valueAt(document, fieldOf(watched.alias)) !== undefined)
      diagnostics.add(fieldOf(watched.alias), problem);
    return { ...watched, ownership: ownership && family !== undefined ? { ...ownership, family } : undefined };
  });
  return { ...config, watchedResources };
}

export function isSameKind(one: TypeMeta, other: TypeMeta): boolean {
  const groupOf = ({ apiVersion }: TypeMeta): string => apiVersion.replace(/[^/]*$/, '');
  return one.kind === other.kind && groupOf(one) === groupOf(other);
}

function predatesOwnership({ watchedResources, extraContext }: RenderConfig): boolean {
  return typeof extraContext['controller'] === 'string' && watchedResources.every(({ ownership }) => !ownership);
}

function shippedDocument(): unknown {
  return parse(readOrThrow(join(SHIPPED_CONFIG, CONFIG_FILE)));
}

/** The declarations of `base`, translated to the aliases under which `config` watches the same kinds. */
function defaultsOf(config: RenderConfig, base: unknown): ReadonlyMap<string, Ownership> {
  const declared = (entriesOf(valueAt(base, ['spec', 'watchedResources'])) as [string, BaseWatch][]).filter(
    ([, { ownership }]) => ownership !== undefined,
  );
  const watches = new Map(
    declared.map(([alias, type]) => {
      const same = config.watchedResources.filter((one) => !isController(one) && isSameKind(one, type));
      return [alias, same.find(({ review }) => review) ?? same[0]];
    }),
  );
  const defaults = new Map<string, Ownership>();
  for (const [alias, { ownership, requires }] of declared) {
    const watched = watches.get(alias);
    const { owners, ...rest } = ownershipSchema.parse(ownership);
    // A configuration with its own Gateway API templates watches the classes without the shipped `requires`.
    if (watched === undefined || (rest.by === 'controller' && requires && !watched.requires)) continue;
    // The first owner is the default kind of a reference. The others need not be watched.
    const aliases = owners.flatMap((owner, at) => watches.get(owner)?.alias ?? (at === 0 ? '' : []));
    defaults.set(watched.alias, { ...rest, owners: aliases });
  }
  return defaults;
}

/** The alias of the classes at the end of every chain of owners. Undefined if a chain is broken, or if they differ. */
function familyOf(
  alias: string,
  all: ReadonlyMap<string, Ownership | undefined>,
  visited: readonly string[] = [],
): string | undefined {
  const ownership = all.get(alias);
  if (ownership === undefined || visited.includes(alias)) return undefined;
  const { by, owners } = ownership;
  if (by === 'controller') return owners.length === 0 ? alias : undefined;
  const [family, ...others] = owners.map((owner) =>
    OWNER_FORMS[by].some((form) => form === all.get(owner)?.by) ? familyOf(owner, all, [...visited, alias]) : undefined,
  );
  return others.every((other) => other === family) ? family : undefined;
}

function ownerProblem({ by }: Ownership, family: string | undefined): string | undefined {
  if (family !== undefined) return undefined;
  if (by === 'controller') return 'by: controller has no owners; leave the field out';
  const forms = OWNER_FORMS[by].join(' or ');
  return `owners must list watched resources with ownership by ${forms}, which lead to the same classes without a cycle`;
}

function fieldProblem(watched: WatchedResource, { by, owners, paths }: Ownership): string | undefined {
  if (watched.apiVersion === 'v1') return 'is not supported for core kinds; use labelSelector or fieldSelector';
  if (by === 'shared') return paths.length > 0 ? 'by: shared reads no field; leave paths out' : undefined;
  if (by === 'class' && owners.length > 1) return 'by: class takes one entry in owners';
  const isValid = (path: string): boolean => {
    const steps = parsePath(path);
    return steps.length > 0 && !(by === 'parent' ? steps.slice(0, -1) : steps).includes(ANY);
  };
  if (by === 'parent')
    return paths.length === 1 && paths.every(isValid)
      ? undefined
      : 'by: parent takes one entry in paths, with [*] only at its end, such as $.spec.parentRefs[*]';
  return paths.length > 0 && paths.every(isValid)
    ? undefined
    : `paths must list the fields that name the ${by}, without [*]`;
}
