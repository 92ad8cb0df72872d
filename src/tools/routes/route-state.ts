// The one state of a route that routes, status, explain and the playground show (docs/guides/routes.md#states).
import * as report from '../../render/protocol/route-report.js';
import type { EndpointLookup, LiveObject } from '../live/live-objects.js';
import { PENDING, type View } from '../live/view.js';
import { currentFindings } from './current-findings.js';
import type { RouteBackend, RouteRow } from './route-row.js';

/** How the cluster's object compares with the reported one. */
export interface Comparison {
  /** Set if it is the reported revision. */
  readonly same?: LiveObject;
  readonly difference?: report.Diagnosis & Pick<RouteRow, 'since'>;
}

const FIX = 'if this lasts, ask an operator to run rendergate status';
export const STALE = {
  state: 'stale',
  cause: 'the object is deleted, and the install still serves it',
  fix: FIX,
} as const;
export const UNPUBLISHED = { state: 'pending', cause: PENDING, fix: FIX } as const;

export function backendsOf(
  { backends }: report.ReportedRoute,
  endpointsOf: EndpointLookup,
  { lacksEndpoints }: View,
): readonly RouteBackend[] {
  return backends.map(({ service, weight, servers }) => ({
    service,
    weight,
    endpoints: lacksEndpoints
      ? undefined
      : endpointsOf(service, servers.ports || servers.addresses ? servers : undefined),
  }));
}

export function stateOf(
  { state, cause, fix, isAnswered, tlsProblem }: report.ReportedRoute,
  backends: readonly RouteBackend[],
  { same, difference }: Comparison,
  { lacksEndpoints }: View,
): report.Diagnosis & Pick<RouteRow, 'since'> {
  if (difference !== undefined) return difference;
  if (state !== 'serving' && state !== 'no-endpoints') return { state, cause, fix };
  const [problem] = currentFindings({ findings: tlsProblem && [tlsProblem] }, same);
  if (problem?.severity === 'problem') return { state: 'failing', cause: problem.cause, fix: problem.fix };
  if (lacksEndpoints) return { state: 'configured' };
  // The leader may not have published the loss of the last Pod yet.
  const empty = backends.find(({ weight, endpoints }) => weight > 0 && endpoints?.length === 0);
  return state === 'serving' && empty && !isAnswered ? report.withoutEndpoints(empty.service) : { state, cause, fix };
}
