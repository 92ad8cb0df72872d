// The part of the backend model for connections that HAProxy does not read. It knows no annotation.
import type { AccessRule, Traffic } from 'rendergate';
import type { Policy, Upstream } from '../backend/model.js';
import type { ParentRules } from '../backend/parent-rules.js';
import { serviceTitle } from '../backend/service-refs.js';
import { sourceRules } from '../features/source-ranges/feature.js';
import { ZONES } from '../features/zones/feature.js';
import { upstreamActions } from './traffic.js';

/** HAProxy sees no requests, so only the rules for connections apply. */
export interface PassthroughBackend {
  name: string;
  policy: Pick<Policy, 'sourceRanges' | 'endpoints' | 'zone' | 'unprotected'>;
  upstream: Upstream;
  /** As in `Backend`. */
  parents?: ParentRules[] | undefined;
}

/** The `defaults` section of these backends. */
export const PASSTHROUGH_PROFILE = 'profile-passthrough';

const ENTRY_POINT = 'TLS passthrough';

/** A refused connection gets no HTTP status. */
export function declareConnectionBackends(traffic: Traffic, backends: PassthroughBackend[]): void {
  for (const backend of backends) {
    const { name, policy, upstream } = backend;
    const access = connectionAccessOf(backend);
    const actions = [...(ZONES.actions(policy) ?? []), ...upstreamActions(upstream)];
    traffic.backend({
      name,
      service: serviceTitle(upstream.target),
      access: access.length > 0 ? access : undefined,
      actions: actions.length > 0 ? actions : undefined,
      failure: upstream.problem === undefined ? undefined : { cause: upstream.problem, isMissing: upstream.isMissing },
      refusal: policy.unprotected?.declared,
    });
  }
}

export function connectionAccessOf({ policy, parents = [] }: PassthroughBackend): AccessRule[] {
  const ofParents = parents.flatMap(({ parent, sourceRanges }) =>
    sourceRules(sourceRanges).map((rule) => ({ ...rule, parent })),
  );
  return [...ofParents, ...sourceRules(policy.sourceRanges)];
}

/** Declares that the connections for a host go to a backend. */
export function declarePassthroughHost(traffic: Traffic, host: string, backend: string, field: string): void {
  const site = { entryPoint: ENTRY_POINT, host, table: host, field };
  traffic.listener({ ...site, scheme: 'https', isStream: true });
  traffic.route({ ...site, path: '/', pathType: 'prefix', backends: [{ name: backend }] });
}
