import { objectMistakes } from '../config/object-mistakes.js';
import { ConfigError, type RenderConfig } from '../config/render-config.js';
import { API_VERSION, KIND } from '../config/schema.js';
import type { AdmissionRequest } from './decode-review.js';
import { denied, type Judgement, withoutWork } from './decision.js';
import { message, warningLine } from './messages.js';
import { namespaceOf, printable } from './reviewed-change.js';

export interface ConfigReviewOptions {
  /** Parses and compiles an object; throws ConfigError with every mistake. */
  readonly parse: (object: Readonly<Record<string, unknown>>) => RenderConfig;
  /** The RenderConfig that this server follows; undefined: it reads a file. */
  readonly followed: { readonly namespace: string; readonly name: string } | undefined;
}

/** Other reviews wait while a configuration is compiled. A full copy of the shipped one has to fit. */
const MAX_CHARACTERS = 512 * 1024;
const TOO_LARGE = 'too large to compile during admission: check its status for errors';

const [GROUP] = API_VERSION.split('/');

export function isConfigReview({ group, kind, subResource, operation }: AdmissionRequest): boolean {
  return group === GROUP && kind === KIND && subResource === '' && operation !== 'CONNECT';
}

export function configLabel(request: AdmissionRequest): string {
  return `renderconfigs ${printable(namespaceOf(request))}/${printable(nameOf(request))}`;
}

/**
 * The verdict on a RenderConfig itself: what can be told without a render (decision 0029: no cold render in a review). Whether
 * it renders and passes its check is told in its status.
 */
export function reviewConfig(request: AdmissionRequest, { parse, followed }: ConfigReviewOptions): Judgement {
  const isFollowed = followed?.namespace === namespaceOf(request) && followed.name === nameOf(request);
  const warn = (...texts: string[]): readonly string[] => texts.map(warningLine);
  if (request.operation === 'DELETE') {
    const warnings = isFollowed
      ? warn(
          'rendergate uses this RenderConfig: running replicas keep the last version, but new ones cannot start without it',
        )
      : [];
    return { ...withoutWork({ kind: 'allowed', reason: 'deletion' }), warnings };
  }
  // Only its finalizers are left to be removed, and nobody uses it any more.
  if (isDying(request)) return withoutWork({ kind: 'allowed', reason: 'dying' });
  if (JSON.stringify(request.object ?? {}).length > MAX_CHARACTERS)
    return { ...withoutWork({ kind: 'allowed', reason: 'large' }), warnings: warn(TOO_LARGE) };
  try {
    parse(request.object ?? {});
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    return withoutWork(denied('config', denyText(configLabel(request), error)));
  }
  const target = followed === undefined ? 'a file' : `${followed.namespace}/${followed.name}`;
  const warnings = isFollowed ? [] : warn(`this RenderConfig is not used: rendergate watches ${target}`);
  return { ...withoutWork({ kind: 'allowed', reason: 'config' }), warnings };
}

function denyText(label: string, { diagnostics }: ConfigError): string {
  const count = diagnostics.length;
  return message([
    `${label} has ${count} mistake${count === 1 ? '' : 's'}`,
    ...objectMistakes(diagnostics),
    'effect: the change was not admitted; the running configuration is unchanged',
    `fix:    correct ${count === 1 ? 'this field' : 'these fields'} and apply it again`,
  ]);
}

function nameOf({ name, object }: AdmissionRequest): string {
  const { generateName } = (object?.['metadata'] ?? {}) as { readonly generateName?: unknown };
  return name !== '' || typeof generateName !== 'string' ? name : generateName;
}

function isDying({ object }: AdmissionRequest): boolean {
  const { deletionTimestamp } = (object?.['metadata'] ?? {}) as { readonly deletionTimestamp?: unknown };
  return typeof deletionTimestamp === 'string';
}
