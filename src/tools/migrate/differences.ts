// Whether the difference that the annotation table records for an annotation shows with the values of one Ingress.
// It does not count if a request fails either way, with another status, or if the value is denied instead.
import type { RenderConfig } from '../../config/render-config.js';
import { valuesAt } from '../../store/json-path.js';
import type { Controller } from './controller.js';
import { booleanOf, type IngressFields, listAt } from './ingress.js';

export interface Subject {
  readonly ingress: IngressFields;
  /** The settings with which the Ingress is tried. */
  readonly extraContext: RenderConfig['extraContext'];
  /** Undefined if the settings of ingress-nginx were not read. */
  readonly controller: Controller | undefined;
  /** The hosts for which some Ingress of the class has an Exact path. */
  readonly exactHosts: ReadonlySet<unknown>;
}

export type Predicate = (value: string, subject: Subject) => boolean;

export const always: Predicate = () => true;
export const never: Predicate = () => false;

const DEFAULT_TIMEOUT_SECONDS = 60;
const SOURCE_RANGES = ['allowlist-source-range', 'whitelist-source-range', 'denylist-source-range'];

const hasAccessRule: Predicate = (_, { ingress }) => ingress.has(...SOURCE_RANGES, 'auth-secret', 'auth-url');
const limitsSeveralBackends: Predicate = (value, { ingress }) => Number(value) > 0 && ingress.backendCount > 1;
const lacksUpstreamSecret: Predicate = (_, { ingress }) => !ingress.has('proxy-ssl-secret');

const waitsLongerForResponse: Predicate = (_, subject) => timeout(subject, 'send') > timeout(subject, 'read');

/** By the name of the annotation in ingress-nginx. */
export const IS_NOTICEABLE: Readonly<Record<string, Predicate>> = {
  affinity: always,
  'affinity-mode': (value) => value === 'balanced',
  'app-root': hasAccessRule,
  'auth-secret': (_, { ingress }) => !ingress.has('auth-type'),
  'auth-tls-error-page': (_, { extraContext }) => extraContext['deferClientCertificateErrors'] !== true,
  'auth-tls-secret': never,
  'auth-tls-verify-client': never,
  'auth-tls-verify-depth': always,
  canary: (_, { ingress }) => ingress.has('affinity', 'load-balance', 'upstream-hash-by'),
  'canary-by-header-pattern': never,
  // The Event ErrorPagesLimited names the codes that differ.
  'custom-http-errors': never,
  'enable-cors': (value, { ingress }) => booleanOf(value) === true && ingress.has(...SOURCE_RANGES),
  'force-ssl-redirect': (value, subject) => booleanOf(value) === true && mayRedirectForever(subject),
  'limit-connections': limitsSeveralBackends,
  'limit-rpm': limitsSeveralBackends,
  'limit-rps': limitsSeveralBackends,
  'load-balance': never,
  'permanent-redirect': hasAccessRule,
  'permanent-redirect-code': never,
  'proxy-body-size': never,
  'proxy-connect-timeout': never,
  'proxy-read-timeout': (value, subject) => waitsLongerForResponse(value, subject) || endsIdleStreams(subject),
  'proxy-send-timeout': waitsLongerForResponse,
  'proxy-ssl-name': lacksUpstreamSecret,
  'proxy-ssl-secret': never,
  'proxy-ssl-server-name': (value, subject) => value === 'on' && lacksUpstreamSecret(value, subject),
  'proxy-ssl-verify': never,
  'rewrite-target': (value, subject) => /\$\{?(request_uri|args)\b/.test(value) || doublesSlash(value, subject),
  'server-alias': (value) => value.includes('*'),
  'session-cookie-change-on-failure': never,
  'ssl-passthrough': (value, subject) =>
    booleanOf(value) === true && (subject.ingress.has(...SOURCE_RANGES) || ignoresPassthrough(subject)),
  'ssl-redirect': never,
  'temporal-redirect': hasAccessRule,
  'temporal-redirect-code': never,
  'upstream-hash-by': (value, { ingress }) => /\$\{?uri\b/.test(value) && ingress.has('rewrite-target'),
  'use-regex': (value, { ingress, exactHosts }) =>
    booleanOf(value) === true && ingress.rules.some(({ host }) => exactHosts.has(host)),
  'x-forwarded-prefix': (_, { ingress }) => !ingress.has('rewrite-target'),
};

/** Whether ingress-nginx sends a path that starts with two slashes, as for /$1 and /api(/.*). */
function doublesSlash(target: string, { ingress }: Subject): boolean {
  const number = Number(/^\/\$(\d)/.exec(target)?.[1]);
  const paths = ingress.rules.flatMap(({ paths }) => paths.flatMap((one) => valuesAt(one, ['path'])));
  return paths.some(
    (path) =>
      String(path)
        .split(/(?<!\\)\((?!\?)/)
        [number]?.startsWith('/') === true,
  );
}

function ignoresPassthrough({ controller }: Subject): boolean {
  return controller?.flags !== undefined && booleanOf(controller.flags.get('enable-ssl-passthrough')) !== true;
}

function timeout({ ingress }: Subject, direction: 'read' | 'send'): number {
  return parseInt(ingress.get(`proxy-${direction}-timeout`) ?? '') || DEFAULT_TIMEOUT_SECONDS;
}

function endsIdleStreams(subject: Subject): boolean {
  if (!/^grpc/i.test(subject.ingress.get('backend-protocol') ?? '')) return false;
  const [setting] = valuesAt(subject.extraContext, ['defaults', 'timeout client']);
  const [, number, unit] = /^(\d+)([smh])$/.exec(String(setting)) ?? [];
  const seconds = Number(number) * 60 ** 'smh'.indexOf(unit ?? 's') || DEFAULT_TIMEOUT_SECONDS;
  return timeout(subject, 'read') > seconds;
}

/** Without spec.tls, TLS probably ends at a load balancer, and no setting is known that would say so. */
function mayRedirectForever({ ingress, extraContext, controller }: Subject): boolean {
  const seesScheme =
    listAt(extraContext, 'trustedProxies').length > 0 ||
    listAt(extraContext, 'bind', 'options').includes('accept-proxy');
  return !ingress.hasTls && controller === undefined && !seesScheme;
}
