import { devNull } from 'node:os';
import { type Verdict, denied, unjudged } from '../admission/verdict.js';
import { UsageError } from '../util/usage-error.js';
import type { InputOptions } from './options.js';
import { acceptsOf } from '../manifests/embedded-cluster.js';
import { withoutSupporting } from '../manifests/gateway-kinds.js';
import { placesOf } from '../manifests/manifest-set.js';
import type { Mapping } from '../manifests/manifest.js';
import { ownersOf, watchOf } from '../cluster/webhook/owner-references.js';
import { CLUSTER_SCOPED } from '../config/resources/cluster-scoped.js';
import { isSameKind } from '../config/resources/ownership.js';
import type { RenderConfig, WatchedResource } from '../config/render-config.js';
import { ownValue, valueAt } from '../config/schema/schema-issues.js';
import { API_VERSION, KIND } from '../config/schema/schema.js';
import { selectionOf } from '../config/resources/selection.js';
import type { ObjectChange } from '../render/protocol/objects.js';
import { whyReplaced } from './gateway/gateways.js';
import { type InputConfig, isExcluded } from './gateway/opt-in.js';
import { isIngressClass } from './ingress-classes.js';
import { type Input, type InputObject, readInput, type ReadOptions, withDefaultNamespace } from './read-input.js';
import { isSupportingObject } from './resources.js';
import type { TypeMeta } from './schemas.js';
import { type Summary, titleOf, warn } from './summary.js';
import { fieldErrors, typeError } from './validate.js';

export interface ChangedObject extends InputObject {
  /** The verdict for an object that the API server would reject before it calls a webhook. */
  readonly rejection: Verdict | undefined;
  /** Why the webhook does not look at the object's content. */
  readonly skipped: string | undefined;
  /** Lower ranks are reviewed first, because an object would pass unchecked before its class or parent exists. */
  readonly rank: number;
}

export interface Changes extends Readonly<Pick<Input, 'unevaluated' | 'notes' | 'readFiles' | 'chartsWithoutRelease'>> {
  /** The objects of every kind. */
  readonly all: readonly InputObject[];
  /** The subjects in `unevaluated` that are unreadable files. */
  readonly unreadable: readonly string[];
  /** The objects that get a verdict. */
  readonly objects: readonly ChangedObject[];
  /** Namespaces and ConfigMaps, which the API server would store without a review. */
  readonly supporting: readonly ObjectChange[];
  /** The objects of the kinds that `configForInput` has excluded. */
  readonly gatewayObjects: readonly InputObject[];
}

export interface ChangeOptions extends InputOptions {
  readonly filename: readonly string[];
  readonly operation: string;
  readonly flag?: ReadOptions['flag'];
  readonly environment?: ReadOptions['environment'];
  /** Accepts a directory without objects, or with unreadable files. The caller reports `unevaluated`. */
  readonly isTree?: boolean;
  /** Skips a watched kind in an unknown version, which another controller may support. */
  readonly skipsOtherVersions?: boolean;
}

const RENDER_CONFIG: TypeMeta = { apiVersion: API_VERSION, kind: KIND };
const NOT_WATCHED = 'kind is not watched';

/**
 * Reads and validates the `-f` arguments. Records the objects that get no verdict in the summary.
 * Throws UsageError if an argument has an unreadable manifest, or if there is no manifest at all.
 */
export function changedObjects(options: ChangeOptions, config: InputConfig, summary: Summary): Changes {
  const watched = [...withoutSupporting(config.watchedResources), RENDER_CONFIG];
  const inputs = options.filename.map((path) => {
    const input = readInput(path, { ...options, flag: options.flag ?? '-f', watched, namespace: options.namespace });
    // Empty output of a failed `helm template` must not pass because another argument has objects.
    const mayBeEmpty = options.isTree === true && (input.isDirectory || path === devNull);
    if (!mayBeEmpty && input.objects.length + input.skipped.length === 0) throw noObjects(path);
    return input;
  });
  const errors = inputs.flatMap((input) => (options.isTree === true && input.isDirectory ? [] : input.errors));
  if (errors.length > 0) throw new UsageError(errors.join('\n'));
  for (const skip of inputs.flatMap((input) => input.skipped)) summary.skip(skip);
  if (options.isTree !== true && inputs.every(({ objects, warnings }) => objects.length + warnings.length === 0)) {
    summary.print();
    throw noObjects(options.filename.join(', '));
  }
  for (const warning of inputs.flatMap((input) => [...input.errors, ...input.warnings])) warn(warning);
  const reviewed = inputs.flatMap(({ objects, isDirectory }) =>
    objects.flatMap((object) => {
      if (options.skipsOtherVersions === true && isOtherVersion(object, watched)) {
        summary.skip({ subject: titleOf(object), reason: 'unsupported apiVersion' });
        return [];
      }
      const changed = {
        ...object,
        rejection: validate(object, watched, options),
        skipped: whySkipped(object, config),
        rank: rankOf(object, [...config.watchedResources, ...(config.excluded ?? [])]),
      };
      const reason = whyNoVerdict(changed, isDirectory, options);
      if (reason === undefined) return [changed];
      summary.skip({ subject: titleOf(object), reason });
      return [];
    }),
  );
  const all = inputs.flatMap(({ objects }) => objects);
  return {
    all,
    unreadable: inputs.flatMap(unreadableSubjects),
    unevaluated: inputs.flatMap((input) => input.unevaluated),
    notes: inputs.flatMap((input) => input.notes),
    readFiles: inputs.flatMap((input) => input.readFiles),
    chartsWithoutRelease: inputs.flatMap((input) => input.chartsWithoutRelease),
    objects: reviewed,
    supporting: options.operation === 'DELETE' ? [] : supportingChanges(all, config, options.namespace),
    gatewayObjects: all.filter((object) => isExcluded(object, config)),
  };
}

function unreadableSubjects({ skipped, unevaluated }: Input): readonly string[] {
  const files = new Set(skipped.filter(({ gap }) => gap === 'unreadable').map(({ subject }) => subject));
  return unevaluated.flatMap(({ subject, reason }) =>
    files.has(subject) || reason.startsWith('unreadable') ? subject : [],
  );
}

function isOtherVersion(object: InputObject, watched: readonly TypeMeta[]): boolean {
  return watched.some(({ kind }) => kind === object.kind) && typeError(object, watched) !== undefined;
}

function rankOf(type: TypeMeta, all: readonly WatchedResource[]): number {
  const watched = watchOf(type, all);
  // Of the IngressClasses, only new ones go first: see IngressClasses.isNew.
  if (watched?.ownership.by === 'controller' && !isIngressClass(type)) return -1;
  return watched?.ownership.by === 'parent'
    ? 1 + Math.max(...ownersOf(watched, all).map((one) => rankOf(one, all)))
    : 0;
}

function supportingChanges(
  objects: readonly InputObject[],
  config: RenderConfig,
  namespace: string | undefined,
): readonly ObjectChange[] {
  const accepts = acceptsOf(config.watchedResources);
  return objects
    .filter((object) => isSupportingObject(object, accepts))
    .flatMap((object) => placesOf(withDefaultNamespace(object, namespace), accepts));
}

function noObjects(path: string): UsageError {
  return new UsageError(`${path} holds no object to review; pass a file or directory with Kubernetes manifests`);
}

function validate(object: InputObject, watched: readonly TypeMeta[], options: ChangeOptions): Verdict | undefined {
  const wrongType = typeError(object, watched);
  if (wrongType !== undefined) return (options.validate === 'strict' ? denied : unjudged)('invalid', wrongType);
  if (!watched.some((type) => isSameKind(type, object))) return undefined;
  checkNamespace(object, options.namespace);
  // A placeholder may not fit its field, but the real value can.
  if (options.isTree === true && (object.encrypted ?? object.placeholders)) return undefined;
  const isNew = options.isTree !== true;
  const errors = options.validate === 'ignore' || options.operation === 'DELETE' ? [] : fieldErrors(object, isNew);
  if (options.validate === 'strict' && errors.length > 0) return denied('invalid', errors.join('\n'));
  for (const error of errors) warn(error);
  return undefined;
}

/** As in kubectl, `-n` must agree with the namespace that an object sets. */
function checkNamespace(object: InputObject, namespace: string | undefined): void {
  if (namespace === undefined || object.namespace === namespace || CLUSTER_SCOPED.has(object.kind)) return;
  throw new UsageError(
    `${object.file}:${object.line}: the namespace of ${titleOf(object)} does not match --namespace ${namespace}`,
  );
}

function whySkipped(object: InputObject, config: RenderConfig): string | undefined {
  if (isSameKind(object, RENDER_CONFIG)) return undefined;
  const watches = withoutSupporting(config.watchedResources).filter((resource) => isSameKind(resource, object));
  const reviewed = watches.find((resource) => resource.review);
  if (reviewed === undefined) return watches.length === 0 ? NOT_WATCHED : 'kind is not reviewed';
  const isSelected = selectionOf(reviewed)?.(JSON.parse(object.text) as Mapping, object.namespace || 'default');
  return isSelected === false ? 'not selected by the configuration' : undefined;
}

function whyNoVerdict(object: ChangedObject, isInDirectory: boolean, options: ChangeOptions): string | undefined {
  if (object.rejection !== undefined) return undefined;
  if (isIngressClass(object) && options.ingressClass?.includes(object.name) === true)
    return 'replaced by --ingress-class';
  const replaced = whyReplaced(object, options);
  if (replaced !== undefined || !isInDirectory) return replaced;
  if (object.kind === KIND && namesFiles(object.text)) return 'configuration file for --config';
  return object.skipped === NOT_WATCHED ? NOT_WATCHED : undefined;
}

function namesFiles(renderConfig: string): boolean {
  const modules = Object.values(valueAt(JSON.parse(renderConfig), ['spec', 'modules']) ?? {});
  return (
    renderConfig.includes('"templateFile":') ||
    modules.some((entry) => typeof (ownValue(entry, 'file') ?? ownValue(entry, 'directory')) === 'string')
  );
}
