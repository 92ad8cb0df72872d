// What the reason of an Event means for requests (docs/guides/status.md#warnings-of-objects).

export type Consequence =
  /** The object, or what it asks of one parent, is not served. */
  | 'unserved'
  /** Requests fail, or pass without a check, although the routes seem to serve. */
  | 'broken'
  /** Handshakes fail, unless other Secrets provide the certificates. */
  | 'no-certificate'
  /** Another object gets the requests. Within one namespace, that can be intended. */
  | 'taken'
  /** The state of the routes tells whether requests fail. A missing mirror, for example, costs none. */
  | 'as-routes'
  | 'advice';

export interface Meaning {
  readonly consequence: Consequence;
  /** Without it, the fix is what follows the last semicolon of the message. */
  readonly fix?: string;
  /** Replaces a message that has hosts or names of other namespaces. */
  readonly forTenants?: string;
}

const UNSERVED: Meaning = { consequence: 'unserved' };
const BROKEN: Meaning = { consequence: 'broken' };
const AS_ROUTES: Meaning = { consequence: 'as-routes' };
const NO_CERTIFICATE: Meaning = {
  consequence: 'no-certificate',
  fix: 'create a Secret of type kubernetes.io/tls in this namespace, or correct secretName in spec.tls',
};

const MEANINGS: Readonly<Record<string, Meaning>> = {
  CanaryWithoutMain: { ...UNSERVED, fix: 'give spec.rules the host and path of the main Ingress' },
  ClassMissing: UNSERVED,
  GatewayMissing: UNSERVED,
  HostNotOwned: {
    ...UNSERVED,
    forTenants: 'this namespace does not own one of its hosts; see its Events for the host and for whom to ask',
  },
  ListenerNotProgrammed: UNSERVED,
  ListenerSetMissing: UNSERVED,
  NoClass: UNSERVED,
  NotAllowed: UNSERVED,
  ParentKindUnknown: UNSERVED,
  ParentNotAccepted: UNSERVED,

  AuthServiceMissing: BROKEN,
  BackendIgnored: BROKEN,
  CertificateExpired: { ...BROKEN, fix: 'renew the certificate, and store it with its current issuers' },
  CertificateNameMismatch: { ...BROKEN, fix: 'reissue the certificate, or correct spec.tls or the certificateRefs' },
  CertificateNotYetValid: { ...BROKEN, fix: "wait, or check the clock of the certificate's issuer" },
  ClientAuthWithoutTls: { ...BROKEN, fix: 'give each rule a host with a certificate, or remove auth-tls-secret' },
  ClientCaTaken: { ...BROKEN, fix: 'use one auth-tls-secret for the host' },
  ClientCaUnusable: { ...BROKEN, fix: 'store the CA in ca.crt of that Secret, or correct auth-tls-secret' },
  TargetNotFound: BROKEN,
  WildcardTooWide: { ...BROKEN, forTenants: 'too many hosts override its wildcard certificate; see its Events' },

  NoTlsSecret: NO_CERTIFICATE,
  SecretIgnored: NO_CERTIFICATE,
  SecretMissing: NO_CERTIFICATE,
  SecretUnusable: NO_CERTIFICATE,

  AliasIgnored: { consequence: 'taken' },
  PassthroughIgnored: { consequence: 'taken' },
  RouteTaken: { consequence: 'taken', fix: 'change its host or path, or remove it' },

  AccessRuleNotEnforced: AS_ROUTES,
  AddressNotUsable: AS_ROUTES,
  AuthSecretMissing: AS_ROUTES,
  BackendNotFound: AS_ROUTES,
  BackendSecretUnusable: AS_ROUTES,
  DestinationRefused: AS_ROUTES,
  EndpointsUnusable: AS_ROUTES,
  ExternalNameAddress: AS_ROUTES,
  ExternalNameLocal: AS_ROUTES,
  ExternalNameUnusable: AS_ROUTES,
  HostnameConflict: AS_ROUTES,
  HostUnprotected: AS_ROUTES,
  IncompatibleFilters: AS_ROUTES,
  Invalid: AS_ROUTES,
  InvalidBackendTLSPolicy: AS_ROUTES,
  InvalidCACertificateKind: AS_ROUTES,
  InvalidCACertificateRef: AS_ROUTES,
  InvalidCertificateRef: AS_ROUTES,
  InvalidClientCertificateRef: AS_ROUTES,
  InvalidKind: AS_ROUTES,
  InvalidParameters: AS_ROUTES,
  NoBackend: AS_ROUTES,
  NoMatchingListenerHostname: AS_ROUTES,
  NoMatchingParent: AS_ROUTES,
  NotAllowedByListeners: AS_ROUTES,
  NoValidCACertificate: AS_ROUTES,
  PortMissing: AS_ROUTES,
  PortUnavailable: AS_ROUTES,
  ProtocolConflict: AS_ROUTES,
  RefNotPermitted: AS_ROUTES,
  SecretDamaged: AS_ROUTES,
  ServerSnippetUnsupported: AS_ROUTES,
  ServiceMissing: AS_ROUTES,
  TooManyListeners: AS_ROUTES,
  UnsupportedAddress: AS_ROUTES,
  UnsupportedProtocol: AS_ROUTES,
  UnsupportedValue: AS_ROUTES,

  HostnameTaken: { consequence: 'advice', forTenants: 'a ListenerSet takes hosts from a listener; see its Events' },
  WildcardNotOwned: {
    consequence: 'advice',
    forTenants: 'this namespace does not own a wildcard in spec.tls; list its own hosts instead',
  },
};

/** Any other reason is advice, including those of custom templates. */
export function meaningOf(reason: string): Meaning {
  return (Object.hasOwn(MEANINGS, reason) ? MEANINGS[reason] : undefined) ?? { consequence: 'advice' };
}
