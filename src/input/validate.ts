import type * as z from 'zod';
import { GATEWAY_GROUP } from '../manifests/gateway-kinds.js';
import type { FieldPath } from '../manifests/manifest-problem.js';
import { formatPath } from '../manifests/manifest.js';
import { hintFor, nearest } from '../config/mistakes/diagnostics.js';
import { apiVersionsOf } from '../config/render-config.js';
import { CREATION_SCHEMA } from './api-rules.js';
import { isGatewayKind } from './gateway/crd-schema.js';
import type { InputObject } from './read-input.js';
import { hasSchema, isKubernetesGroup, schemasOf, type TypeMeta } from './schemas.js';
import { singleLine, titleOf } from './summary.js';
import { groupOf } from '../cluster/client/api-group.js';

const MAX_ERRORS = 20;

/** A kind of earlier Gateway API versions that would pass for a misspelling of BackendTLSPolicy. */
const REMOVED_KIND = 'BackendLBPolicy';

const TYPE_NAMES: Readonly<Record<string, string>> = {
  array: 'a list',
  object: 'a mapping',
  record: 'a mapping',
  int: 'an integer',
  boolean: 'true or false',
};

/** Schema violations as `file:line: object: field: problem`. They never contain a value, which may be a secret. */
export function fieldErrors(object: InputObject, isNew = false): readonly string[] {
  const ofCreation = isNew ? CREATION_SCHEMA.safeParse(object.source?.value).error?.issues : undefined;
  const issues = [...fewestIssues(object), ...(ofCreation ?? [])];
  const errors = issues.slice(0, MAX_ERRORS).map(({ path, message }) => located(object, path as FieldPath, message));
  if (issues.length > MAX_ERRORS) errors.push(`${titleOf(object)}: ${issues.length - MAX_ERRORS} more errors`);
  return errors;
}

/** The cluster's release channel is unknown, and each Gateway API channel accepts some objects that the other refuses. */
function fewestIssues(object: InputObject): readonly z.core.$ZodIssue[] {
  let fewest: readonly z.core.$ZodIssue[] | undefined;
  for (const schema of schemasOf(object)) {
    const issues = schema.safeParse(object.source?.value, { error: describeIssue }).error?.issues;
    if (issues === undefined) return [];
    if (fewest === undefined || issues.length < fewest.length) fewest = issues;
  }
  return fewest ?? [];
}

export function describeIssue(issue: z.core.$ZodRawIssue): string | undefined {
  const { input } = issue;
  if (input === undefined || input === null) return 'is required';
  if (issue.code === 'invalid_key') return issue.issues[0]?.message;
  if (issue.code === 'invalid_value')
    return `unsupported value${hintFor(typeof input === 'string' ? input : '', issue.values.map(String))}`;
  if (issue.code !== 'invalid_type') return undefined;
  if (issue.expected === 'string' && typeof input !== 'object')
    return `must be a string, not a ${typeof input}; put the value in quotes`;
  return `must be ${TYPE_NAMES[issue.expected] ?? `a ${issue.expected}`}${typeof input === 'string' ? ', not a string' : ''}`;
}

/** Reports a misspelled or removed form of a watched type, which would otherwise be skipped as not watched. */
export function typeError(object: InputObject, watched: readonly TypeMeta[]): string | undefined {
  if (watched.some((type) => type.kind === object.kind && apiVersionsOf(type).includes(object.apiVersion)))
    return undefined;
  const candidates = watched.filter((type) => mayMean(object, type));
  const kind = nearest(
    object.kind.normalize('NFKC'),
    candidates.map((type) => type.kind),
  );
  const meant = candidates.find((type) => type.kind === kind);
  if (meant === undefined) return undefined;
  return meant.kind === object.kind
    ? located(
        object,
        ['apiVersion'],
        `${object.apiVersion} is not supported for ${meant.kind}; use ${meant.apiVersion}`,
      )
    : located(object, ['kind'], `unknown kind; did you mean "${meant.kind}"?`);
}

function mayMean(object: TypeMeta, type: TypeMeta): boolean {
  const group = groupOf(object);
  const watchedGroup = groupOf(type);
  if (watchedGroup === GATEWAY_GROUP && object.kind !== type.kind)
    return group === GATEWAY_GROUP && !isGatewayKind(object.kind) && object.kind !== REMOVED_KIND;
  // The other kinds and versions of a custom group are unknown, so only a difference in case is certainly an error.
  if (!hasSchema(type))
    return group === watchedGroup && object.kind !== type.kind && object.kind.toLowerCase() === type.kind.toLowerCase();
  if (object.kind === type.kind) return isKubernetesGroup(group) || nearest(group, [watchedGroup]) !== undefined;
  return (group === watchedGroup || !group.includes('.')) && !hasSchema(object);
}

function located(object: InputObject, path: FieldPath, message: string): string {
  const line = object.source?.lineOf(path) ?? 1;
  return singleLine(`${object.file}:${line}: ${titleOf(object)}: ${formatPath(path).slice(0, 400)}: ${message}`);
}
