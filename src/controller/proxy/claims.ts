// Decides which backends of an object with a crowded Service may share a section. backend/sharing.ts has the cells.
import type { SafeText } from 'rendergate';
import type { Backend } from '../backend/model.js';
import { type Claim, MAX_SUFFIX_LENGTH, publishClaims, sectionFor, usesCrowdedService } from '../backend/sharing.js';
import { type Instance, objectKey } from '../common/instance.js';
import { routeKindOf } from '../common/route-kinds.js';
import { SESSION_MARKER } from '../features/affinity/model.js';
import { servicesOfIngress } from '../ingress/backends/uses.js';
import { canaryServices } from '../ingress/canary/backends.js';
import { hasCanary } from '../ingress/canary/canary.js';
import { ingressPlanOf } from '../ingress/claims.js';
import { passthroughHostsOf } from '../ingress/hosts/passthrough.js';
import { conflictingDefault, routeMetrics } from '../logs/metrics.js';
import { backendsPlanOf, routePlanOf } from '../routes/cells.js';
import { backendCopies } from '../routes/copies.js';
import { hasRoomFor } from '../routes/map.js';
import { servicesOfRoute } from '../routes/service-uses.js';
import { streamPlanOf } from '../streams/plan.js';

export interface PrintedBackend {
  backend: Backend;
  rules: SafeText;
}

export type Claimer = (backends: PrintedBackend[]) => void;
/** Prints the rules of the object's backends, and passes them to `claim` instead of writing them. */
type Print = (claim: Claimer) => void;

/** With more paths, the names of the sections may not fit into paths.map. */
const MAX_PATHS = 2000;

/** The template of backends is also a snippet. As a component, it has no arguments. */
export function claimIn(args: { claim: Claimer } | undefined): Claimer | undefined {
  return args?.claim;
}

export function claimBackends(instance: Instance, print: Print): void {
  if (instance.renderSubject.alias === 'ingresses') claimForIngress(instance, print);
  else if (routeKindOf(instance.renderSubject).isStream) claimForStream(instance);
  else claimForRoute(instance, print);
}

function claimForIngress(instance: Instance, print: Print): void {
  const plan = ingressPlanOf(instance);
  if (!plan) return;
  const canaries = hasCanary(instance, plan)
    ? plan.backends.flatMap((_, at) => canaryServices(instance, plan, at))
    : [];
  const services = [...servicesOfIngress(plan), ...canaries.map(({ service }) => ({ name: service }))];
  if (!usesCrowdedService(instance, services)) return;
  const { namespace } = instance.renderSubject;
  const passthrough = passthroughHostsOf(instance).map(({ backend: { name, service } }) => ({
    name,
    services: [{ namespace, service }],
  }));
  // The frontend looks a move up by the name of the backend.
  const hasMoves = instance.shared.select('routing', 'moves', objectKey(instance)) !== undefined;
  const paths = plan.hosts.reduce((sum, { routes }) => sum + routes.length + 1, 0);
  const routed = hasMoves || paths > MAX_PATHS ? [] : plan.backends.map(({ name }) => name);
  print((backends) => {
    // A canary's last resort is a server of the main backend.
    const withCanary = new Set(backends.map(({ backend }) => /^(.*)_canary-[^_]*$/.exec(backend.name)?.[1]));
    const shareable = routed.filter((name) => !withCanary.has(name));
    publishClaims(instance, plan.rank, [...claimsOf(instance, backends, shareable), ...passthrough]);
  });
}

function claimForRoute(instance: Instance, print: Print): void {
  const plan = backendsPlanOf(instance);
  if (!plan || !usesCrowdedService(instance, servicesOfRoute(plan))) return;
  const routed = hasRoomFor(routePlanOf(instance), MAX_SUFFIX_LENGTH) ? backendCopies(plan) : [];
  // The frontend counts the servers of a session's backend by its name.
  const shareable = routed.map(({ name }) => name).filter((name) => !name.includes(SESSION_MARKER));
  print((backends) => publishClaims(instance, plan.rank, claimsOf(instance, backends, shareable)));
}

function claimForStream(instance: Instance): void {
  const plan = streamPlanOf(instance);
  const backends = plan?.splits.flatMap((split) => split.backends) ?? [];
  const services = backends.map(({ service }) => service);
  if (!plan || !usesCrowdedService(instance, services)) return;
  const claims = backends.map(({ name, service: { namespace, name: service } }) => ({
    name,
    services: [{ namespace, service }],
  }));
  publishClaims(instance, plan.rank, claims);
}

/** @param shareable Backends that only the maps name. */
function claimsOf(instance: Instance, backends: PrintedBackend[], shareable: string[]): Claim[] {
  const { extraContext } = instance;
  // The route metrics count the requests of a shared section from its log messages.
  const isOn = extraContext.sharedBackends && !(routeMetrics(extraContext) && conflictingDefault(extraContext));
  const names = new Set(isOn ? shareable : []);
  return backends.map(({ backend, rules }) => ({
    name: backend.name,
    services: [backend.upstream?.target, backend.upstream?.substitute].filter((target) => target !== undefined),
    section: names.has(backend.name) ? sectionFor(instance, backend, rules) : undefined,
  }));
}
