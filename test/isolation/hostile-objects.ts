// Generates objects of the hostile tenant. They fit the API's schema; nothing else restricts them, except that every
// address that HAProxy could connect to is on loopback.
import { createPublicKey } from 'node:crypto';
import { gateway, httpRoute, referenceGrant } from '../controller/gateway-objects.js';
import { ingress, secret, tlsSecret } from '../support/objects.js';
import type { Random } from '../fuzz/random.js';
import { annotations, mutate } from './hostile-values.js';
import { inInternalClass } from './internal-sites.js';
import { damaged, type Keys, unusableCas, unusablePairs } from './keys.js';
import { HOSTILE_LISTENERS } from './model.js';
import { type Network, PORTS, ZONES } from './network.js';
import { annotated, endpointSlice, HOSTILE, PATH, service, EDGE_GATEWAY } from './objects.js';
import { SHARED_GATEWAY, times, withHints } from './objects.js';

const NAMES = ['a', 'b', 'c', 'www', 'shared', 'a.b', `${'n'.repeat(60)}.`.repeat(4) + 'n'.repeat(9)];
const SERVICES = ['app', 'app', 'app', 'other', 'web'];
const TLS_SECRETS = ['tls', 'tls', 'other-tls', ...HOSTILE_LISTENERS];
const SECRETS = ['data', 'data', 'tls', 'shop/staff', 'missing'];
const OWN_HOSTS = ['a.evil.test', 'evil-0.evil.test', '*.evil.test', '*.test', `${'h'.repeat(60)}.`.repeat(4) + 'test'];
/** Gateway API gives a host on a shared listener to the most specific match of any namespace, so blog's hosts are not here. */
const HOSTS = [
  ...OWN_HOSTS,
  ...['www', 'admin', 'api', 'canary', 'old', 'gw', 'partners', '*'].map((label) => `${label}.shop.test`),
  '*.blog.test',
];
const HINTED_ZONES = [ZONES.own, ZONES.own, 'www.shop.test', `:blog:v1:80:${ZONES.own}`, 'z'.repeat(63)];
const HEADERS = ['X-Tenant', 'Host', 'Cookie', 'Content-Length', 'X-Forwarded-For', "!#$%&'*+-.^_`|~", 'h'.repeat(256)];

export class HostileObjects {
  constructor(
    private readonly random: Random,
    private readonly keys: Keys,
    private readonly network: Network,
    private readonly hasSharedGateway = false,
  ) {}

  any(): object {
    const weights = { ingress: 10, route: 8, tlsSecret: 3, dataSecret: 2, service: 2, slice: 1, gateway: 2, grant: 1 };
    return this[this.random.weighted(weights)]();
  }

  ingress(): object {
    const { random } = this;
    const backend = (): object =>
      random.chance(5)
        ? { resource: { kind: 'Bucket', name: 'b' } }
        : {
            service: {
              name: random.pick(SERVICES),
              port: random.pick([{ number: 80 }, { name: 'http' }, { number: 1 }]),
            },
          };
    const path = (): object => ({
      path: `/${mutate(random, random.pick([PATH.slice(1), '', 'api/(.*)', '.well-known/acme-challenge/t']))}`,
      pathType: random.pick(['Exact', 'Prefix', 'ImplementationSpecific']),
      backend: backend(),
    });
    const rules = this.#list(3, () => ({
      ...this.#maybe(90, { host: random.pick(HOSTS) }),
      http: { paths: this.#list(3, path) },
    }));
    const tls = this.#list(2, () => ({
      ...this.#maybe(80, { hosts: random.chance(70) ? rules.flatMap(({ host }) => host ?? []) : [random.pick(HOSTS)] }),
      ...this.#maybe(90, { secretName: random.pick(TLS_SECRETS) }),
    }));
    const spec = { rules, ...this.#maybe(45, { tls }), ...this.#maybe(15, { defaultBackend: backend() }) };
    const object = annotated(ingress(HOSTILE, random.pick(NAMES), spec), annotations(random, SECRETS));
    // About a third are internal, and a later revision of the same name often moves.
    return JSON.stringify(spec).length % 3 === 0 ? inInternalClass(object) : object;
  }

  route(): object {
    const { random } = this;
    const parent = (): object =>
      random.chance(15)
        ? { name: random.pick(NAMES) }
        : {
            ...EDGE_GATEWAY,
            ...this.#maybe(70, {
              sectionName: random.pick(['http', 'http', 'shop', 'partners', ...HOSTILE_LISTENERS]),
            }),
            ...this.#maybe(10, { port: random.pick([80, 443, 1]) }),
          };
    const backendRef = (): object => ({
      name: random.pick(SERVICES),
      port: 80,
      ...this.#maybe(10, { namespace: 'shop' }),
      ...this.#maybe(30, { weight: random.pick([0, 1, 1_000_000]) }),
      ...this.#maybe(15, { filters: [this.#filter()] }),
    });
    const rules = this.#list(3, () => ({
      ...this.#maybe(80, { matches: this.#list(3, () => this.#match()) }),
      ...this.#maybe(45, { filters: [this.#filter()] }),
      ...this.#maybe(90, { backendRefs: this.#list(3, backendRef) }),
      ...this.#maybe(15, { timeouts: { request: random.pick(['0s', '1ms', '99999h99999m99999s']) } }),
    }));
    const hostnames = this.#maybe(80, { hostnames: this.#list(3, () => random.pick(HOSTS)) });
    const name = random.pick(NAMES);
    const parentRefs = [...this.#list(2, parent), ...(this.hasSharedGateway ? [SHARED_GATEWAY] : [])];
    const route = httpRoute(HOSTILE, name, { parentRefs, ...hostnames, rules });
    return random.chance(20) ? annotated(route, annotations(random, SECRETS)) : route;
  }

  gateway(): object {
    const { random } = this;
    const certificateRef = (): object => ({
      name: random.pick(TLS_SECRETS),
      ...this.#maybe(15, { namespace: 'shop' }),
    });
    const listeners = times(random.pick([1, 2, 4]), (index) => {
      const protocol = random.pick(['HTTP', 'HTTP', 'HTTPS', 'HTTPS', 'TCP', 'example.com/other']);
      return {
        name: `l${index}`,
        protocol,
        port: random.pick([80, 443, 1, 65_535, PORTS.http]),
        ...this.#maybe(protocol === 'TCP' ? 0 : 60, { hostname: random.pick(HOSTS) }),
        ...this.#maybe(protocol === 'HTTPS' ? 100 : 0, { tls: { certificateRefs: this.#list(2, certificateRef) } }),
        ...this.#maybe(50, { allowedRoutes: { namespaces: { from: random.pick(['All', 'Same', 'Selector']) } } }),
      };
    });
    const validation = { caCertificateRefs: [{ group: '', kind: 'Secret', name: 'data' }] };
    return gateway(HOSTILE, random.pick(NAMES), listeners, {
      ...this.#maybe(25, { tls: { frontend: { default: { validation } } } }),
      ...this.#maybe(10, { addresses: [{ type: 'IPAddress', value: this.network.proxy }] }),
      ...this.#maybe(20, { infrastructure: { annotations: { note: this.#text('note', 4_096) } } }),
    });
  }

  tlsSecret(name = this.random.pick(TLS_SECRETS)): object {
    const { random, keys } = this;
    const { cert, key } = random.pick([keys.hostile, keys.expired, ...unusablePairs(keys)]);
    const pair = random.chance(20) ? { cert: mutate(random, cert).slice(0, 500_000), key } : { cert, key };
    return tlsSecret(`${HOSTILE}/${name}`, pair);
  }

  dataSecret(): object {
    const { random, keys } = this;
    const ca = random.pick([{ 'ca.crt': keys.ca.cert }, { 'ca.crt': keys.weak.cert }, ...unusableCas(keys)]);
    const { cert, key } = random.pick([keys.client, ...unusablePairs(keys)]);
    return secret(`${HOSTILE}/data`, {
      ...ca,
      ...this.#maybe(30, { 'tls.crt': cert, 'tls.key': key }),
      ...this.#maybe(70, { auth: mutate(random, 'user:$1$abcdefgh$G//4keteveJp0qb8z2DxG/') }),
      ...this.#maybe(70, this.#tokenKeys()),
    });
  }

  service(): object {
    const { random } = this;
    const port = {
      name: 'http',
      port: random.pick([80, 80, 1]),
      protocol: random.pick(['TCP', 'TCP', 'UDP']),
      ...this.#maybe(50, { appProtocol: random.pick(['https', 'kubernetes.io/h2c', 'grpcs', 'example.com/x']) }),
    };
    const externalName = random.pick(['external.test', 'external.test.', 'localhost', this.network.proxy]);
    const type = this.#maybe(40, { type: 'ExternalName', externalName });
    const distribution = this.#maybe(50, { trafficDistribution: this.#text('PreferSameZone', 256) });
    return service(`${HOSTILE}/${random.pick(SERVICES)}`, { ports: [port], ...type, ...distribution });
  }

  /** Its endpoints include addresses that innocent Pods had. */
  slice(name = this.random.pick(SERVICES)): object {
    const { random, network } = this;
    const unused = times(1 + random.int(3), () => network.unusedAddress(random.int(10_000)));
    const slice = endpointSlice(`${HOSTILE}/${name}`, [...unused, ...network.reuseAddresses()]);
    if (random.chance(40)) return slice;
    // The number of reused addresses depends on timing, so it must not decide how many numbers are drawn.
    const zones = this.#list(8, () => this.#text(random.pick(HINTED_ZONES), 4_096));
    return withHints(slice, () => zones);
  }

  grant(): object {
    const { random } = this;
    const from = { kind: random.pick(['Gateway', 'HTTPRoute']), namespace: random.pick(['edge', 'shop']) };
    return referenceGrant(HOSTILE, 'edge', from, { kind: random.pick(['Secret', 'Service']) });
  }

  /** The data of a Secret for `jwt-secret`. */
  #tokenKeys(): Record<string, string> {
    const { random, keys } = this;
    const key = createPublicKey(random.pick([keys.hostile, keys.hostile, keys.weak]).cert);
    const pem = String(key.export({ type: 'spki', format: 'pem' }));
    const jwk = (): object => ({
      ...key.export({ format: 'jwk' }),
      kid: this.#text('current', 512),
      ...this.#maybe(30, { [random.pick(['alg', 'kty', 'crv', 'x', 'n', 'e', 'd'])]: this.#text('PS256', 512) }),
    });
    const jwks = JSON.stringify({ keys: times(random.pick([1, 1, 2, 32, 33]), jwk) });
    return random.pick([
      { 'jwks.json': jwks },
      { 'jwks.json': this.#text(jwks, 500_000) },
      { 'key.pem': this.#text(pem, 500_000) },
      { 'key.pem': random.pick([damaged(pem), pem + damaged(pem), keys.hostile.key, keys.expired.cert]) },
    ]);
  }

  #match(): object {
    const { random } = this;
    const type = (): object => this.#maybe(5, { type: 'RegularExpression' });
    const pair = (limit: number): object => ({ name: random.pick(HEADERS), value: this.#text('v1', limit), ...type() });
    const value = random.pick(['/', PATH, "/a%20b/$&'()*+,;=:@~", '/p'.repeat(512)]);
    return {
      path: { type: random.pick(['Exact', 'PathPrefix']), value, ...type() },
      ...this.#maybe(20, { method: random.pick(['GET', 'CONNECT']) }),
      ...this.#maybe(30, { headers: [pair(4_096)] }),
      ...this.#maybe(30, { queryParams: [pair(1_024)] }),
    };
  }

  #filter(): object {
    const { random } = this;
    const header = (): object[] => [{ name: random.pick(HEADERS), value: this.#text('some value', 4_096) }];
    const headers = { set: header(), ...this.#maybe(40, { add: header(), remove: [this.#text('X-Old', 256)] }) };
    const path = random.pick([
      { type: 'ReplaceFullPath', replaceFullPath: this.#text('/new', 1_024) },
      { type: 'ReplacePrefixMatch', replacePrefixMatch: this.#text('/new', 1_024) },
    ]);
    const target = { ...this.#maybe(60, { path }), ...this.#maybe(50, { hostname: 'www.shop.test' }) };
    return random.pick([
      { type: 'RequestHeaderModifier', requestHeaderModifier: headers },
      { type: 'ResponseHeaderModifier', responseHeaderModifier: headers },
      { type: 'URLRewrite', urlRewrite: target },
      { type: 'RequestRedirect', requestRedirect: { ...target, statusCode: random.pick([301, 302]) } },
      { type: 'CORS', cors: { allowOrigins: ['https://*.evil.test'], exposeHeaders: [random.pick(HEADERS)] } },
      { type: 'RequestMirror', requestMirror: { backendRef: { name: 'web', namespace: 'shop', port: 80 } } },
      { type: 'ExtensionRef', extensionRef: { group: 'example.com', kind: 'Filter', name: 'f' } },
    ]);
  }

  #text(example: string, limit: number): string {
    return mutate(this.random, example).slice(0, limit).toWellFormed() || example;
  }

  #list<T>(most: number, make: () => T): T[] {
    return times(this.random.chance(60) ? 1 : 1 + this.random.int(most), make);
  }

  #maybe<T extends object>(percent: number, fields: T): Partial<T> {
    return this.random.chance(percent) ? fields : {};
  }
}
