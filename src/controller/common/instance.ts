import type { Clock, Compatibility, EventOptions, HttpAccessor, ResourceAccessor, Traffic } from 'rendergate';
import type { Shared } from './cells.js';
import type { ForeignPolicy } from './foreign-policy.js';
import type { BackendTlsPolicy, Gateway, GatewayClass, HttpRoute, ListenerSet, ReferenceGrant } from './gateway-api.js';
import type {
  ConfigMap,
  EndpointSlice,
  Ingress,
  IngressClass,
  KubernetesObject,
  Secret,
  Service,
} from './kubernetes.js';
import { type ConditionalDenial, denialOptions } from './prerequisites.js';
import type { ExtraContext } from './settings.js';

/** The watched resources, by alias. */
export interface Resources {
  ingresses: ResourceAccessor<Ingress>;
  ingressclasses: ResourceAccessor<IngressClass>;
  services: ResourceAccessor<Service>;
  endpointslices: ResourceAccessor<EndpointSlice>;
  secrets: ResourceAccessor<Secret>;
  referencedSecrets: ResourceAccessor<Secret>;
  gatewayclasses: ResourceAccessor<GatewayClass>;
  gateways: ResourceAccessor<Gateway>;
  listenersets: ResourceAccessor<ListenerSet>;
  httproutes: ResourceAccessor<HttpRoute>;
  /** Their fields are among those of an HTTPRoute. */
  grpcroutes: ResourceAccessor<HttpRoute>;
  tlsroutes: ResourceAccessor<HttpRoute>;
  tcproutes: ResourceAccessor<HttpRoute>;
  referencegrants: ResourceAccessor<ReferenceGrant>;
  backendtlspolicies: ResourceAccessor<BackendTlsPolicy>;
  namespaces: ResourceAccessor<KubernetesObject>;
  referencedConfigMaps: ResourceAccessor<ConfigMap>;
  securitypolicies: ResourceAccessor<ForeignPolicy>;
  clienttrafficpolicies: ResourceAccessor<ForeignPolicy>;
  envoyextensionpolicies: ResourceAccessor<ForeignPolicy>;
  authorizationpolicies: ResourceAccessor<ForeignPolicy>;
  trafficpolicies: ResourceAccessor<ForeignPolicy>;
  authpolicies: ResourceAccessor<ForeignPolicy>;
  oidcpolicies: ResourceAccessor<ForeignPolicy>;
  snippetspolicies: ResourceAccessor<ForeignPolicy>;
  wafpolicies: ResourceAccessor<ForeignPolicy>;
}

/** The resources in rendergate's own namespace, by alias. */
export interface ControllerResources {
  services: ResourceAccessor<Service>;
  gatewayServices: ResourceAccessor<Service>;
  gatewayOwner: ResourceAccessor<ConfigMap>;
  proxyEndpoints: ResourceAccessor<EndpointSlice>;
  proxyCredentials: ResourceAccessor<Secret>;
  hostDelegates: ResourceAccessor<ConfigMap>;
}

export interface Subject {
  alias: string;
  namespace: string;
  name: string;
}

/** The part of a component's environment that its template passes to modules. */
export interface Instance<Item = KubernetesObject> {
  item: Item;
  renderSubject: Subject;
  resources: Resources;
  shared: Shared;
  traffic: Traffic;
  extraContext: ExtraContext;
  /** Only the components that choose certificates have it. */
  clock?: Clock;
  /** Only the components that publish plans have it. */
  http?: HttpAccessor;
  /**
   * Only the components that write backends can have it. With a `max` of 0, the endpoints of the Service are not read.
   * The `seed` decides which of them are used if there are more.
   */
  serverLimit?: (service: { namespace: string; service: string }) => { max: number; seed?: string } | undefined;
  event: (type: 'Normal' | 'Warning', reason: string, message: string, options?: EventOptions) => void;
}

/** Enough of an instance to read publications and record warnings. */
export type PlanReader = Pick<Instance, 'renderSubject' | 'shared' | 'event'>;

/** "namespace/name" of the source object. */
export function objectKey({ renderSubject }: Pick<Instance, 'renderSubject'>): string {
  return `${renderSubject.namespace}/${renderSubject.name}`;
}

/** The instance without Events, for work whose problems are reported elsewhere. */
export function silenced<I extends Pick<Instance, 'event'>>(instance: I): I {
  return { ...instance, event: () => undefined };
}

/** For a warning about something that ingress-nginx does too. `rendergate migrate` calls any other a difference. */
export const SAME_IN_NGINX: Compatibility = { differs: false };
/** For a warning that an annotation is ignored without another one, as in ingress-nginx. */
export const LACKS_PREREQUISITE: Compatibility = { differs: false, lacksPrerequisite: true };

/** Records a Warning Event. kubectl shows it too, in lines of 120 characters, so keep the message short. */
export function warn(
  instance: Pick<Instance, 'renderSubject' | 'event'>,
  reason: string,
  message: string,
  compatibility?: Compatibility,
): void {
  instance.event('Warning', reason, `${objectKey(instance)}: ${message}`, compatibility && { compatibility });
}

/**
 * Denies a change that adds an access rule that cannot be enforced. Unlike `fail`, it returns, and the caller must refuse
 * the requests. Quarantine would keep serving an older revision without the rule, or leave its paths to another Ingress.
 * A rule that only lacks a prerequisite gets the Event without the denial.
 */
export function rejectAccessRule(
  instance: Pick<Instance, 'renderSubject' | 'event'>,
  field: string,
  reason: string,
  details?: Omit<ConditionalDenial, 'field' | 'reason'>,
  consequence = 'requests get a 403',
): void {
  const subject = field.replace(/^metadata\.annotations\["(.*)"\]$/, '$1');
  const message = `${objectKey(instance)}: ${consequence}: ${subject}: ${reason}`;
  const fix = details?.fix ? `; ${details.fix}` : '';
  instance.event('Warning', 'AccessRuleNotEnforced', message + fix, denialOptions({ field, reason, ...details }));
}

export function annotationPath(key: string): string {
  return `metadata.annotations["${key}"]`;
}
