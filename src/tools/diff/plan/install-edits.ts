// What chart values change in the install's objects other than its configuration.
import type { ApiClient } from '../../../cluster/client/api-client.js';
import { hasStatus } from '../../../cluster/client/api-error.js';
import { objectPath } from '../../../cluster/client/object-path.js';
import { valueAt } from '../../../config/schema/schema-issues.js';
import { titleOf } from '../../../input/summary.js';
import type { Manifest } from '../../../install/manifest.js';
import type { FieldPath } from '../../../manifests/manifest-problem.js';
import type { Install } from '../../live/install.js';
import { changedPaths } from '../changed-paths.js';
import type { CoverageEntry } from '../coverage.js';

export interface ObjectEdit extends Pick<CoverageEntry, 'subject' | 'operation'> {
  readonly kind: string;
  readonly paths: readonly FieldPath[];
  readonly after: Manifest | undefined;
}

/** The kinds that are compared with the cluster's objects, and their resources. */
const LIVE_KINDS: Readonly<Record<string, string>> = { IngressClass: 'ingressclasses', Service: 'services' };
const COMPATIBILITY = 'rendergate.dev/compatibility';

export function editsBetween(before: readonly Manifest[], after: readonly Manifest[]): readonly ObjectEdit[] {
  const [old, next] = [byTitle(before), byTitle(after)];
  return [...new Map([...old, ...next])].flatMap(([subject, { kind }]): ObjectEdit | [] => {
    const [was, is] = [old.get(subject), next.get(subject)];
    if (was === undefined || is === undefined)
      return { subject, kind, operation: is === undefined ? 'DELETE' : 'CREATE', paths: [], after: is };
    const paths = changedPaths(was, is);
    return paths.length === 0 ? [] : { subject, kind, operation: 'UPDATE', paths, after: is };
  });
}

/** Others write to the cluster's objects too, so a field that the values leave out does not count. */
export async function editsInCluster(install: Install, wanted: readonly Manifest[]): Promise<readonly ObjectEdit[]> {
  const edits: ObjectEdit[] = [];
  for (const [subject, after] of byTitle(wanted)) {
    const { kind } = after;
    const resource = LIVE_KINDS[kind];
    if (resource === undefined) continue;
    const stored = await install.attempt(subject, () => storedObject(install.client, after, resource));
    if (stored === undefined) continue;
    const paths = stored === null ? [] : changedPaths(stored, after).filter((path) => isSetBy(after, path));
    if (stored === null || paths.length > 0)
      edits.push({ subject, kind, operation: stored === null ? 'CREATE' : 'UPDATE', paths, after });
  }
  return edits;
}

/** Null if it does not exist. */
async function storedObject(client: ApiClient, { apiVersion, metadata }: Manifest, resource: string): Promise<unknown> {
  try {
    return await client.json({ path: objectPath({ apiVersion, resource }, metadata.namespace ?? '', metadata.name) });
  } catch (error) {
    if (hasStatus(error, 404)) return null;
    throw error;
  }
}

function isSetBy(object: Manifest, path: FieldPath): boolean {
  if (path[1] === 'labels') return false;
  const value = valueAt(object, path);
  return path.at(-1) === COMPATIBILITY || (Boolean(value) && typeof value !== 'object');
}

function byTitle(objects: readonly Manifest[]): ReadonlyMap<string, Manifest> {
  return new Map(
    objects.map((object) => {
      const { name, namespace = '' } = object.metadata;
      return [titleOf({ kind: object.kind, namespace, name }), object];
    }),
  );
}
