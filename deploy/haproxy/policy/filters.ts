// Validates the filters and timeouts of an HTTPRoute rule. routes/backends.ts translates the result.
import { isMapping, listOf, parseList, quote } from '../common/fields.js';
import type { Instance } from '../common/instance.js';
import type {
  AuthFilterSettings,
  CorsSettings,
  HeaderModifier,
  HttpBackendRef,
  HttpFilter,
  HttpRule,
  MirrorSettings,
  UrlModifier,
} from '../common/gateway-api.js';
import { filterSpace } from '../common/buffers.js';
import { corsBytes, readCors } from '../features/cors/filter.js';
import { readAuthFilter } from '../features/external-auth/filter.js';
import { headerBytes, readHeaderChanges } from '../features/headers/filter.js';
import { readMirror } from '../features/mirror/filter.js';
import { readRetry } from '../features/timeouts/retry.js';
import { readSession, SESSION_BYTES } from '../features/affinity/filter.js';
import { attemptTimeout, readTimeouts } from '../features/timeouts/filter.js';
import { type Filters, IGNORED, type Report, type Unsupported } from '../features/filter.js';
import { checkPrefixMatches, readHostname, readPathChange, readRedirect } from '../features/rewrites/filter.js';

interface GivenFilter {
  type: string;
  /** Only the fields of this type are read. */
  settings: HeaderModifier & UrlModifier & CorsSettings & MirrorSettings & AuthFilterSettings;
  field: string;
}

/** The supported filters, each with the field that has its settings. */
export const FILTERS: Record<string, Exclude<keyof HttpFilter, 'type'>> = {
  CORS: 'cors',
  ExternalAuth: 'externalAuth',
  RequestHeaderModifier: 'requestHeaderModifier',
  RequestMirror: 'requestMirror',
  RequestRedirect: 'requestRedirect',
  ResponseHeaderModifier: 'responseHeaderModifier',
  URLRewrite: 'urlRewrite',
};
const REPEATABLE = ['ExternalAuth', 'RequestMirror'];
const MAX_FILTERS = 16;

/** Fails for a value that cannot be written to the configuration. Returns neither field if there is nothing to apply. */
export function readFilters(
  instance: Instance,
  rule: HttpRule | undefined,
  ruleField: string,
  backendRef?: HttpBackendRef,
  refField?: string,
): { filters?: Filters; unsupported?: Unsupported; ignored?: Unsupported[] } {
  const problems: Unsupported[] = [];
  const report: Report = (field, message, reason = 'UnsupportedValue') =>
    void problems.push({ field, reason, message });
  const given = [...filtersOf(rule, ruleField, report), ...filtersOf(backendRef, refField ?? ruleField, report)];

  const filters: Filters = {};
  for (const filter of given) {
    const { type, field } = filter;
    addFilter(instance, filters, filter, report);
    if (type === 'URLRewrite' && given.some((other) => other.type === 'RequestRedirect')) {
      report(field, 'cannot be combined with a RequestRedirect', 'IncompatibleFilters');
    }
    if (filters.path?.isPrefix) checkPrefixMatches(listOf(rule?.matches), `${field}.path`, report);
    const [bytes, limit] = [
      addedBytes(filters),
      filterSpace(instance.extraContext) - (rule?.sessionPersistence ? SESSION_BYTES : 0),
    ];
    if (bytes > limit) report(field, `adds ${bytes} bytes to a message, the limit is ${limit}`);
  }
  const timeouts = readTimeouts(rule?.timeouts, `${ruleField}.timeouts`);
  const timeout = attemptTimeout(timeouts);
  if (timeout !== undefined) filters.timeout = timeout;
  if (rule?.retry) filters.retry = readRetry(instance.extraContext, rule, timeouts, ruleField, report);
  const session = rule?.sessionPersistence && readSession(rule, ruleField, backendRef, filters, report);
  if (session) filters.session = session;

  const unsupported = problems.find(({ reason }) => reason !== IGNORED);
  if (unsupported) return { unsupported };
  return { ...(Object.keys(filters).length > 0 && { filters }), ...(problems.length > 0 && { ignored: problems }) };
}

/** @param owner A rule or a backendRef. */
function filtersOf(owner: HttpRule | HttpBackendRef | undefined, ownerField: string, report: Report): GivenFilter[] {
  const filters: GivenFilter[] = [];
  parseList(owner?.filters, `${ownerField}.filters`, MAX_FILTERS, (filter, field) => {
    const type = filter?.type ?? '';
    const key = typeof type === 'string' && Object.hasOwn(FILTERS, type) ? FILTERS[type] : undefined;
    const settings = key && filter?.[key];
    if (!key) report(field, `has the unsupported type ${quote(type)}`);
    else if (!isMapping(settings)) report(field, `has no ${key}`);
    else if (!REPEATABLE.includes(type) && filters.some((other) => other.type === type))
      report(field, `repeats ${type}`, 'IncompatibleFilters');
    else filters.push({ type, settings, field: `${field}.${key}` });
  });
  return filters;
}

function addFilter(instance: Instance, filters: Filters, { type, settings, field }: GivenFilter, report: Report): void {
  if (type === 'RequestHeaderModifier') {
    (filters.requestHeaders ??= []).push(...readHeaderChanges(settings, field, report));
  } else if (type === 'ResponseHeaderModifier') {
    (filters.responseHeaders ??= []).push(...readHeaderChanges(settings, field, report));
  } else if (type === 'RequestMirror') {
    (filters.mirrors ??= []).push(...readMirror(instance.renderSubject, settings, field));
  } else if (type === 'ExternalAuth') {
    (filters.auth ??= []).push(readAuthFilter(instance, settings, field, filters, report));
  } else if (type === 'CORS') {
    filters.cors = readCors(settings, field);
  } else {
    if (settings.path) filters.path = readPathChange(settings.path, `${field}.path`, report);
    if (type === 'RequestRedirect') {
      filters.redirect = readRedirect(settings, field, report);
    } else if (settings.hostname) {
      const value = readHostname(settings.hostname, `${field}.hostname`);
      (filters.requestHeaders ??= []).push({ action: 'set', name: 'Host', value });
    }
  }
}

/** How much the request or the response can grow, whichever is more. */
function addedBytes({ cors, path, requestHeaders = [], responseHeaders = [] }: Filters): number {
  return Math.max(
    headerBytes(requestHeaders) + (path?.value.length ?? 0),
    headerBytes(responseHeaders) + (cors ? corsBytes(cors) : 0),
  );
}
