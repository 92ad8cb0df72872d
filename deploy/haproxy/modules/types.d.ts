import type { EventOptions, FailDetails, KubernetesObject, ResourceAccessor, SharedAccessor } from 'rendergate';

export type Resources = Record<
  | 'ingresses'
  | 'ingressclasses'
  | 'services'
  | 'endpointslices'
  | 'secrets'
  | 'referencedSecrets'
  | 'gatewayclasses'
  | 'gateways'
  | 'httproutes'
  | 'referencegrants'
  | 'namespaces'
  | 'referencedConfigMaps',
  ResourceAccessor
>;

/** Directives by the start of their line. `true` writes the key alone; `false` and `null` write nothing. */
export type Directives = Record<string, string | number | boolean | null>;

export interface Address {
  ip?: string | undefined;
  hostname?: string | undefined;
}

/** The keys are described in rendergate.yaml. */
export interface ExtraContext {
  controller?: string;
  publishService?: string;
  publishedAddresses?: Address[];
  opensslSecurityLevel?: number;
  defaultCertificate?: string;
  deferClientCertificateErrors?: boolean;
  configBackend?: boolean;
  unsupportedAccessRules?: string;
  /** Set by `rendergate migrate`: record an Event for every invalid, ignored or differing annotation. */
  migrationReport?: boolean;
  bind?: { http?: string[]; https?: string[]; options?: string[] };
  gateway?: GatewaySettings;
  trustedProxies?: string[];
  status?: { bind?: string; page?: boolean; metrics?: boolean };
  nbthread?: number | string | null;
  keepRateLimits?: boolean;
  nameservers?: string[];
  global?: Directives;
  defaults?: Directives;
}

export interface GatewaySettings {
  bindAddresses?: string[];
  podPorts?: { min?: number; max?: number };
  useListenerPorts?: boolean;
  staticAddresses?: string[];
  infrastructureKeys?: string[];
  service?: {
    type?: string;
    selector?: Record<string, string>;
    labels?: Record<string, string>;
    annotations?: Record<string, string>;
    externalTrafficPolicy?: string;
    ipFamilyPolicy?: string;
    loadBalancerClass?: string;
    loadBalancerSourceRanges?: string[];
  };
}

/** The part of a component's environment that its template passes to modules. */
export interface Instance {
  item: KubernetesObject;
  renderSubject: { namespace: string; name: string };
  resources: Resources;
  shared: SharedAccessor;
  extraContext: ExtraContext;
  event(type: 'Normal' | 'Warning', reason: string, message: string, options?: EventOptions): void;
}

export interface GatewayInstance extends Instance {
  controller: { gatewayServices: ResourceAccessor };
}

/** Enough of an instance to read publications and record warnings. */
export type PlanReader = Pick<Instance, 'renderSubject' | 'shared' | 'event'>;

/** A validated Ingress. The component `ingress` publishes it, and the other components read it. */
export type Plan = {
  aliases?: Alias[];
  backends: Backend[];
  /** An access rule cannot be enforced, so all requests are refused. */
  blocked?: true;
  /** The paths of ACME solvers. Unlike `hosts`, they claim no host. */
  challenges?: { host: string; routes: Route[] }[];
  certificates: { file: string; hosts: string[]; isDefault?: boolean }[];
  /** The index of `spec.defaultBackend` in `backends`. */
  fallback: number | null;
  /** The host `*` has the rules without a host. */
  hosts: { host: string; routes: Route[] }[];
  /** Set if the class opts in to ingress-nginx compatibility. */
  nginx?: true;
  rank: string;
  /** The Ingress turns on regular expressions for at least one host. */
  regex?: true;
  /** The Ingress has an access rule. */
  restricted?: true;
};

/** `name` is served like `host`, or redirected to it. */
export type Alias = { host: string; name: string; redirect: boolean };

/** The canary of one route. Its weight is not here, so that changing it leaves the main backend alone. */
export type Canary = { access: string[]; backend: Backend; rank: string } & Record<
  'cookie' | 'header' | 'pattern' | 'value',
  string | null
>;

/** No annotation applies to a `solver`, which answers ACME challenges in an application's Ingress. */
export type Backend = { name: string; port: number | string; service: string; solver?: true };

/** `backend` is an index in `Plan.backends`. `regex` applies while the host uses regular expressions. */
export type Route = { backend: number; exact: boolean; path: string; regex?: string };

export interface Server {
  name: string;
  address: string;
  /** Set for an ExternalName Service: the address family to resolve its name to. */
  resolvePrefer?: 'ipv4' | 'ipv6';
  id?: number;
}

/** One row of the annotation table. */
export interface Annotation {
  /** Without the prefix. */
  name: string;
  parse(value: string, context: ParseContext): unknown;
  /** Pass the value to the parser untrimmed and with its line breaks. */
  multiline?: boolean;
  /** The form of a valid value, for denials and the reference page. */
  expected: string;
  /** Markdown. */
  description: string;
  example: string;
  /** The annotation restricts access. If a stored Ingress has an invalid value, its routes answer 403. */
  access?: boolean;
  /** Names of annotations. Without one of them, this one has no effect and gets a warning. */
  requires?: string[];
  nginx?: NginxAnnotation;
}

/** The same setting in ingress-nginx. `parse`, `expected` and `example` default to those of the row. */
export interface NginxAnnotation {
  /** Without the prefix. The first one that is set applies. */
  names: string[];
  parse?(value: string, context: ParseContext): unknown;
  expected?: string;
  example?: string;
  /** How the behaviour differs from ingress-nginx, in Markdown. */
  difference?: string;
}

/** Tells a parser where the value came from, so that one parser can serve several annotations. */
export interface ParseContext {
  name: string;
  field: string;
  extraContext: ExtraContext;
  /** Denies the object. Details that are left out come from the annotation and its row in the table. */
  reject(reason: string, details?: FailDetails): never;
  warn(reason: string, message: string): void;
}
