# The reasons of warnings and failed conditions, by heading of docs/reference/reasons.md.

Classes and parents:
  ClassMissing:
    meaning: The IngressClass or GatewayClass does not exist, so the object is not served.
  NoClass:
    meaning: The Ingress names no class and the cluster has no default one, or its class annotation names a missing class.
  UnknownCompatibility:
    meaning: A compatibility annotation of the IngressClass has an unknown value.
  InvalidParameters:
    meaning: A GatewayClass or Gateway has parameters that cannot be applied, such as a `parametersRef`.
  GatewayMissing:
    meaning: The Gateway that a route or ListenerSet names does not exist.
  ListenerSetMissing:
    meaning: The ListenerSet in a route's `parentRefs` does not exist.
  ParentKindUnknown:
    meaning: The `kind` or `group` of a parent is misspelled.
  NoMatchingParent:
    meaning: The route's parent is not accepted, or has no listener with this `sectionName` and `port`.
  NotAllowedByListeners:
    meaning: No listener allows the route's kind or namespace.
  NoMatchingListenerHostname:
    meaning: None of the route's hostnames matches that of a listener.
  ListenerNotProgrammed:
    meaning: The route is attached to a listener that is not served.
  NotAllowed:
    meaning: The Gateway allows no ListenerSets from this namespace.
  ParentNotAccepted:
    meaning: The ListenerSet's Gateway is not accepted.
  ParentNotProgrammed:
    meaning: The ListenerSet's Gateway has no address yet.

Listeners and addresses:
  AddressNotAssigned:
    meaning: The Gateway has no address yet.
    fix: Check the Service that the message names, and its load balancer. If the Gateway has no Service, set `extraContext.gateway.service.selector`.
  AddressNotUsable:
    meaning: The Gateway asks for an address that it cannot have.
  UnsupportedAddress:
    meaning: An entry of the Gateway's `spec.addresses` is not supported.
  HostnameConflict:
    meaning: Another listener has the same port and hostname, or another namespace owns the hostname.
  ProtocolConflict:
    meaning: Listeners on one port have protocols that cannot share it. A port that verifies client certificates takes only HTTPS.
  PortUnavailable:
    meaning: The listener's port is taken, or no further port is available.
  HostServedByIngress:
    meaning: On the shared Gateway, an Ingress has the same host as this route, and gets all its requests.
    fix: 'To move the host, give each of its Ingresses the annotation `rendergate.dev/prefer-routes: "true"`, or delete them.'
  HostServedOnHttps:
    meaning: On the shared Gateway, this route is attached only to port 80, and another route has the same host on port 443. Requests whose TLS has ended at a trusted proxy go to that other route.
    fix: Attach the route to the listener on port 443 too.
  NoSharedGateway:
    meaning: The Ingress has the annotation `prefer-routes`, but no Gateway is served on the ports of the Ingresses.
  HostnameTaken:
    meaning: A listener of a ListenerSet gets requests that one of the Gateway's own listeners would otherwise get.
  OverlappingHostnames:
    meaning: Two listeners with TLS on one port have overlapping hostnames, such as `*.example.com` and `shop.example.com`.
  InvalidRouteKinds:
    meaning: "`allowedRoutes.kinds` has a kind that the listener does not support."
  NoRoutesAllowed:
    meaning: "`allowedRoutes` has `from: Selector` but no selector, so no route can attach."
  NoListenersAllowed:
    meaning: "`allowedListeners` has `from: Selector` but no selector, so no ListenerSet can attach."
  TooManyListeners:
    meaning: The Gateway has reached its limit on listeners, and the ListenerSet's namespace already has its share of them.
  ListenersNotValid:
    meaning: Some or all listeners are invalid.
    fix: Correct what `status.listeners` reports.
  ListenersNotResolved:
    meaning: Some listeners have invalid references.
  LabelIgnored:
    meaning: A label in `spec.infrastructure` is not copied to the Gateway's Service.
  UnsupportedProtocol:
    meaning: A listener's `protocol`, such as UDP, or a Service port's `appProtocol` is not supported.

Hosts and paths:
  RouteTaken:
    meaning: Another object serves the same host and path, or the same match.
  TrafficTaken:
    meaning: A change gave requests that this object served to another object.
  HostNotOwned:
    meaning: With [host ownership](../guides/host-ownership.md), this namespace does not own the host, so the object gets no requests for that host.
    fix: Use another host, or send its owner the command in the message.
  DelegationIgnored:
    meaning: "`delegate-hosts` is malformed, or names a host that this namespace does not own."
    fix: Write it like `shop.example.com/blog=marketing`, in the owner's namespace.
  HostnameShadowed:
    meaning: Requests for one of the route's hostnames go to a more specific listener.
  AliasIgnored:
    meaning: "`server-alias` or `from-to-www-redirect` has no effect. The Ingress has no rule with a suitable host, or another Ingress already serves the additional name."
  PathGivenTwice:
    meaning: An Ingress lists the same host and path twice. The first is used.
  PathIsLiteral:
    meaning: A path such as `/api/.*` looks like a regular expression, but is matched literally.
    fix: "Use `/api` with `pathType: Prefix`, or set `use-regex`."
  PathsStayLiteral:
    meaning: In ingress-nginx, another Ingress would turn this host's paths into regular expressions. Here they stay literal.
  PathParameterIgnored:
    meaning: A path has a `;`. The text from there to the next `/` is ignored.
  GroupMissing:
    meaning: "`rewrite-target` uses a group, such as `$2`, that the path lacks, so it is empty."
  RewriteLeavesRoute:
    meaning: A snippet's `rewrite` can produce a path that belongs to another Ingress or Service, or that has no route. Such requests get a 403.
    fix: Use a redirect, or `break` in a `configuration-snippet`.
  PassthroughIgnored:
    meaning: "`ssl-passthrough` has no effect on a host."
    fix: Give the Ingress a rule with an exact host and the path `/`. No older Ingress may serve that host and path.
  PassthroughHidesPaths:
    meaning: One Ingress has `ssl-passthrough` for a host, so another Ingress with the same host gets no HTTPS requests.
  CanaryWithoutMain:
    meaning: A canary needs a main Ingress with the same host and path in its namespace, and there is none.
  CanaryTaken:
    meaning: The path already has a canary.
  CanarySettingIgnored:
    meaning: A canary uses the settings of the main Ingress. It gets no requests if it has an access rule that the main Ingress lacks, or is selected by a header that the authentication service sets.

Services and endpoints:
  ServiceMissing:
    meaning: The Service does not exist, so requests get a 503. A missing `default-backend` is ignored.
  PortMissing:
    meaning: The Service has no such TCP port, so requests get a 503.
  EndpointsUnusable:
    meaning: "The Service has endpoints that can never be used: their `addressType` is `FQDN`, or none has the Service's port. Without other endpoints, requests get a 503."
    fix: List IP addresses, and name the slice's ports like the Service's. With a selector, correct `targetPort`.
  PortAmbiguous:
    meaning: The backend's port number is the `port` of one Service port, and the `targetPort` of another. As in ingress-nginx, the one with that `targetPort` is used.
    fix: Use the port's name.
  BackendIgnored:
    meaning: A backend of an Ingress lacks a valid Service name or port.
  BackendNotFound:
    meaning: A route refers to a Service or port that does not exist.
  NoBackend:
    meaning: A route's rule has no backend with a weight above 0, and no redirect.
  InvalidKind:
    meaning: A reference names an unsupported kind, a route has an `ExtensionRef` filter, or a route names an ExternalName Service and the operator does not allow that.
  RefNotPermitted:
    meaning: No ReferenceGrant allows this reference to another namespace.
  DestinationRefused:
    meaning: The Service leads to a destination that the operator does not allow, or to a Service that another namespace serves only behind access rules. Requests get a 503.
    fix: Use a Service with a selector, ask that namespace for a ReferenceGrant, or ask the operator to change `extraContext.destinations`.
  ExternalNameAddress:
    meaning: "`externalName` is an IP address that is not allowed, so requests get a 503."
  ExternalNameLocal:
    meaning: "`externalName` is `localhost` or a name below it, so requests get a 503."
  ExternalNameUnusable:
    meaning: "`externalName` is no valid DNS name, or the port has no number, so requests get a 503."
  ExternalNameUnqualified:
    meaning: "`externalName` has no domain."
  ExternalNameAmbiguous:
    meaning: As in ingress-nginx, an `externalName` such as `web.shop` means a Service of the cluster.
    fix: Append `.svc`, or `.` for a public name.
  NoClusterIp:
    meaning: "`service-upstream` asks for the Service's cluster IP, but the Service has none. Requests go to the Service's endpoints instead."
  TooManyEndpoints:
    meaning: Together, the object's Services have too many endpoints, so HAProxy uses only some endpoints of each Service.
  BalancingNotShared:
    meaning: "`rendergate migrate` found two Ingresses that balance one Service differently, so a client can reach two Pods."
  ZoneHintsIgnored:
    meaning: Requests go to all zones, because another setting, such as affinity, chooses the endpoint.
  ZoneWithoutProxy:
    meaning: Endpoints get no requests, because no proxy runs in their zone.

Certificates:
  SecretMissing:
    meaning: The TLS Secret does not exist, or has no certificate yet.
    fix: Create it with the type `kubernetes.io/tls`, correct `secretName`, or wait for its issuer.
  SecretIgnored:
    meaning: "`secretName` is not a valid name."
    fix: Name a Secret of this namespace, without the namespace.
  SecretUnusable:
    meaning: The TLS Secret of an Ingress has no usable certificate and key.
  SecretDamaged:
    meaning: A Secret that an annotation names has a damaged file.
  NoTlsHost:
    meaning: An entry of `spec.tls` has no `hosts`, and no rule of the Ingress has a host either.
  NoTlsSecret:
    meaning: An entry of `spec.tls` has no `secretName`, and there is no default certificate.
  InvalidCertificateRef:
    meaning: A listener's `tls.certificateRefs` is empty, or names no usable Secret.
  DefaultCertificateUsed:
    meaning: The Secret is missing or does not cover a host, but the default certificate covers it.
  CertificateNameMismatch:
    meaning: The certificate does not cover the host.
  CertificateExpired:
    meaning: The certificate has expired, or an issuer that [clients need](tls.md#expiry).
  CertificateNotYetValid:
    meaning: The certificate's validity starts in the future.
  CertificateChainDefect:
    meaning: A certificate in the chain is not valid PEM, or is too weak.
  CertificateChainOrder:
    meaning: The chain in `tls.crt` is in the wrong order.
  CertificateIssuerMissing:
    meaning: "`tls.crt` lacks the issuer of its certificate, so clients may reject it."
  CertificateWithoutNames:
    meaning: The certificate has no subject alternative name. curl accepts its common name, but browsers and Go clients do not.
  CertificateUnusable:
    meaning: A Secret that is in use has no usable certificate and key.
  CertificateTaken:
    meaning: The host already uses the certificate of another Ingress.
  CertificateUnused:
    meaning: Another certificate takes precedence, so this Secret is not used for the host or port.
  WildcardNotOwned:
    meaning: "`spec.tls` lists a wildcard host that this namespace does not own, so the certificate is used only for the hosts in this Ingress's rules."
  WildcardTooWide:
    meaning: Too many hosts are served with one wildcard certificate, or are exceptions from it. Some of those hosts get another certificate than intended.
    fix: Give the Ingresses of those hosts a `tls` entry, and list hosts in place of the wildcard.
  RedirectWithoutCertificate:
    meaning: "`ssl-redirect` is on for a host without a certificate."
  HostNotRedirected:
    meaning: "`rendergate migrate` found a host that neither `spec.tls` nor the default certificate covers, so it is not redirected to HTTPS."

Client certificates and TLS to backends:
  ClientAuthWithoutTls:
    meaning: "`auth-tls-secret` is set for a rule without a host or certificate, so requests get a 403."
  ClientAuthNotInherited:
    meaning: An Ingress in another namespace requires client certificates on this host. That requirement does not protect the paths of this Ingress.
  ClientCaTaken:
    meaning: Another Ingress already sets a different client CA for this host, or only another namespace may set the host's client CA. Requests to this Ingress get a 403.
  ClientCaUnusable:
    meaning: The Secret of `auth-tls-secret` is missing, or its CA or CRL is unusable. Requests get a 403.
  VerifyDepthIgnored:
    meaning: "`auth-tls-verify-depth` is not enforced."
    fix: Set a path length in the CA certificate.
  InsecureFrontendValidationMode:
    meaning: The Gateway has `AllowInsecureFallback`, so it accepts clients without a valid certificate.
  CaIncomplete:
    meaning: A CA bundle contains no CA certificate, or a bundle for verifying clients has an intermediate CA without its root CA. Verification fails in both cases.
    fix: Store the issuing CA and its root in `ca.crt`.
  InvalidCACertificateKind:
    meaning: An entry of the Gateway's `caCertificateRefs` has an unsupported kind.
  InvalidCACertificateRef:
    meaning: An entry of `caCertificateRefs` is missing, or has no usable CA.
  NoValidCACertificate:
    meaning: None of the CAs in `caCertificateRefs` is usable. For a Gateway, the port is closed. For a BackendTLSPolicy, requests to its Services get a 500.
  BackendSecretUnusable:
    meaning: The Secret for an Ingress's TLS to its backend is missing or unusable, so requests get a 503.
  InvalidBackendTLSPolicy:
    meaning: The Service's BackendTLSPolicy cannot be enforced, so requests get a 500.
    fix: Correct what the policy's status reports.
  InvalidClientCertificateRef:
    meaning: The Gateway's client certificate for backends is unusable, or a route is too large to be served with those of all its Gateways.
  TargetNotFound:
    meaning: A BackendTLSPolicy names a Service or port that does not exist.
    fix: Correct `targetRefs`. `sectionName` is the name of a port.
  Conflicted:
    meaning: Another BackendTLSPolicy applies to the Service instead.
  TooManyAncestors:
    meaning: A BackendTLSPolicy applies to more Gateways than the 16 that its status can list.

Access rules and limits:
  AccessRuleNotEnforced:
    meaning: An access rule is invalid, misspelled or unsupported, so requests are refused.
  AccessRuleIgnored:
    meaning: Another controller's access rule is not enforced, and requests pass without it.
  AccessRuleConflict:
    meaning: A route needs a password and its Gateway or ListenerSet needs a bearer token, or the other way round. A request has only one `Authorization` header, so every request gets a 401.
    fix: Remove one of the two rules, or use a [provider that reads the token from a cookie or another header](jwt-providers.md).
  HostUnprotected:
    meaning: "[`requiredProtection`](../guides/required-protection.md) lists the host, and the route has no access rule, so the proxy refuses its requests."
  AuthSecretMissing:
    meaning: The Secret of `auth-secret` does not exist, so requests get a 403.
  AuthUserSkipped:
    meaning: A line of the Secret of `auth-secret` is unusable or over a limit, so its user gets a 401. The other users can log in.
  InvalidAuthSecret:
    meaning: The passwords or keys for a route's authentication are missing or unusable, so requests get a 403.
  AuthServiceMissing:
    meaning: The Service in `auth-url` does not exist, so requests get a 500.
  DeniedPathOpen:
    meaning: This Ingress denies a path, but another Ingress can serve requests for that path.
  KeyIgnored:
    meaning: The Secret of `jwt-secret` has keys that are not used.
  LiteralWildcard:
    meaning: The value of a required JWT claim contains `*`. That character is compared literally, and is not a wildcard.
    fix: "Write `{\"prefix\": \"team-\"}` in place of `team-*`, or list the values."
  NetworkHasHostBits:
    meaning: A network such as `203.0.113.7/2` has bits set after its prefix. It covers the whole network, not that address.
  RateLimitKeyUnused:
    meaning: A rate limit by key does not work as written. It counts client addresses in place of keys, or does not apply to clients with certificates.
  RateLimitNotShared:
    meaning: Each proxy counts separately, because Lua is off or the port for shared limits is taken.
    fix: Ask the operator to set `extraContext.lua` or `extraContext.sharedLimits.port`.
  PreflightNotMatched:
    meaning: A rule with CORS matches headers that a browser's preflight does not send.
    fix: Add a match with the method `OPTIONS` and no headers.

Annotations and fields:
  LiteralVariable:
    meaning: A filter has text such as `$2`, `$host` or Envoy's `%REQ(host)%`. Gateway API has no groups or variables, so it is sent as it is written.
    fix: Use `ReplacePrefixMatch`, or the annotation `path-rewrite`, `request-headers` or `response-headers`.
  UnknownAnnotation:
    meaning: A stored object has an annotation with the prefix `rendergate.dev/` and an unknown name. A new one is denied.
  ForeignAnnotation:
    meaning: An annotation of another controller is ignored.
    fix: Use the replacement that the message names, or turn on [ingress-nginx compatibility](ingress-nginx.md).
  AnnotationIgnored:
    meaning: An annotation has no effect. For example, it is on a Service, or needs another annotation.
  AnnotationOverridden:
    meaning: Two annotations give one setting different values.
  AnnotationDiffers:
    meaning: An annotation works differently than in ingress-nginx.
  TimeoutWithoutUnit:
    meaning: A timeout such as `30` has no unit, so it is 30 ms.
    fix: Write `30s`.
  TimeoutTooLong:
    meaning: A timeout is reduced to HAProxy's limit.
  UnknownAlgorithm:
    meaning: ingress-nginx's `load-balance` has an unknown value, which works as `round_robin`.
    fix: Use `round_robin` or `ewma`.
  BufferTooSmall:
    meaning: "`proxy-buffer-size` exceeds HAProxy's buffer. Response headers that do not fit get a 502."
    fix: Ask the operator to raise `tune.bufsize` in `extraContext.global`.
  ErrorPagesLimited:
    meaning: "`custom-http-errors` does not replace a status that HAProxy itself sends."
  RedirectNotRewritten:
    meaning: Only one of `proxy-redirect-from` and `proxy-redirect-to` is set.
  HeaderOverridden:
    meaning: '`rendergate migrate` found that the chart values override a header that a snippet sets.'
  CheckFailed:
    meaning: '`rendergate migrate` found an Ingress that would be refused, with no single field at fault.'
  ServerSnippetIgnored:
    meaning: The host already has the `server-snippet` of another Ingress.
  ServerSnippetUnsupported:
    meaning: The host has a `server-snippet` that cannot be enforced, so requests are refused.
  LocationWithoutService:
    meaning: As in ingress-nginx, a `location` in a snippet does not forward requests to a Service. So even the clients that it allows are refused.
    fix: Give the path its own Ingress.
  FieldIgnored:
    meaning: A Gateway API field has no effect, or not its full one. The object is still served.
  UnsupportedValue:
    meaning: A rule or listener has a value that cannot be applied.
  IncompatibleFilters:
    meaning: A rule repeats a filter, or has both `URLRewrite` and `RequestRedirect`.
  MirrorIgnored:
    meaning: A rule redirects, and redirected requests are not mirrored.
  RuleNameRepeated:
    meaning: Two rules of a route have the same name.
  LimitExceeded:
    meaning: The object exceeds a limit, for example on paths or regular expressions. The message gives the effect.
  Invalid:
    meaning: A Gateway API object or RenderConfig has an invalid field, or is quarantined.

The controller:
  Denied:
    meaning: The webhook rejected a change. The Event has the user and the first line of the message.
    fix: Apply it with `--dry-run=server` to see the whole message.
  Quarantined:
    meaning: A stored object does not render or pass the check. Its last accepted revision is served, if there is one.
    fix: Correct the object. For a Secret, the cause is in rendergate's log.
  OutputRefused:
    meaning: HAProxy's new configuration was refused, and the proxies keep the previous one.
    fix: Run `rendergate status`, and correct the object or setting that it names.
  NotDeployed:
    meaning: The configuration passed its check, but could not be deployed.
  Pending:
    meaning: A Gateway's configuration could not be deployed, or a RenderConfig is still being tried.
  ResourceNotApplied:
    meaning: An object that rendergate creates, such as a Gateway's Service, could not be applied.
  StatusConflict:
    meaning: Another client changed the object's status, and rendergate restored it.
    fix: Check that no second controller serves the same class.
  ConfigRejected:
    meaning: A changed configuration file was rejected.
  Refused:
    meaning: A RenderConfig is well-formed, but failed its render or check.
  NotYet:
    meaning: A RenderConfig cannot be used yet, and rendergate keeps trying.
  Unnamed:
    meaning: One of your templates gave an Event a reason without letters or digits.
    fix: Pass a name such as `TeamMissing` to `event()`.
  MoreEvents:
    meaning: An object has more warnings than are reported at once.
