// What an HTTPRoute has in place of each annotation that applies only to Ingresses. Warnings and the reference page use it.

/** `use` completes "use ...". `because` says why a route has nothing like it. Code is in backticks. */
export type Equivalent = { use: string } | { because: string };

/** By the name of the annotation. */
const EQUIVALENTS: [RegExp, Equivalent][] = [
  [
    /^(force-)?ssl-redirect$/,
    { use: 'a route on the HTTP listener with a `RequestRedirect` filter and `scheme: https`' },
  ],
  [/^(permanent|temporal)-redirect(-code)?$/, { use: 'a `RequestRedirect` filter' }],
  [/^app-root$/, { use: 'a rule with an `Exact` match for `/` and a `RequestRedirect` filter' }],
  [/^from-to-www-redirect$/, { use: 'a second route for the other host, with a `RequestRedirect` filter' }],
  [/^server-alias$/, { use: '`spec.hostnames`' }],
  [/^prefer-routes$/, { because: 'the Ingresses of a host decide when routes get it' }],
  [/^use-regex$/, { use: 'a path match of the type `RegularExpression`' }],
  [/^rewrite-target$/, { use: 'a `URLRewrite` filter, or `rendergate.dev/path-rewrite` for groups' }],
  [/^upstream-vhost$/, { use: 'the `hostname` of a `URLRewrite` filter' }],
  [/^x-forwarded-prefix$/, { use: 'a `RequestHeaderModifier` filter' }],
  [/^hsts$/, { use: 'a `ResponseHeaderModifier` filter for `Strict-Transport-Security`' }],
  [/^(enable-cors|cors-.*)$/, { use: 'a `CORS` filter' }],
  [/^(affinity(-mode)?|session-cookie-.*)$/, { use: "a rule's `sessionPersistence`" }],
  [/^canary(-weight(-total)?)?$/, { use: 'the `weight` of `backendRefs`' }],
  [/^proxy-next-upstream/, { use: "a rule's `retry`" }],
  [/^canary-by-/, { use: 'a rule with a header match' }],
  [/^backend-protocol$/, { use: "the Service port's `appProtocol`, a BackendTLSPolicy or a GRPCRoute" }],
  [/^proxy-ssl-/, { use: "a BackendTLSPolicy, and the Gateway's `tls.backend` for a client certificate" }],
  [/^auth-tls-(secret|verify-client)$/, { use: "the Gateway's `tls.frontend`" }],
  [/^auth-tls-/, { because: 'the Gateway verifies client certificates for a whole port, before a route is chosen' }],
  [/^ssl-passthrough$/, { use: 'a TLSRoute on a listener in the mode `Passthrough`' }],
  [
    /^(default-backend|custom-http-errors)$/,
    { because: 'a route reaches only the Services in its spec, which its status and ReferenceGrants cover' },
  ],
  [/^satisfy$/, { because: 'it exists only for ingress-nginx compatibility, and all access rules of a route apply' }],
  [
    /^(configuration|server)-snippet$/,
    { use: 'filters, or the annotations `request-headers`, `response-headers`, `deny-paths` and `fixed-responses`' },
  ],
];

export function equivalentOnRoutes(name: string): Equivalent | undefined {
  return EQUIVALENTS.find(([pattern]) => pattern.test(name))?.[1];
}
