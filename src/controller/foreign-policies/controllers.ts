// The annotations of other controllers, and which of them restrict access.

export interface ForeignRule {
  feature: string;
  /** The values that restrict nothing, besides the empty one. */
  neutral?: RegExp;
  /** What the value names, if an object can acknowledge those. */
  lists?: string;
}

export interface Controller {
  /** `*` is one label. */
  prefixes: string[];
  /** By name, besides those of `ACCESS_RULES`. */
  rules?: Record<string, ForeignRule>;
}

const ADDRESSES = 'source address rule';
const AUTHENTICATION = 'authentication rule';
const FIREWALL = 'web application firewall';
const POLICY = 'access policy';
const NONE = /^none$/i;
const FALSE = /^false$/i;

/** The first one with the prefix of a key applies. */
export const CONTROLLERS: Record<string, Controller> = {
  'ingress-nginx': { prefixes: ['nginx.ingress.kubernetes.io/'] },
  'NGINX Ingress Controller': {
    prefixes: ['nginx.org/', 'nginx.com/', 'appprotect.f5.com/', 'appprotectdos.f5.com/'],
  },
  'HAProxy Kubernetes Ingress Controller': { prefixes: ['haproxy.org/', 'haproxy.com/'] },
  'HAProxy Ingress': { prefixes: ['haproxy-ingress.github.io/', 'ingress.kubernetes.io/'] },
  Traefik: {
    prefixes: ['traefik.ingress.kubernetes.io/'],
    rules: {
      'router.middlewares': { feature: POLICY, lists: 'middleware' },
      // A TLS option can require client certificates.
      'router.tls.options': { feature: POLICY, lists: 'TLS option' },
    },
  },
  Kong: { prefixes: ['konghq.com/'], rules: { plugins: { feature: POLICY, lists: 'plugin' } } },
  APISIX: {
    prefixes: ['k8s.apisix.apache.org/'],
    rules: {
      'blocklist-source-range': { feature: ADDRESSES },
      'enable-csrf': { feature: POLICY },
      'http-allow-methods': { feature: POLICY },
      'http-block-methods': { feature: POLICY },
      'plugin-config-name': { feature: POLICY, lists: 'plugin configuration' },
    },
  },
  'AWS Load Balancer Controller': {
    prefixes: ['alb.ingress.kubernetes.io/'],
    rules: {
      'auth-type': { feature: AUTHENTICATION, neutral: NONE },
      'inbound-cidrs': { feature: ADDRESSES, neutral: /(^|[\s,])0\.0\.0\.0\/0([\s,]|$)/ },
      'jwt-validation': { feature: AUTHENTICATION },
      'mutual-authentication': { feature: AUTHENTICATION, neutral: /^(?![^]*verify)/i },
      scheme: { feature: ADDRESSES, neutral: /^internet-facing$/ },
      'security-group-prefix-lists': { feature: ADDRESSES },
      'security-groups': { feature: ADDRESSES, lists: 'security group' },
      'waf-acl-id': { feature: FIREWALL, neutral: NONE },
      'wafv2-acl-arn': { feature: FIREWALL, neutral: NONE },
      'wafv2-acl-name': { feature: FIREWALL, neutral: NONE },
      'web-acl-id': { feature: FIREWALL, neutral: NONE },
    },
  },
  'Azure Application Gateway': {
    prefixes: ['appgw.ingress.kubernetes.io/'],
    rules: { 'use-private-ip': { feature: ADDRESSES, neutral: FALSE }, 'waf-policy-for-path': { feature: FIREWALL } },
  },
  Contour: { prefixes: ['projectcontour.io/'] },
  'Other load balancers': { prefixes: ['*.ingress.kubernetes.io/'] },
};

export const ALLOW_LISTS = ['allowlist-source-range', 'whitelist-source-range', 'allow-list', 'whitelist'];
export const DENY_LISTS = ['denylist-source-range', 'deny-list', 'blacklist'];

/** Names that restrict access or can contain a restriction, under every prefix. `*` matches the start or end of a name. */
export const ACCESS_RULES = {
  'raw configuration': ['*-snippet', '*-snippets', 'config-backend*', 'config-frontend*', 'cr-backend'],
  'authentication rule': ['auth-*', 'basic-auth-secret', 'jwt-key', 'oauth', 'enable-global-auth', 'client-ca'],
  'source address rule': [...ALLOW_LISTS, ...DENY_LISTS],
  'access policy': ['policies', 'route-acl', 'router.middlewares', 'router.tls.options'],
  'web application firewall': ['enable-modsecurity', 'enable-owasp-core-rules', 'waf', 'app-protect-*'],
  'TLS passthrough': ['ssl-passthrough'],
};

/** The title of the controller that reads this annotation. */
export function controllerOf(key: string): string | undefined {
  const prefix = key.slice(0, key.indexOf('/') + 1);
  const wildcard = prefix.replace(/^[\w-]+\./, '*.');
  for (const title in CONTROLLERS) {
    if (CONTROLLERS[title]?.prefixes.some((one) => one === prefix || one === wildcard)) return title;
  }
  return undefined;
}

/** The entry that the annotation's controller has for it. */
export function foreignRuleOf(key: string): ForeignRule | undefined {
  const { rules = {} } = CONTROLLERS[controllerOf(key) ?? ''] ?? {};
  const name = key.slice(key.indexOf('/') + 1);
  return Object.hasOwn(rules, name) ? rules[name] : undefined;
}
