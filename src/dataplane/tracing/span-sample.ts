import {
  endpointOfServer,
  namespaceOfBackend,
  routeParts,
  SPAN_FIELDS,
  SPAN_SAMPLE,
} from '../../config/shipped-contract.js';
import type { BackendNames } from '../route-metrics/backend-names.js';
import { matchedPath } from './http-route.js';
import { errorTypeOf } from './span-error.js';

/** What HAProxy logs about a sampled request. A missing value is empty. */
export type SpanSample = Readonly<Record<(typeof SPAN_FIELDS)[number], string>>;

export interface SpanDescription {
  readonly name: string;
  /** In milliseconds since the epoch. */
  readonly start: number;
  readonly end: number;
  readonly isError: boolean;
  readonly attributes: Readonly<Record<string, string | number | undefined>>;
}

const METHODS = new Set(['CONNECT', 'DELETE', 'GET', 'HEAD', 'OPTIONS', 'PATCH', 'POST', 'PUT', 'QUERY', 'TRACE']);

/** Undefined for any other message, such as a notice of HAProxy. */
export function parseSpanSample(message: string): SpanSample | undefined {
  const values = SPAN_SAMPLE.exec(message)?.[1]?.split(',');
  if (values?.length !== SPAN_FIELDS.length) return undefined;
  return Object.fromEntries(SPAN_FIELDS.map((name, at) => [name, values[at] === '-' ? '' : values[at]])) as SpanSample;
}

export function namespaceOf({ backend }: SpanSample): string {
  return namespaceOfBackend(backend);
}

/** Follows OpenTelemetry's conventions for HTTP server spans. */
export function describeSpan(sample: SpanSample, names: BackendNames): SpanDescription {
  const route = names.destinationOf(sample.backend, sample.server)?.route;
  const [namespace, kind, name, serviceNamespace, service] = route === undefined ? [] : routeParts(route);
  const method = fromHex(sample.method) ?? '';
  const status = Number(sample.status) > 0 ? Number(sample.status) : undefined;
  const errorType = errorTypeOf(sample);
  // HAProxy notes the time when it has the headers.
  const start = Number(sample.start) / 1000 - (duration(sample.requestMs) ?? 0);
  const title = METHODS.has(method) ? method : 'HTTP';
  return {
    name: name === undefined ? title : `${title} ${namespace}/${name}`,
    start,
    end: start + (duration(sample.totalMs) ?? 0),
    isError: errorType !== undefined,
    attributes: {
      'http.request.method': METHODS.has(method) ? method : '_OTHER',
      'http.response.status_code': status,
      'http.route': httpRouteOf(sample, kind, names),
      'error.type': errorType,
      'network.protocol.version': sample.version.replace(/^([23])\.0$/, '$1') || undefined,
      'server.address': fromHex(sample.host),
      'server.port': portOf(sample),
      'url.scheme': sample.scheme,
      'url.path': fromHex(sample.path),
      'rendergate.route.namespace': namespace,
      'rendergate.route.kind': kind,
      'rendergate.route.name': name,
      'rendergate.service': service && `${serviceNamespace}/${service}`,
      'rendergate.endpoint': sample.server.startsWith('<') ? undefined : endpointOfServer(sample.server),
      'rendergate.request_ms': duration(sample.requestMs),
      'rendergate.queue_ms': duration(sample.queueMs),
      'rendergate.connect_ms': duration(sample.connectMs),
      'rendergate.response_ms': duration(sample.responseMs),
      'rendergate.grpc_status': sample.grpcStatus === '' ? undefined : Number(sample.grpcStatus),
      'rendergate.termination_state': sample.termination,
    },
  };
}

function httpRouteOf(sample: SpanSample, kind: string | undefined, names: BackendNames): string | undefined {
  if (kind === undefined) return undefined;
  if (kind !== 'Ingress') return sample.routePrefix || '/';
  return matchedPath(names.pathsOf(sample.backend, sample.site), fromHex(sample.path) ?? '');
}

/** The port that the client used. That of the socket is hidden behind a Service. */
function portOf({ port, scheme }: SpanSample): number {
  const named = Number(port);
  if (named > 0 && named <= 65_535) return named;
  return scheme === 'https' ? 443 : 80;
}

function fromHex(text: string): string | undefined {
  return Buffer.from(text, 'hex').toString() || undefined;
}

/** HAProxy logs -1 for a step that did not complete. */
function duration(text: string): number | undefined {
  return Number(text) >= 0 ? Number(text) : undefined;
}
