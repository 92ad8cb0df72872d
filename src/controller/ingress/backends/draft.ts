import type { Settings } from '../../annotations/table.js';
import type { Upstream } from '../../backend/model.js';
import type { CookieIdentity } from '../../features/affinity/feature.js';
import type { ClientCertificateRule } from '../../features/client-certificates/feature.js';
import type { FallbackMarker } from '../../features/default-backend/feature.js';
import type { LoginRedirect } from '../../features/https/login.js';
import type { ServedCanary } from '../canary/types.js';
import type { RoutePattern } from '../paths/route-patterns.js';

/** The parts of a backend that depend on other objects. They are reduced to fit before the policy is made from them. */
export interface BackendDraft {
  name: string;
  settings: Settings;
  solver: boolean;
  upstream: Upstream;
  /** Set if the Ingress has a default backend. */
  marker?: FallbackMarker | undefined;
  /** The Service for custom-http-errors. All backends of an Ingress share it. */
  errorPages?: Upstream | undefined;
  followedCookie?: CookieIdentity | undefined;
  canaries: ServedCanary[];
  clientAuth: ClientCertificateRule[];
  routes: RoutePattern[];
  toHttps: true | string[];
  loginRedirect?: LoginRedirect | undefined;
}
