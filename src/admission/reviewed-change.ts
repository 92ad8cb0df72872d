import { hash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';

import type { RenderConfig, WatchedResource } from '../config/render-config.js';
import { selectionOf, type Selects } from '../config/resources/selection.js';
import { objectLabel } from '../render/protocol/keys.js';
import type { ObjectChange } from '../render/protocol/objects.js';
import { type AdmissionRequest, asRecord } from './decode-review.js';
import { textOf } from '../store/canonical.js';

type Operation = 'CREATE' | 'UPDATE' | 'DELETE';

export type Scope =
  /** No render can see the change, so it is allowed without work. */
  | { readonly kind: 'outside'; readonly reason: 'subresource' | 'connect' | 'out-of-scope'; readonly warning?: string }
  | { readonly kind: 'refused'; readonly message: string }
  | { readonly kind: 'change'; readonly change: ReviewedChange };

export interface ReviewedChange {
  readonly change: ObjectChange;
  /** `ingresses shop/web`. */
  readonly label: string;
  /** `shop/web`, or only the name of a cluster-scoped object. */
  readonly title: string;
  /** Empty if the object has no uid yet. */
  readonly objectUid: string;
  /**
   * Why no fault may deny the change. With `deletion`, the render loses the object. With `dying`, the object is being deleted,
   * and only its finalizers or similar metadata change.
   */
  readonly exemption?: 'deletion' | 'dying' | undefined;
  readonly dryRun: boolean;
}

/** Decides by `kind` and `resource`, never by `requestKind`, because the API server has already converted the object. */
export function scopeOf(request: AdmissionRequest, config: RenderConfig): Scope {
  if (request.operation === 'CONNECT') return { kind: 'outside', reason: 'connect' };
  if (request.subResource !== '') return { kind: 'outside', reason: 'subresource' };
  const { operation } = request;
  if (operation !== 'CREATE' && operation !== 'UPDATE' && operation !== 'DELETE') {
    const named =
      operation === '' ? 'the request has no operation' : `the operation "${printable(operation)}" is not known`;
    return { kind: 'refused', message: `${named}; CREATE, UPDATE, DELETE and CONNECT can be judged` };
  }
  const watched = config.watchedResources.find((resource) => resource.review && matches(resource, request));
  if (watched === undefined) {
    // The webhook's rules come from another configuration, which may be newer than the one in use.
    const warning = `admitted without a check: the configuration that this replica uses does not review the kind ${printable(request.kind)}`;
    return { kind: 'outside', reason: 'out-of-scope', ...(operation !== 'DELETE' && { warning }) };
  }
  const seen = operationSeen(request, operation, selectionOf(watched));
  return seen === undefined ? { kind: 'outside', reason: 'out-of-scope' } : changeOf(request, watched, seen);
}

/**
 * The operation as a render with selectors sees it: an UPDATE that unselects an object is a DELETE. Undefined if the object
 * is selected neither before nor after. A missing old object counts as selected.
 */
function operationSeen(
  request: AdmissionRequest,
  operation: Operation,
  selects: Selects | undefined,
): Operation | undefined {
  const sees = (object: AdmissionRequest['object']): boolean =>
    object === undefined || selects === undefined || selects(object, namespaceOf(request));
  if (operation !== 'DELETE' && sees(request.object)) return operation;
  return operation !== 'CREATE' && sees(request.oldObject) ? 'DELETE' : undefined;
}

function matches(resource: WatchedResource, request: AdmissionRequest): boolean {
  const group = resource.apiVersion.includes('/') ? resource.apiVersion.split('/')[0] : '';
  return group === request.group && resource.kind === request.kind;
}

function changeOf(request: AdmissionRequest, watched: WatchedResource, operation: Operation): Scope {
  const isDeletion = operation === 'DELETE';
  const object = isDeletion ? (request.oldObject ?? request.object) : request.object;
  if (object === undefined && !isDeletion) {
    return { kind: 'refused', message: `a ${operation} without request.object can't be judged; the object is missing` };
  }
  const metadata = asRecord(object?.['metadata']);
  const namespace = namespaceOf(request);
  const name = textOf(metadata, 'name') || request.name || generatedName(metadata, request.uid);
  if (name === '')
    return {
      kind: 'refused',
      message: `a ${operation} without request.name and without an object does not identify an object`,
    };
  const text = isDeletion || object === undefined ? undefined : objectText(object, namespace, name);
  const isDying = textOf(metadata, 'deletionTimestamp') !== '' && hasSameContent(object, request.oldObject);
  return {
    kind: 'change',
    change: {
      change: { alias: watched.alias, namespace, name, text },
      label: objectLabel(watched.alias, namespace, name),
      title: namespace === '' ? name : `${namespace}/${name}`,
      objectUid: textOf(metadata, 'uid'),
      exemption: isDeletion ? 'deletion' : isDying ? 'dying' : undefined,
      dryRun: request.dryRun,
    },
  };
}

/** Metadata that changes while an object is being deleted. */
const DELETION_FIELDS: ReadonlySet<string> = new Set([
  ...['finalizers', 'deletionTimestamp', 'deletionGracePeriodSeconds', 'ownerReferences'],
  ...['managedFields', 'resourceVersion', 'generation'],
]);

/** Without this test, a finalizer would let its owner store any fault, and each one costs checks. */
function hasSameContent(object: AdmissionRequest['object'], oldObject: AdmissionRequest['oldObject']): boolean {
  return isDeepStrictEqual(contentOf(object), contentOf(oldObject));
}

function contentOf(object: AdmissionRequest['object']): unknown {
  const metadata = Object.entries(asRecord(object?.['metadata']) ?? {}).filter(([key]) => !DELETION_FIELDS.has(key));
  return { ...object, metadata: new Map(metadata) };
}

/** In a request about a Namespace, the `namespace` field is that object's own name. */
export function namespaceOf(request: AdmissionRequest): string {
  return request.group === '' && request.kind === 'Namespace' ? '' : request.namespace;
}

/** The API server has not generated the name yet, so the request's uid makes it unique. */
function generatedName(metadata: Readonly<Record<string, unknown>> | undefined, uid: string): string {
  const prefix = textOf(metadata, 'generateName');
  return prefix === ''
    ? ''
    : `${prefix}${uid
        .replace(/[^a-z0-9]/gi, '')
        .slice(-12)
        .toLowerCase()}`;
}

/** The request's namespace overrides the object's. */
function objectText(object: Readonly<Record<string, unknown>>, namespace: string, name: string): string {
  const metadata: Record<string, unknown> = {
    ...asRecord(object?.['metadata']),
    name,
    ...(namespace === '' ? {} : { namespace }),
  };
  // It is the version from before the change.
  delete metadata['resourceVersion'];
  return JSON.stringify({ ...object, metadata });
}

/** Equal for a client's retries of one change. The API server fills in the status and some metadata anew for each. */
export function contentDigest({ alias, namespace, name, text }: ObjectChange): string {
  const object = asRecord(JSON.parse(text ?? '{}'));
  const metadata = { ...asRecord(object?.['metadata']), uid: '', creationTimestamp: '', managedFields: [] };
  return hash('sha256', JSON.stringify([alias, namespace, name, { ...object, metadata, status: {} }]));
}

export function printable(text: string): string {
  return text.replace(/[^\x20-\x7e]/g, '?').slice(0, 60);
}

/** The label of an object that is not watched: `pods shop/web`. */
export function rawLabel(request: AdmissionRequest): string {
  const kind = printable(request.resource || request.kind).toLowerCase();
  const title = [namespaceOf(request), request.name]
    .filter((part) => part !== '')
    .map(printable)
    .join('/');
  return `${kind} ${title}`.trim();
}
