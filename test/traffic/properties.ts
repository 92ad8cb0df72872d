import { isDeepStrictEqual } from 'node:util';
import type { Impact } from '../../src/render/protocol/traffic.js';
import type { ExplainedEntryPoint } from '../../src/tools/explain/request.js';
import { isProblem, TLS_FAILS } from '../../src/render/protocol/route-report.js';
import type { RouteRow } from '../../src/tools/routes/route-row.js';
import { hasValue } from '../controller/reference-matcher.js';
import { CERTIFICATES } from './objects.js';
import type { Observation } from './proxy.js';
import { entryPointsOf, ingressesAt, type TestRequest } from './requests.js';

/** One request in one state of the cluster. */
export interface Sample {
  readonly request: TestRequest;
  readonly observed: Observation;
  /** The answers to `companionsOf(request)`. */
  readonly companions: readonly Observation[];
  /** Undefined if `explain` does not know the entry point. */
  readonly explained: ExplainedEntryPoint | undefined;
  /** The rows of `routes` whose host, path and conditions include the request. */
  readonly listed: readonly RouteRow[];
}

/** What `explain` got wrong, if anything. */
export function misprediction({ request, observed, explained }: Sample): string | undefined {
  if (explained === undefined) {
    // Without Ingresses, nothing declares their entry point, but its port stays open.
    const answered = entryPointsOf(request).includes(ingressesAt(request)) ? observed.backend : observed.status;
    return answered === undefined ? undefined : 'entry point';
  }
  const { answer, outcomes, unevaluated, certificate } = explained;
  if (observed.status !== undefined && observed.certificate !== certificate) return 'certificate';
  // The client has no credentials, so it fails the first rule that needs some. A CORS filter answers before those.
  const isFiltered = outcomes.some(({ status, backend }) => status === 204 && backend === observed.backend);
  if (unevaluated[0] !== undefined && !isFiltered)
    return observed.status === unevaluated[0].status ? undefined : 'access rule';
  if (observed.target !== undefined && observed.target !== request.target && answer?.actions.length === 0)
    return 'rewrite';
  const isCanary = answer?.canary !== undefined && observed.service === answer.canary.service;
  const matches = outcomes.some(({ type, status, backend, service, endpoints = [], canaryEndpoints = [] }) => {
    if (backend !== undefined && ![backend, answer?.canary?.backend ?? backend].includes(observed.backend ?? ''))
      return false;
    if (isCanary && canaryEndpoints.includes(observed.endpoint ?? '')) return true;
    if (type !== 'forward') return status === observed.status;
    return service === observed.service && endpoints.includes(observed.endpoint ?? '');
  });
  return matches ? undefined : 'outcome';
}

/** What `routes` got wrong, if anything. */
export function mislisting(sample: Sample): string | undefined {
  const { observed, explained, listed } = sample;
  if (observed.backend === undefined || observed.status === 204 || isAdopted(sample)) return undefined;
  const { object, rule } = explained?.answer ?? {};
  const own = listed.filter((row) => row.object.name === object?.name && row.rule === rule && row.state !== 'shadowed');
  return own.length === 0 ? 'no row' : own.some((row) => agrees(row, observed)) ? undefined : 'row';
}

function agrees(row: RouteRow, { status, service, endpoint, certificate }: Observation): boolean {
  // The certificate of a wildcard depends on the request's host.
  if (certificate !== undefined && !row.match?.host.startsWith('*') && row.tls !== certificate) return false;
  if (service === undefined) return status === 500 || status === 503 ? isProblem(row) : isRestricted(row, status);
  if (row.actions.some((action) => action.startsWith(`canary ${service} `))) return true;
  const isReached = row.backends.some(
    (backend) => backend.service === service && backend.endpoints?.includes(endpoint),
  );
  const isPartial = row.state === 'no-endpoints' ? row.backends.length > 1 : row.cause?.includes('for some requests');
  // The client accepts any certificate.
  if (row.cause?.startsWith(TLS_FAILS)) return isReached && !isValidFor(certificate, row.match?.host ?? '');
  return isReached && (row.state === 'serving' || row.state === 'quarantined' || isPartial === true);
}

function isValidFor(secret: string | undefined, host: string): boolean {
  const [, names = []] = Object.entries(CERTIFICATES).find(([name]) => secret?.endsWith(`/${name}`)) ?? [];
  return !host.startsWith('*') && names.some((name) => name === host || name === host.replace(/^[^.]+/, '*'));
}

/** Whether the row shows why HAProxy itself may answer. A malformed request is refused on any route. */
function isRestricted(row: RouteRow, status: number | undefined): boolean {
  return status === 400 || row.access.length + row.actions.length > 0 || isProblem(row);
}

/** Whether the request is a preflight that got a rule only because of the method that it asks about. */
export function isAdopted({ observed, companions: [plain] }: Sample): boolean {
  return plain !== undefined && plain.backend === undefined && observed.backend !== undefined;
}

/** Judges such a preflight by HAProxy's answers alone. A browser sends it without credentials, so no login refuses it. */
export function preflightFault(sample: Sample): string | undefined {
  if (!isAdopted(sample)) return undefined;
  const { observed, companions } = sample;
  const [, asked] = companions;
  if (observed.service !== undefined) return 'it reached a Pod';
  if (asked?.backend === undefined) return 'no rule takes its request';
  const isExcluded = asked.status === 403 && !asked.reachedClosedLogin;
  return observed.status === (isExcluded ? 403 : 204) ? undefined : 'its access rules differ';
}

export function hasChanged(before: Sample, after: Sample): boolean {
  const isRandom = ({ explained }: Sample): boolean =>
    explained !== undefined && (explained.outcomes.length > 1 || explained.answer?.canary !== undefined);
  const view = isRandom(before) || isRandom(after) ? distributionOf : responseOf;
  return !isDeepStrictEqual(view(before), view(after));
}

/** Requests without a route are all alike, whether they get a 404 or no connection. */
function responseOf({ observed: { backend, status, location, certificate, service, target } }: Sample): unknown {
  return backend === undefined ? undefined : { status, location, certificate, service, target };
}

/** One response says little if HAProxy chooses at random. Then the prediction stands in, which `misprediction` checks. */
function distributionOf({ explained }: Sample): unknown {
  const shares = new Map<unknown, number>();
  for (const { status, service, share } of explained?.outcomes ?? [])
    shares.set(status ?? service, (shares.get(status ?? service) ?? 0) + share);
  const rounded = new Map([...shares].map(([key, share]) => [key, share.toFixed(6)]));
  return { rounded, canary: explained?.answer?.canary, certificate: explained?.certificate };
}

export function covers({ entryPoint, match }: Pick<Impact, 'entryPoint' | 'match'>, request: TestRequest): boolean {
  const { host, path, pathType, method = request.method, headers = [], query = [] } = match;
  const sent = Object.keys(request.headers).map((name) => name.toLowerCase());
  const isInPath = {
    exact: () => request.path === decodeURIComponent(path),
    prefix: () => path === '/' || `${request.path}/`.startsWith(`${decodeURIComponent(path)}/`),
    'string-prefix': () => request.path.startsWith(decodeURIComponent(path)),
    regex: () =>
      entryPoint !== ingressesAt(request)
        ? hasValue({ type: 'RegularExpression', value: path }, request.path)
        : new RegExp(`^(?:${path})`, 'i').test(request.path),
  }[pathType];
  return (
    entryPoint !== undefined &&
    entryPointsOf(request).includes(entryPoint) &&
    (host.startsWith('*') ? request.host.endsWith(host.slice(1)) : host === request.host) &&
    isInPath() &&
    method === request.method &&
    headers.every((name) => sent.includes(name.toLowerCase())) &&
    query.every((name) => request.query.includes(name))
  );
}
