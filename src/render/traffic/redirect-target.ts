// Whether a redirect sends its requests back to the rule that has it.
import type { Action, Failure, Scheme } from '../protocol/traffic.js';
import { sharingOf } from './handoffs.js';
import { normalPath } from './path-readings.js';
import { type Requests, type Resolution, type Router, samplePath } from './router.js';

const DEFAULT_PORTS: Readonly<Record<Scheme, number>> = { http: 80, https: 443 };
const LOOP = {
  cause: 'the redirect leads back to the same rule, so requests loop',
  fix: 'use another host or path; to redirect to HTTPS, use ssl-redirect, or attach the route only to the HTTP listener',
};

export function isLoop(failure: Failure | undefined): boolean {
  return failure?.cause === LOOP.cause;
}

/** @param actions Those of the route, in their order. */
export function loopOf(
  router: Router,
  requests: Requests,
  own: Resolution,
  actions: readonly Action[],
): Failure | undefined {
  // A redirect to HTTPS changes nothing about a loop. Any other action that comes first may answer the target.
  const first = actions.find(({ status, scheme }) => status !== undefined && scheme === undefined);
  if (first?.location === undefined || first.path !== undefined || own.route === undefined) return undefined;
  const target = targetOf(router, requests, own, first.location);
  const route = target && router.resolve(target).route;
  const isSame =
    route?.owner === own.route.owner && route.record.backends[0]?.name === own.route.record.backends[0]?.name;
  return isSame ? { status: first.status, ...LOOP } : undefined;
}

/** Undefined if the target may be anywhere else. Only DNS knows where another host leads, even if a wildcard has it. */
function targetOf(
  router: Router,
  requests: Requests,
  { listener }: Resolution,
  location: string,
): Requests | undefined {
  const sharing = sharingOf(router.index, requests.entryPoint)?.record;
  const { scheme: ownScheme, port: ownPort } = listener?.record ?? {};
  const host = requests.host.replace('*', 'any');
  const values: Readonly<Record<string, string>> = {
    scheme: ownScheme ?? (requests.entryPoint === sharing?.to.http ? 'http' : 'https'),
    host,
    server_port: String(ownPort ?? ''),
    request_uri: samplePath(requests),
    uri: samplePath(requests),
    is_args: '',
    args: '',
  };
  const text = location.replace(
    /\$(scheme|host|server_port|request_uri|uri|is_args|args)/g,
    (_, name: string) => values[name] ?? '',
  );
  const url = /%\[|\$/.test(text) ? null : URL.parse(text);
  if (url?.hostname !== host) return undefined;

  const scheme = url.protocol === 'http:' ? 'http' : 'https';
  const port = Number(url.port || DEFAULT_PORTS[scheme]);
  const isHere =
    sharing !== undefined || ownScheme === undefined
      ? port === DEFAULT_PORTS[scheme]
      : scheme === ownScheme && port === ownPort;
  if (!isHere) return undefined;
  return {
    entryPoint: sharing?.to[scheme] ?? requests.entryPoint,
    host: requests.host,
    path: normalPath(url.pathname),
    pathType: 'exact',
    method: 'GET',
    headers: [{ name: 'x-forwarded-proto', value: scheme }],
    query: [...url.searchParams].map(([name, value]) => ({ name, value })),
  };
}
