import { toJson } from 'rendergate';
import type { Address } from './kubernetes.js';

/** Directives by the start of their line. `true` writes the key alone; `false` and `null` write nothing. */
export type Directives = Record<string, string | number | boolean | null>;

/** The keys are described in rendergate.yaml. */
export interface ExtraContext extends TrafficSettings {
  controller?: string;
  publishService?: string;
  publishNodeAddresses?: boolean;
  publishedAddresses?: Address[];
  ipFamiliesFrom?: string[];
  opensslSecurityLevel?: number;
  defaultCertificate?: string;
  errorPageService?: string;
  deferClientCertificateErrors?: boolean;
  sharedClientCas?: string[];
  defaultAnnotations?: Record<string, string>;
  hostOwnership?: { mode?: string; grants?: Record<string, string[] | null>; solverNamespaces?: string[] };
  allowSslPassthrough?: boolean;
  configBackend?: boolean;
  unsupportedAccessRules?: string;
  /** Set by `rendergate migrate`: record an Event for every invalid, ignored or differing annotation. */
  migrationReport?: boolean;
  /** Set with it: what the command knows about the class that it tries. */
  migratedClass?: {
    /** The hosts for which some Ingress has an Exact path. */
    exactHosts: (string | null)[];
    /** The settings of ingress-nginx were read. */
    hasSettings: boolean;
    /** Its flags were read, and do not enable TLS passthrough. */
    ignoresPassthrough: boolean;
  };
  bind?: { http?: string[]; https?: string[]; options?: string[] };
  gateway?: GatewayOptions;
  /** features/external-auth/settings.ts reads the rest. */
  externalAuth?: { global?: { url?: string }; exemptNetworks?: string[]; clusterDomain?: string };
  /** features/jwt/providers.ts reads it. */
  jwtProviders?: Record<string, unknown>;
  destinations?: { requireGrants?: boolean; deniedNetworks?: string[]; exemptNetworks?: string[] };
  trustedProxies?: string[];
  realIpProxies?: string[];
  status?: { bind?: string; page?: boolean; metrics?: boolean };
  nbthread?: number | string | null;
  zoneAwareRouting?: boolean;
  keepRateLimits?: boolean;
  backendProfiles?: boolean;
  canaryBackends?: boolean;
  lua?: boolean;
  nameservers?: string[];
  jsonAccessLog?: boolean;
  routeMetrics?: boolean;
  latencySamplePercent?: number;
  tracing?: {
    endpoint?: string;
    samplePercent?: number;
    serviceName?: string;
    trustedClients?: string[];
    propagateUnsampled?: boolean;
  };
  tcpServices?: Record<string, string | null>;
  requestId?: { enabled?: boolean; header?: string; inResponse?: boolean };
  global?: Directives;
  defaults?: Directives;
}

export interface GatewayOptions {
  bindAddresses?: string[];
  podPorts?: { min?: number; max?: number };
  useListenerPorts?: boolean;
  staticAddresses?: string[] | 'none';
  infrastructureKeys?: string[] | 'none';
  service?: {
    type?: string;
    selector?: Record<string, string>;
    labels?: Record<string, string>;
    annotations?: Record<string, string>;
    externalTrafficPolicy?: string;
    ipFamilyPolicy?: string;
    ipFamilies?: string[];
    loadBalancerClass?: string;
    loadBalancerSourceRanges?: string[];
  };
}

/** The lines that the operator's `defaults` adds. */
export function defaultLinesOf({ defaults }: Pick<ExtraContext, 'defaults'>): string[] {
  const set = Object.entries(defaults ?? {}).filter(([, value]) => value !== false && value !== null);
  return set.map((line) => line.join(' '));
}

export function invalidSetting(key: string, value: unknown, fix: string): Error {
  return new Error(`extraContext.${key} is ${toJson(value)}; ${fix}`);
}

/** The keys of extraContext that apply to the traffic of all Ingresses and routes. */
export interface TrafficSettings {
  requestHeaders?: HeaderSettings;
  responseHeaders?: HeaderSettings;
  hsts?: { enabled?: boolean; maxAge?: number; includeSubDomains?: boolean; preload?: boolean };
  tlsProfile?: { name?: string; minVersion?: string; maxVersion?: string; ciphers?: string[]; cipherSuites?: string[] };
  compression?: { enabled?: boolean; types?: string[] };
  errorPages?: Record<string, { body?: string; contentType?: string } | null>;
  http3?: { enabled?: boolean; maxAge?: number };
  proxyProtocol?: { enabled?: boolean; networks?: string[] };
}
export interface HeaderSettings {
  set?: Record<string, string | null>;
  add?: Record<string, string | null>;
  remove?: string[];
}
