// What it means that rendergate ignores an annotation with the prefix of ingress-nginx.
import { booleanOf } from './ingress.js';

type Predicate = (value: string) => boolean;

export interface Ignored {
  readonly isNoticeable: Predicate;
  /** Completes "is ignored". */
  readonly effect?: string;
}

export const NOT_BUFFERED = 'request bodies are not buffered, so a chunked upload reaches the application chunked';

const always: Predicate = () => true;
const never: Predicate = () => false;
const isTrue: Predicate = (value) => booleanOf(value) === true;
const TUNING: Ignored = { isNoticeable: never, effect: 'it only tunes NGINX' };
const LOGGING: Ignored = { isNoticeable: never, effect: 'it only affects logs or traces' };
const UNKNOWN: Ignored = { isNoticeable: never, effect: 'ingress-nginx has no such annotation and ignores it too' };

/** The first match applies. A name that ingress-nginx reads must match one of them, or have a row in the annotation table. */
const IGNORED: readonly (readonly [RegExp, Ignored])[] = [
  [/^proxy-(buffering|buffers-number|busy-buffers-size|max-temp-file-size)$|^client-body-buffer-size$/, TUNING],
  [/^(auth-(cache|keepalive).*|http2-push-preload|ssl-prefer-server-ciphers)$/, TUNING],
  [/^(enable-rewrite-log|open(tracing|telemetry)-.*|modsecurity-transaction-id)$/, LOGGING],
  [/^enable-open(tracing|telemetry)$/, { isNoticeable: isTrue, effect: 'the proxy starts no traces' }],
  [/^proxy-request-buffering$/, { isNoticeable: never, effect: NOT_BUFFERED }],
  [/^proxy-http-version$/, { isNoticeable: (value) => value === '1.0', effect: 'requests are sent with HTTP/1.1' }],
  [
    /^connection-proxy-header$/,
    {
      isNoticeable: (value) => !/^(keep-alive|upgrade)$/i.test(value),
      effect: 'connections are kept alive, and WebSockets need no setting',
    },
  ],
  [/^preserve-trailing-slash$/, { isNoticeable: never, effect: 'a redirect to HTTPS always keeps the path' }],
  [/^limit-rate(-after)?$/, { isNoticeable: (value) => Number(value) !== 0, effect: 'bandwidth is not limited' }],
  [/^(use-port-in-redirects|relative-redirects|upstream-hash-by-subset)$/, { isNoticeable: isTrue }],
  [/^(auth|mirror|fastcgi|global-rate-limit|proxy-ssl)(-|$)/, { isNoticeable: always }],
  [
    /^(affinity-canary-behavior|custom-headers|disable-proxy-intercept-errors|ssl-ciphers|upstream-hash-by-subset-size)$/,
    { isNoticeable: always },
  ],
];

/** @param name Without the prefix. */
export function ignoredAnnotation(name: string): Ignored {
  return IGNORED.find(([pattern]) => pattern.test(name))?.[1] ?? UNKNOWN;
}
