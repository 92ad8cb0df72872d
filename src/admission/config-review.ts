import { isDeepStrictEqual } from 'node:util';
import { objectMistakes } from '../config/mistakes/object-mistakes.js';
import { ConfigError, type RenderConfig } from '../config/render-config.js';
import { valueAt } from '../config/schema/schema-issues.js';
import { API_VERSION, KIND } from '../config/schema/schema.js';
import { IMAGE_ANNOTATION, SKIP_CHECK_ANNOTATION } from '../config/annotations.js';
import type { ReviewTimes } from './deadline.js';
import type { AdmissionRequest } from './decode-review.js';
import { allowed, denied, type ReviewResult, unjudged, withoutWork } from './verdict.js';
import { message, truncate, unjudgedMessage } from './messages.js';
import { namespaceOf, printable } from './reviewed-change.js';
import { textOf } from '../store/canonical.js';
import { CpuShare } from '../util/cpu-time.js';

export type ConfigVerdict =
  { readonly kind: 'passed' } | { readonly kind: 'refused' | 'unchecked'; readonly message: string };

/** `busy`: the check could not run or end in time, so a retry can get a verdict. */
export type CheckAnswer = ConfigVerdict | { readonly kind: 'busy'; readonly message: string };

/** Renders a configuration without objects and runs the checker, within the time of the call. */
export type ConfigCheck = (config: RenderConfig, call: ReviewTimes) => Promise<CheckAnswer>;

export interface ConfigReviewOptions {
  /** Parses and compiles an object; throws ConfigError with every mistake. */
  readonly parse: (object: Readonly<Record<string, unknown>>) => RenderConfig;
  /** The RenderConfig that this server watches. Undefined if it reads a file. */
  readonly followed: { readonly namespace: string; readonly name: string } | undefined;
  /** The ConfigMap that this server's files come from. */
  readonly mounted?:
    { readonly namespace: string; readonly name: string; readonly parse: ConfigReviewOptions['parse'] } | undefined;
  readonly check?: ConfigCheck;
}

/** Other reviews wait while a configuration is compiled. This is the largest object that etcd stores by default. */
const MAX_CHARACTERS = 1.5 * 1024 * 1024;
const TOO_LARGE = 'too large to compile during admission: check its status for errors';

const DELETED =
  'rendergate uses this RenderConfig: after its deletion, running and new servers keep using the last accepted version';
const EFFECT = 'effect: the change was not admitted; the running configuration is unchanged';
const BUSY_FIX = `retry; if it persists, give rendergate more CPU, or set the annotation ${SKIP_CHECK_ANNOTATION}: "true"`;

const [GROUP] = API_VERSION.split('/');

/** One review of the shipped configuration takes some 50 ms. */
const BURST_MS = 1_000;
const CPU_SHARE = 0.25;

/** Templates are compiled on the main thread, so the CPU share of these reviews is limited to keep the others going. */
export class ConfigReviews {
  readonly #share = new CpuShare(BURST_MS, CPU_SHARE);

  constructor(private readonly options: ConfigReviewOptions) {}

  /** Never rejects. */
  async review(request: AdmissionRequest, call: ReviewTimes): Promise<ReviewResult> {
    const review = isConfigReview(request) ? reviewConfig : reviewMounted;
    try {
      const result = await this.#share.spend(() => review(request, this.options, call));
      return result ?? busy('too many RenderConfigs are sent for review at once');
    } catch {
      const fix = 'retry; if it persists, report a bug with this message';
      return withoutWork(unjudged('internal', unjudgedMessage('internal error in rendergate', fix)));
    }
  }
}

export function isConfigReview({ group, kind, subResource, operation }: AdmissionRequest): boolean {
  return group === GROUP && kind === KIND && subResource === '' && operation !== 'CONNECT';
}

export function configLabel(request: AdmissionRequest): string {
  const resource = request.kind === KIND ? 'renderconfigs' : 'configmaps';
  return `${resource} ${printable(namespaceOf(request))}/${printable(nameOf(request))}`;
}

/**
 * Reviews a RenderConfig. It is rendered without objects, because a review never starts a cold render. Only its status
 * shows whether it serves the stored objects.
 */
export async function reviewConfig(
  request: AdmissionRequest,
  { parse, followed, check }: ConfigReviewOptions,
  call: ReviewTimes,
): Promise<ReviewResult> {
  const isFollowed = followed?.namespace === namespaceOf(request) && followed.name === nameOf(request);
  if (request.operation === 'DELETE') return allowed('deletion', isFollowed ? [DELETED] : []);
  // It is terminating and no longer used, so the removal of its finalizers must not be blocked.
  if (typeof valueAt(request.object, ['metadata', 'deletionTimestamp']) === 'string') return allowed('dying');
  const target = followed === undefined ? 'a file' : `${followed.namespace}/${followed.name}`;
  const notUsed = isFollowed ? [] : [`this RenderConfig is not used: rendergate watches ${target}`];
  const isChanged = !isDeepStrictEqual(request.object?.['spec'], request.oldObject?.['spec']);
  const checked = isFollowed && isChanged ? check : undefined;
  return judge(request, parse, notUsed, (config) => checked?.(config, call));
}

/** Whether this is an update of the ConfigMap that the server's configuration files come from. */
export function isMountedReview(request: AdmissionRequest, { mounted }: ConfigReviewOptions): boolean {
  const { group, kind, namespace, name, operation } = request;
  const isUpdate = group === '' && kind === 'ConfigMap' && operation === 'UPDATE';
  return isUpdate && namespace === mounted?.namespace && name === mounted.name;
}

/** Lets `helm upgrade` and `kubectl apply` fail for a refused setting, although they change no Pod. */
export async function reviewMounted(
  request: AdmissionRequest,
  { mounted, check }: ConfigReviewOptions,
  call: ReviewTimes,
): Promise<ReviewResult> {
  const { object, oldObject } = request;
  const isUnchanged = ['data', 'binaryData'].every((field) => isDeepStrictEqual(object?.[field], oldObject?.[field]));
  if (mounted === undefined || isUnchanged) return allowed('unchanged');
  const result = await judge(request, mounted.parse, [], (config) => check?.(config, call));
  const { verdict } = result;
  const isSameImage = annotation(object, IMAGE_ANNOTATION) === annotation(oldObject, IMAGE_ANNOTATION);
  if (verdict.kind !== 'denied' || isSameImage) return result;
  // The new image may know settings that this one does not.
  const cause = verdict.message.split('\neffect: ')[0] ?? '';
  return allowed('config', [
    `the running image refuses this configuration, and the new image may refuse it too: ${cause}`,
  ]);
}

async function judge(
  request: AdmissionRequest,
  parse: ConfigReviewOptions['parse'],
  notes: readonly string[],
  check: (config: RenderConfig) => Promise<CheckAnswer> | undefined,
): Promise<ReviewResult> {
  const { object = {} } = request;
  if (JSON.stringify(object).length > MAX_CHARACTERS) return allowed('large', [TOO_LARGE]);
  let config: RenderConfig;
  try {
    config = parse(object);
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    return withoutWork(denied('config', denyText(configLabel(request), error)));
  }
  const verdict = annotation(object, SKIP_CHECK_ANNOTATION) === 'true' ? undefined : await check(config);
  if (verdict?.kind === 'busy') return busy(verdict.message, BUSY_FIX);
  if (verdict?.kind === 'refused') {
    const fix = `fix:    correct it and apply it again; if it only passes with your objects, set the annotation ${SKIP_CHECK_ANNOTATION}: "true"`;
    const cause = truncate(`${configLabel(request)}: ${verdict.message}`, 1_400);
    return withoutWork(denied('config', message([cause, EFFECT, fix])));
  }
  const unchecked =
    verdict?.kind === 'unchecked' ? [`the configuration has not been checked yet: ${verdict.message}`] : [];
  return allowed('config', [...notes, ...(config.warnings ?? []), ...unchecked]);
}

function busy(cause: string, fix = 'retry'): ReviewResult {
  return withoutWork(unjudged('busy', unjudgedMessage(cause, fix)));
}

function annotation(object: unknown, name: string): unknown {
  return valueAt(object, ['metadata', 'annotations', name]);
}

function denyText(label: string, { diagnostics }: ConfigError): string {
  const count = diagnostics.length;
  return message([
    `${label} has ${count} mistake${count === 1 ? '' : 's'}`,
    ...objectMistakes(diagnostics),
    EFFECT,
    `fix:    correct ${count === 1 ? 'this field' : 'these fields'} and apply it again`,
  ]);
}

function nameOf({ name, object }: AdmissionRequest): string {
  return name || textOf(object?.['metadata'], 'generateName');
}
