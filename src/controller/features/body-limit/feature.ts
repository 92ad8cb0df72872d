// The limit on the size of a request body.
import type { SafeText } from 'rendergate';
import type { Instance } from '../../common/instance.js';
import { requireScript } from '../../common/lua.js';
import { type NewDefault, reportNewDefault } from '../../common/new-defaults.js';
import type { ExtraContext } from '../../common/settings.js';
import type { Annotation, SettingsOf } from '../../values/annotation.js';
import { BOOLEAN, parseBoolean, SIZE } from '../../values/basic.js';
import { parseNginxSize, parseSizeLimit } from '../../values/limits.js';
import { NGINX_PREFIX, PREFIX } from '../../values/prefixes.js';
import type { Feature } from '../feature.js';

const ANNOTATIONS = {
  bodySizeMax: {
    name: 'body-size-max',
    appliesToRoutes: true,
    parse: parseSizeLimit,
    expected: SIZE,
    description:
      '[Limits the request body](backends.md#request-bodies). A larger body gets a 413, with or without a `Content-Length`.',
    example: '10m',
    nginx: {
      names: ['proxy-body-size'],
      parse: parseNginxSize,
      difference:
        'There is no default limit. A body without a `Content-Length` is not buffered, so the application can get its start before the 413.',
      isNoticeable: false,
    },
  },
  bodyLengthRequired: {
    name: 'body-length-required',
    appliesToRoutes: true,
    requires: ['body-size-max'],
    parse: parseBoolean,
    expected: BOOLEAN,
    description:
      'Answers a body without a `Content-Length` with a 411, for an application that needs the length. ' +
      'This refuses gRPC calls, and a `git push` of more than 1 MB.',
    example: 'true',
  },
} satisfies Record<string, Annotation>;

type Settings = SettingsOf<typeof ANNOTATIONS>;

export const BODY_LIMIT_SCRIPT = 'body-limit.lua';

export interface BodyLimit {
  /** In bytes. */
  max: number;
  /** The section whose filter counts a body without a length. Without one, such a body is refused. */
  counter: 'frontend' | 'backend' | undefined;
}

declare module '../../backend/model.js' {
  interface Policy {
    bodyLimit?: BodyLimit | undefined;
  }
  interface FeatureSnippets {
    /** `otherLines` are the operator's and the tenant's, unless another feature declares the filters that they need. */
    'backend-body-limit': BodyLimit & { otherLines: string | undefined };
    'frontend-body-limit': { context: ExtraContext; filters: SafeText };
  }
}

export const BODY_LIMIT = {
  annotations: ANNOTATIONS,
  publish(settings: Settings, instance) {
    const { bodySizeMax, bodyLengthRequired, blocked } = settings;
    if (!bodySizeMax || blocked) return undefined;
    const isCounted = counterOf(settings, instance) !== undefined;
    if (isCounted) requireScript(instance.shared, BODY_LIMIT_SCRIPT);
    const refusal = bodyLengthRequired ? OTHER_METHODS : REFUSED_BODIES;
    reportNewDefault(instance, isCounted ? countedBodies(bodySizeMax.max) : refusal);
    return undefined;
  },
  objectPolicy: (settings: Settings, instance) =>
    settings.bodySizeMax && { bodyLimit: { max: settings.bodySizeMax.max, counter: counterOf(settings, instance) } },
  origin: 'body-size-max',
  reason: 'body-limit',
  rules({ bodyLimit, mirroring, rawLines }, { extra }) {
    if (!bodyLimit) return undefined;
    const otherLines = mirroring ? undefined : `${String(rawLines ?? '')}\n${String(extra)}`;
    return [{ snippet: 'backend-body-limit', args: { ...bodyLimit, otherLines } }];
  },
  // HAProxy allows no `filter` in `defaults`.
  needsOwnSection: ({ bodyLimit }) => bodyLimit?.counter === 'backend',
  isAccessNeutral: true,
} satisfies Feature;

/**
 * A filter costs every request of its section, so it belongs in the backend. But if every Ingress has a limit by default,
 * that would spare few requests, and make each new Ingress reload HAProxy.
 */
function counterOf({ bodyLengthRequired }: Settings, { extraContext, renderSubject }: Instance): BodyLimit['counter'] {
  if (bodyLengthRequired || !extraContext.lua) return undefined;
  return renderSubject.alias === 'ingresses' && hasDefaultLimit(extraContext) ? 'frontend' : 'backend';
}

export function hasDefaultLimit({ defaultAnnotations: defaults }: ExtraContext): boolean {
  // For ingress-nginx, 0 is no limit.
  return (
    defaults?.[`${PREFIX}body-size-max`] !== undefined ||
    /[1-9]/.test(defaults?.[`${NGINX_PREFIX}proxy-body-size`] ?? '')
  );
}

function countedBodies(max: number): NewDefault {
  return {
    effect: `a body without a Content-Length, such as a git push or a gRPC stream, now gets a 413 above ${max} bytes`,
    step: 'raise the limit if clients send more',
    closes: false,
  };
}

const REFUSED_BODIES: NewDefault = {
  effect: 'a body without a Content-Length now gets a 411, because its bytes cannot be counted without Lua',
  step: 'remove the limit, or ask the operator to set extraContext.lua to true',
  closes: true,
};

const OTHER_METHODS: NewDefault = {
  effect: 'an HTTP/2 body without a Content-Length now gets a 411 with every method, not only POST, PUT and PATCH',
  step: 'remove body-length-required if clients send those',
  closes: true,
};
