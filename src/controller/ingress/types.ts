import type { UsedService } from '../backend/sharing.js';
import type { Rank } from '../common/cells.js';
import type { Instance } from '../common/instance.js';
import type { Ingress } from '../common/kubernetes.js';
import type { ClientCertificateRule } from '../features/client-certificates/feature.js';
import type { IngressFacts } from '../features/feature.js';

export type IngressInstance = Instance<Ingress>;

/** A validated Ingress. The component `ingress` publishes it, and the other components read it. */
export type IngressPlan = IngressFacts & {
  aliases?: Alias[];
  backends: BackendRef[];
  /** An access rule cannot be enforced, so all requests are refused. */
  blocked?: true;
  /** The paths of ACME solvers. Unlike `hosts`, they claim no host. */
  challenges?: { host: string; routes: PathRule[] }[];
  certificates: { file: string; hosts: string[]; isDefault?: boolean }[];
  /** Unset at the main address. */
  extraClass?: string;
  /** The index of the default backend in `backends`. */
  fallback: number | null;
  /**
   * The default backend is not `spec.defaultBackend`, and has no Service (implicit-default.ts). With `unrouted`,
   * it answers 404 to most requests, so other routes take nothing from it.
   */
  implicitFallback?: 'route' | 'unrouted';
  /** The host `*` has the rules without a host. */
  hosts: { host: string; routes: PathRule[] }[];
  /** Its access rules keep the public from all its Services. */
  isPrivate?: true;
  /** Set if the class opts in to ingress-nginx compatibility. */
  nginx?: true;
  rank: Rank;
  /** The Ingress turns on regular expressions for at least one host. */
  regex?: true;
  /** It claims the marker of at least one host. */
  marks?: true;
  /** The Ingress has an access rule. */
  restricted?: true;
  /** The Service of `default-backend`, or else of its error pages. */
  substitute?: UsedService;
};

/** `name` is served like `host`, or redirected to it. */
export type Alias = { host: string; name: string; redirect: boolean };

/** The canary of one route. Its weight is not here, so that changing it leaves the main backend alone. */
export type CanaryClaim = { access: string[]; backend: CanaryBackend; rank: Rank } & Record<
  'cookie' | 'header' | 'pattern' | 'value',
  string | null
>;

/**
 * No annotation applies to a `solver`, which answers ACME challenges in an application's Ingress.
 * With `nginx`, the Service is used as ingress-nginx uses it.
 */
export type BackendRef = { name: string; port: number | string; service: string; solver?: true; nginx?: true };

/** A canary has the settings of its main Ingress, except for `serviceUpstream`. */
export type CanaryBackend = BackendRef & { serviceUpstream?: true };

export type PathRule = {
  /** An index in `IngressPlan.backends`. */
  backend: number;
  exact: boolean;
  /** A prefix that ends in "/" matches whole elements. Any other is a string prefix. */
  path: string;
  /** The path ends in "/" and, as in NGINX, does not match the request without that slash. */
  needsSlash?: true;
  /** Applies while the host uses regular expressions. */
  regex?: string;
};

export type IngressRules = Pick<IngressPlan, 'backends' | 'challenges' | 'fallback' | 'implicitFallback' | 'hosts'>;

/** `secret` is the "namespace/name" of the CA. It is empty if the Ingress names no Secret that it may use. */
export type ClientPolicy = Pick<ClientCertificateRule, 'verify' | 'subject' | 'errorPage' | 'passCertificate'> & {
  secret: string;
};

export interface ClientAuthClaim {
  aliases: string[];
  ca: string | null;
  crl: string | null;
  policy: ClientPolicy;
  rank: Rank;
  defersErrors?: boolean;
}
