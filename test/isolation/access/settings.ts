// The operator's settings. Histories share them, because those of a batch run in one installation.
import { Random } from '../../fuzz/random.js';

export interface Settings {
  /** The mode `first`, with grants. Otherwise the default applies, and the hosts of the history are adopted. */
  readonly hasOwnership: boolean;
  readonly hasGlobalAuth: boolean;
  readonly hasTrustedProxy: boolean;
  /** Applies only where HAProxy has QUIC. */
  readonly hasHttp3: boolean;
  /** Makes no difference to the model. */
  readonly hasZones: boolean;
  /** A port on which plain HTTP counts as HTTPS. No client uses it, so it makes no difference to the model. */
  readonly hasOffloadedPort: boolean;
  /** The proxy is the owner of shared limits. Otherwise it decides alone. No client reaches a limit. */
  readonly ownsLimits: boolean;
  /** The routes for HTTP also attach to a Gateway on the ports of the Ingresses. */
  readonly hasSharedGateway: boolean;
  /** The key of a deny list in `defaultAnnotations`. It is always set with the shared Gateway. */
  readonly defaultDenyList: string | undefined;
  /** Entries of `extraContext` that make no difference to the model. */
  readonly others: Readonly<Record<string, unknown>>;
}

const SEEDS_OF_TWO_VARIANTS = 112;
const DENY_LISTS = ['nginx.ingress.kubernetes.io/denylist-source-range', 'rendergate.dev/deny-source-range'];
const OTHERS = {
  backendProfiles: false,
  compression: { enabled: true },
  errorPages: { 403: { body: 'closed' } },
  hsts: { enabled: true },
  requestId: { enabled: true },
  responseHeaders: { set: { 'X-Cluster': 'test' } },
  destinations: { requireGrants: true, routeExternalNames: true, deniedNetworks: ['198.18.0.0/15'] },
  defaults: { 'timeout server': '77s' },
  accessLog: { format: 'ingress-nginx', omitQuery: true },
};

/** Equal for the histories that have the same settings. */
export function variantOf(seed: number): number {
  return 2 * Math.floor((seed - 1) / SEEDS_OF_TWO_VARIANTS) + (seed % 2);
}

/** A setting is on for either the odd or the even seeds of a range, so that a short campaign meets all of them. */
export function settingsOf(seed: number): Settings {
  const random = new Random(1 + Math.floor(variantOf(seed) / 2));
  const isOn = (): boolean => random.int(2) === seed % 2;
  const settings = {
    hasOwnership: isOn(),
    hasGlobalAuth: isOn(),
    hasTrustedProxy: isOn(),
    others: Object.fromEntries(Object.entries(OTHERS).filter(isOn)),
    hasHttp3: isOn(),
    hasZones: isOn(),
    hasOffloadedPort: isOn(),
    ownsLimits: isOn(),
    hasSharedGateway: isOn(),
  };
  const name = DENY_LISTS[Math.floor(variantOf(seed) / 2) % DENY_LISTS.length];
  return { ...settings, defaultDenyList: settings.hasSharedGateway || random.chance(50) ? name : undefined };
}
