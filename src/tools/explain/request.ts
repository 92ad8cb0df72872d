import { isDeepStrictEqual } from 'node:util';
import { refKey } from '../../render/protocol/keys.js';
import { type Diagnosis, OTHER_NAMESPACE, TLS_FAILS } from '../../render/protocol/route-report.js';
import { certificateFailure, type RequestTrace } from '../../render/protocol/traffic.js';
import { traceRequest } from '../../render/traffic/trace-request.js';
import { type EndpointLookup, listedEndpoints } from '../live/live-objects.js';
import type { View } from '../live/view.js';
import { backendsOf, type Comparison, stateOf } from '../routes/route-state.js';
import { type KnownEndpoints, predict, type Prediction } from './outcomes.js';
import type { ClientRequest } from './parse-request.js';
import { ViewTraffic } from './reported-traffic.js';
import { type UnservedObjects, unservedObjects } from './unserved-objects.js';

export interface ExplainedEntryPoint extends RequestTrace, Prediction, UnservedObjects {
  /** That of the rule's route, as `routes` shows it. */
  readonly route?: Diagnosis | undefined;
  /** The messages of the owner's Events, if its rule fails. */
  readonly warnings: readonly string[];
  /** The install has not published the newest revision of the rule's object. */
  readonly pending?: true;
}

/** What each entry point does with the request. Adds to the view's gaps. */
export async function explainRequest(
  view: View,
  { source, insecure = false, ...request }: ClientRequest,
  traffic = new ViewTraffic(view),
): Promise<ExplainedEntryPoint[]> {
  const kinds = new Map([...traffic.objects.values()].map(({ alias, kind }) => [alias, { alias, kind }]));
  const all = traceRequest({ watchedResources: [...kinds.values()] }, await traffic.indexFor(request), request);
  const traces = view.namespace === undefined ? all : visibleTraces(all, request.host, view, traffic);
  return Promise.all(
    traces.map(async (given) => {
      const trace = await withAccessValues(given, source !== undefined, traffic);
      const { answer } = trace;
      const comparison = answer && (await traffic.comparisonOf(answer.object));
      const lookUp = await endpointLookup(trace, view);
      const fault = insecure ? undefined : trace.certificateFault;
      const refusal = fault && certificateFailure(fault, request.host, trace.certificate);
      return {
        ...trace,
        ...predict(
          refusal ? { ...trace, answer: undefined, refusal: { ...refusal, cause: TLS_FAILS + refusal.cause } } : trace,
          endpointsOf(trace, lookUp, view, traffic),
          source,
        ),
        route: comparison && routeState(trace, comparison, lookUp, view, traffic),
        ...unservedObjects(trace, request.host, traffic),
        warnings: (answer?.failure && traffic.objects.get(refKey(answer.object))?.warnings) ?? [],
        ...(comparison?.difference && { pending: true }),
      };
    }),
  );
}

/** One namespace's rules decide a request only if no other namespace can have a better one. */
function visibleTraces(
  traces: readonly RequestTrace[],
  host: string,
  { namespace, gaps }: View,
  { sharedHosts }: ViewTraffic,
): readonly RequestTrace[] {
  const answered = traces.filter(({ answer }) => answer !== undefined);
  if (answered.length === 0)
    gaps.add(`no rule of the namespace ${namespace} takes the request, and one of another may`);
  else if (sharedHosts.has(host) || answered.some(({ answer }) => answer?.match.host.startsWith('*')))
    gaps.add(`only the namespace ${namespace} was read, and a more specific rule of another may take the request`);
  // Without a listener of its own, the namespace knows nothing of the host, not even its certificate.
  const isKnown = ({ answer, listener }: RequestTrace): boolean =>
    answer !== undefined ||
    (listener !== undefined && listener.object.name !== OTHER_NAMESPACE) ||
    sharedHosts.has(host);
  return traces.filter(isKnown);
}

async function withAccessValues(trace: RequestTrace, hasSource: boolean, traffic: ViewTraffic): Promise<RequestTrace> {
  const { answer } = trace;
  if (answer === undefined) return trace;
  const rules = answer.access.map((rule) => traffic.withValues(rule, hasSource && rule.sources !== undefined));
  return { ...trace, answer: { ...answer, access: await Promise.all(rules) } };
}

async function endpointLookup({ answer }: RequestTrace, { live }: View): Promise<EndpointLookup> {
  const services = [...(answer?.backends ?? []), answer?.canary].flatMap((one) => one?.service ?? []);
  return (await live?.endpoints(services, false)) ?? listedEndpoints;
}

/** An alias has a row of its own, but the same state unless its certificate differs. */
function routeState(
  { entryPoint, answer }: RequestTrace,
  comparison: Comparison,
  lookUp: EndpointLookup,
  view: View,
  { objects }: ViewTraffic,
): Diagnosis | undefined {
  const routes = (answer && objects.get(refKey(answer.object))?.routes) ?? [];
  const own = routes.filter(
    (one) => one.entryPoint === entryPoint && one.rule === answer?.rule && isDeepStrictEqual(one.match, answer?.match),
  );
  const route = own.find(({ state }) => state !== 'shadowed') ?? own[0];
  return route && stateOf(route, backendsOf(route, lookUp, view), comparison, view);
}

function endpointsOf(
  { answer }: RequestTrace,
  lookUp: EndpointLookup,
  { lacksEndpoints }: View,
  { servers }: ViewTraffic,
): ReadonlyMap<string, KnownEndpoints> {
  const { backends = [], canary } = answer ?? {};
  return new Map(
    backends.map(({ name, service }) => {
      const own = servers.get(name);
      const main = lacksEndpoints === 'forbidden' ? undefined : lookUp(service, own?.main);
      const ofCanary = canary?.backend === undefined ? own?.canary : servers.get(canary.backend)?.main;
      return [name, { main, canary: lookUp(canary?.service, ofCanary) }];
    }),
  );
}
