// The request headers that ingress-nginx sets, and the names of clients' headers that it drops.
import type { Annotation, SettingsOf } from '../../values/annotation.js';
import { BOOLEAN, parseBoolean, parseChoice } from '../../values/basic.js';
import type { Feature } from '../feature.js';

const ANNOTATIONS = {
  proxyHeaders: {
    name: 'proxy-headers',
    parse: parseBoolean,
    expected: BOOLEAN,
    description:
      'Sets the request headers `X-Scheme` and `X-Forwarded-Scheme` to `http` or `https`, adds a random `X-Request-ID` ' +
      'if there is none, and removes `Proxy`. `X-Original-Forwarded-For` and `X-Original-Forwarded-Host` get the ' +
      'unverified `X-Forwarded-For` and `X-Forwarded-Host` that arrived. The default is `true` in a class with ' +
      'ingress-nginx compatibility.',
    example: 'true',
  },
  headerNames: {
    name: 'header-names',
    parse: (value, context) => parseChoice(value, context, ['hyphens', 'underscores', 'any']),
    expected: 'hyphens, underscores or any',
    description:
      "Drops a client's header unless its name has only letters, digits and `hyphens`, or also `underscores`. The " +
      'default is `hyphens` in a class with ingress-nginx compatibility, and `any` in others.',
    example: 'underscores',
  },
} satisfies Record<string, Annotation>;

type Settings = SettingsOf<typeof ANNOTATIONS>;

declare module '../../backend/model.js' {
  interface Policy {
    /** Drops a client's header if its name has other separators than hyphens, or than hyphens and underscores. */
    headerNames?: 'hyphens' | 'underscores' | undefined;
    /** Sets X-Scheme, X-Forwarded-Scheme, X-Request-ID and X-Original-Forwarded-*, and removes Proxy. */
    proxyHeaders?: true | undefined;
  }
  interface FeatureSnippets {
    'backend-proxy-headers': undefined;
  }
}

export const PROXY_HEADERS = {
  annotations: ANNOTATIONS,
  backendPolicy: ({ nginx, headerNames = nginx ? 'hyphens' : 'any', proxyHeaders = nginx }: Settings) => ({
    headerNames: headerNames === 'any' ? undefined : headerNames,
    proxyHeaders: proxyHeaders || undefined,
  }),
  origin: 'proxy-headers',
  rules: ({ proxyHeaders }) => proxyHeaders && [{ snippet: 'backend-proxy-headers', args: undefined }],
} satisfies Feature;
