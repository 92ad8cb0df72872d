// Valid states of small applications. A commit can lead from any state of a family to any other.
import { makeCa } from '../support/client-pairs.js';
import { configMap, ingress, ingressClass, rule, secret, service, tlsSecret } from '../support/objects.js';
import { backendRef, gateway, GATEWAY_GROUP, gatewayClass, httpRoute, referenceGrant } from './gateway-objects.js';
import { issue } from './tls-objects.js';

export interface Family {
  /** The states by name. The state without objects is implied. */
  readonly states: Readonly<Record<string, readonly object[]>>;
  /** The commits, as "FROM > TO", that can need two steps. */
  readonly twoSteps?: RegExp;
}

export const HOST = 'shop.test';
export const PLATFORM = [ingressClass, gatewayClass, ...service('shop', 'web'), ...service('blog', 'web')];

const USERS = `ann:$2y$05$${'a'.repeat(53)}`;
const OFFICE = '192.0.2.0/24';
const pair = await issue('shop', [HOST]);
const ca = { 'ca.crt': (await makeCa('clients')).cert };
const DAMAGED_CA = { 'ca.crt': '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n' };

const certificate = tlsSecret('shop/tls', pair);
const TLS = { tls: [{ hosts: [HOST], secretName: 'tls' }] };

function site(title: string, annotations: Record<string, string> = {}, spec: object = {}, path = '/'): object {
  const [namespace = '', name = ''] = title.split('/');
  return ingress(namespace, name, { rules: [rule(HOST, ['Prefix', path, 'web'])], ...spec }, annotations);
}

function route(name: string, spec: object = {}, annotations: Record<string, string> = {}): object {
  const rules = [{ backendRefs: [backendRef('web')] }];
  return httpRoute('shop', name, { hostnames: [HOST], rules, ...spec }, { annotations });
}

function https(name: string, certificateRef: object = { name: 'tls' }): object {
  return { name, port: 443, protocol: 'HTTPS', hostname: HOST, tls: { certificateRefs: [certificateRef] } };
}

function grant(namespace: string, from: string, to: string): object {
  const group = from === 'Ingress' ? 'networking.k8s.io' : GATEWAY_GROUP;
  const source = { group, kind: from, namespace: 'shop' };
  return referenceGrant(namespace, 'shop', source, { kind: to });
}

function backendTls(name: string, caName: string): object {
  const spec = {
    targetRefs: [{ group: '', kind: 'Service', name: 'web' }],
    validation: { hostname: 'web.test', caCertificateRefs: [{ group: '', kind: 'ConfigMap', name: caName }] },
  };
  return { apiVersion: `${GATEWAY_GROUP}/v1`, kind: 'BackendTLSPolicy', metadata: { namespace: 'shop', name }, spec };
}

const passthrough = (name: string, ranges: string): object =>
  site(`shop/${name}`, { 'ssl-passthrough': 'true', 'allow-source-range': ranges });
const verifying = (secretName: string): object => site('shop/web', { 'auth-tls-secret': secretName }, TLS);
const LOCKED = { 'allow-source-range': OFFICE };
const expression = (annotations = {}): object =>
  site('shop/web', { 'use-regex': 'true', ...annotations }, {}, '/app(/|$)(.*)');
const edge = gateway('shop', 'edge');
const delegation = { 'delegate-hosts': `${HOST}/blog=blog` };

export const FAMILIES = {
  'client certificates': {
    states: {
      open: [certificate, site('shop/web', {}, TLS), secret('pki/ca', ca), secret('shop/ca', {})],
      granted: [certificate, verifying('pki/ca'), secret('pki/ca', ca), grant('pki', 'Ingress', 'Secret')],
      own: [certificate, verifying('ca'), secret('shop/ca', ca)],
      damaged: [secret('shop/ca', DAMAGED_CA)],
    },
    twoSteps: /^damaged > own$/,
  },
  'overlapping paths': {
    states: {
      open: [expression(), site('shop/admin', {}, {}, '/app/admin')],
      locked: [expression(LOCKED), site('shop/admin', LOCKED, {}, '/app/admin')],
    },
    twoSteps: /^(open > locked|locked > open)$/,
  },
  'basic authentication': {
    states: {
      open: [site('shop/web'), edge, route('web'), secret('shop/users', { token: 'x' })],
      unused: [secret('shop/users', { token: 'x' })],
      ingress: [site('shop/web', { 'auth-secret': 'users' }), secret('shop/users', { token: 'x', auth: USERS })],
      route: [edge, route('web', {}, { 'rendergate.dev/auth-secret': 'users' }), secret('shop/users', { auth: USERS })],
      renamed: [site('shop/renamed', { 'auth-secret': 'staff' }), secret('shop/staff', { auth: USERS })],
      plaintext: [secret('shop/users', { auth: 'ann:password' })],
    },
    // The older Ingress would serve the path of the renamed one without its password.
    twoSteps: /^plaintext > (ingress|route)$|^open > renamed$/,
  },
  certificates: {
    states: {
      empty: [site('shop/web'), tlsSecret('shop/tls', { cert: '', key: '' })],
      host: [site('shop/web', {}, TLS), certificate],
      upstream: [site('shop/web', { 'backend-protocol': 'https', 'proxy-ssl-secret': 'tls' }), certificate],
      listener: [gateway('shop', 'edge', [https('https')]), route('web'), certificate],
    },
  },
  passthrough: {
    states: {
      old: [passthrough('old', OFFICE)],
      renamed: [passthrough('renamed', OFFICE)],
      narrower: [passthrough('narrower', '192.0.2.0/25')],
      terminated: [site('shop/terminated', { 'auth-secret': 'users' }), secret('shop/users', { auth: USERS })],
      guarded: [site('shop/old'), site('shop/admin', { 'allow-source-range': '198.51.100.0/24' }, {}, '/admin')],
    },
    // A new name with a stricter or another rule is bypassed while the older Ingress has the host.
    twoSteps:
      /^(old|renamed|narrower) > (guarded|terminated)$|^(guarded|terminated) > (old|renamed|narrower)$|^guarded > terminated$|^(old|renamed) > narrower$/,
  },
  delegation: {
    states: {
      alone: [site('shop/web')],
      renamed: [site('shop/renamed')],
      delegated: [site('shop/web', delegation), site('blog/web', {}, {}, '/blog')],
      moved: [site('blog/web')],
    },
    twoSteps: /delegated$|moved/,
  },
  'Gateway API': {
    states: {
      plain: [edge, route('web')],
      renamed: [gateway('shop', 'renamed'), route('renamed', { parentRefs: [{ name: 'renamed' }] })],
      section: [
        gateway('shop', 'edge', [https('secure')]),
        route('web', { parentRefs: [{ name: 'edge', sectionName: 'secure' }] }),
        certificate,
      ],
      'granted certificate': [
        gateway('shop', 'edge', [https('secure', { namespace: 'pki', name: 'tls' })]),
        route('web'),
        tlsSecret('pki/tls', pair),
        grant('pki', 'Gateway', 'Secret'),
      ],
      'granted Service': [
        edge,
        route('web', { rules: [{ backendRefs: [backendRef('web', { namespace: 'blog' })] }] }),
        grant('blog', 'HTTPRoute', 'Service'),
      ],
      'client CA': [
        gateway('shop', 'edge', [https('secure')], {
          tls: { frontend: { default: { validation: { caCertificateRefs: [{ kind: 'ConfigMap', name: 'ca' }] } } } },
        }),
        route('web'),
        certificate,
        configMap('shop/ca', ca),
      ],
      'backend TLS': [edge, route('web'), backendTls('web', 'ca'), configMap('shop/ca', ca)],
      'renamed policy': [edge, route('web'), backendTls('renamed', 'servers'), configMap('shop/servers', ca)],
    },
  },
} satisfies Record<string, Family>;
