// Declares what a backend does to requests, for traffic impacts and `explain --url`.
import type { AccessRule, Traffic, TrafficAction, TrafficFailure } from 'rendergate';
import type { Backend, Policy, Upstream } from '../backend/model.js';
import { serviceTitle } from '../backend/service-refs.js';
import { deniedPathRules, fixedResponseActions } from '../features/fixed-responses/model.js';
import { skipsAuthentication } from '../features/source-ranges/feature.js';
import { FEATURES } from '../features/table.js';
import { fromFeatures } from './from-features.js';

export function declareBackends(traffic: Traffic, backends: (Backend & { section?: string | undefined })[]): void {
  for (const backend of backends) {
    const { name, section, policy, upstream, parents = [] } = backend;
    const access = accessOf(backend);
    const actions = policy.blocked ? [] : fromFeatures((feature) => feature.actions?.(policy));
    const answersAnyone = !policy.clientCertificates?.length && parents.length === 0;
    actions.unshift(...fixedResponseActions(policy.fixedResponses, answersAnyone));
    // The rules of parents come before the fixed responses, and the redirect before a login comes before those.
    if (parents.length > 0) actions.sort((a, b) => Number(b.scheme === 'http') - Number(a.scheme === 'http'));
    actions.push(...upstreamActions(upstream));
    if (policy.isUnrouted && !answersAll(policy))
      actions.push({ description: '404 for a path without a rule', status: 404 });
    traffic.backend({
      name,
      section,
      service: upstream && serviceTitle(upstream.target),
      access: access.length > 0 ? access : undefined,
      actions: actions.length > 0 ? actions : undefined,
      failure: failureOf(backend),
      refusal: policy.unprotected?.declared,
      answersPreflights: policy.blocked ? undefined : policy.cors?.isExclusive || undefined,
    });
  }
}

/** Only the object that writes a shared section reads its endpoints, and so knows why they cannot be used. */
export function declareSections(traffic: Traffic, sections: Backend[]): void {
  for (const { name, upstream } of sections) traffic.backend({ name, failure: upstreamFailure(upstream) });
}

export function accessOf({ policy, parents = [] }: Backend): AccessRule[] {
  const access = parents.flatMap(({ declared }) => declared);
  if (!policy.blocked) access.push(...accessRulesOf(policy));
  access.push(...deniedPathRules(policy.fixedResponses));
  return access;
}

function accessRulesOf(policy: Policy): AccessRule[] {
  const rules = fromFeatures((feature) => feature.accessRules?.(policy));
  if (!skipsAuthentication(policy)) return rules;
  const isAuthentication = ({ status }: AccessRule): boolean => status === 401 || status === 302;
  return rules.map((rule) => (isAuthentication(rule) ? { ...rule, isPartial: true } : rule));
}

export function upstreamActions(upstream: Backend['upstream']): TrafficAction[] {
  return upstream?.verifiedName ? [{ description: `TLS to the Service, verified as ${upstream.verifiedName}` }] : [];
}

function failureOf({ policy, upstream, parents }: Backend): TrafficFailure | undefined {
  const ofParent = parents?.find(({ failure }) => failure)?.failure;
  if (ofParent) return ofParent;
  if (policy.blocked) return { status: 403, cause: 'an access rule cannot be enforced', fix: 'see the Events' };
  for (const feature of FEATURES) {
    const failure = feature.failure?.(policy);
    if (failure) return failure;
  }
  return policy.isUnrouted || answersAll(policy) ? undefined : upstreamFailure(upstream);
}

export function answersAll(policy: Policy): boolean {
  return FEATURES.some((feature) => feature.answersAll?.(policy));
}

function upstreamFailure(upstream: Upstream | undefined): TrafficFailure | undefined {
  if (!upstream) return { status: 500, cause: 'no valid backend' };
  return upstream.problem === undefined
    ? undefined
    : { status: 503, cause: upstream.problem, isMissing: upstream.isMissing };
}
