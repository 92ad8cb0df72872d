// Objects at the size limits of their API.
import { backendRef, gateway, httpRoute } from '../controller/gateway-objects.js';
import { ingress, rule, secret, tlsSecret } from '../support/objects.js';
import type { Keys } from './keys.js';
import type { Network } from './network.js';
import { type Annotations, endpointSlice, HOSTILE, PATH, route, EDGE_GATEWAY, site, times } from './objects.js';

const TITLE = `${HOSTILE}/large`;
const HOST = 'large.evil.test';
const LONG_DOMAIN = `${'d'.repeat(58)}.`.repeat(4) + 'test';
const SECRET_BYTES = 1_000_000;

/** As many as fit into the 256 KiB of an object's annotations, on so many backends that the output is too large. */
export function manySourceRanges(): object {
  const ranges = times(20_000, (index) => `10.${index >> 8}.${index & 255}.1`).join();
  const paths = times(80, (index): [string, string, string] => ['Prefix', `/${index}`, `app-${index}`]);
  return ingress(HOSTILE, 'large', { rules: [rule(HOST, ...paths)] }, { 'allow-source-range': ranges });
}

export function largeObjects({ hostile, ca }: Keys, network: Network): Readonly<Record<string, () => object[]>> {
  const filling = (pem: string): string => pem.repeat(SECRET_BYTES / pem.length);
  const pairs = (length: number): object[] => times(16, (index) => ({ name: `h${index}`, value: 'v'.repeat(length) }));
  const backendRefs = [backendRef('app')];
  return {
    'source ranges': () => [manySourceRanges()],
    paths: () => {
      const paths = times(3_000, (index): [string, string, string] => ['Prefix', `/${'p'.repeat(200)}${index}`, 'app']);
      return [ingress(HOSTILE, 'large', { rules: [rule('www.shop.test', ...paths)] })];
    },
    hosts: () => {
      const hosts = times(1_000, (index) => `h${index}.${LONG_DOMAIN}`);
      const rules = hosts.map((host) => rule(host, ['Prefix', '/', 'app']));
      return [ingress(HOSTILE, 'large', { rules, tls: [{ hosts, secretName: 'tls' }] })];
    },
    endpoints: () => [
      site(TITLE, HOST, 'app'),
      ...times(6, (part) => {
        const addresses = times(1_000, (index) => network.unusedAddress(part * 1_000 + index));
        return endpointSlice(`${HOSTILE}/app`, addresses, undefined, part + 1);
      }),
    ],
    'users of one Service, Secret and list': () => {
      const ranges = times(2_000, (index) => `10.${index >> 8}.${index & 255}.0/24`).join();
      const rulesOf = (index: number): Annotations => ({
        'deny-source-range': ranges,
        ...(index % 2 === 0 && { 'auth-secret': 'large' }),
        ...(index % 3 === 0 && { 'request-headers': `X-Customer: c${index}` }),
      });
      const addresses = times(300, (index) => network.unusedAddress(index));
      return [
        secret(TITLE, { auth: times(2_000, (index) => `u${index}:$1$abcdefgh$G//4keteveJp0qb8z2DxG/\n`).join('') }),
        endpointSlice(`${HOSTILE}/app`, addresses, undefined, 1),
        ...times(40, (index) => site(`${TITLE}-${index}`, `c${index}.${HOST}`, 'app', rulesOf(index))),
      ];
    },
    'certificate chain': () => [tlsSecret(`${HOSTILE}/evil-0`, { ...hostile, cert: hostile.cert + filling(ca.cert) })],
    'CA bundle': () => [
      secret(TITLE, { 'ca.crt': filling(ca.cert) }),
      site(TITLE, HOST, 'app', { 'auth-tls-secret': 'large' }, 'tls'),
    ],
    users: () => [
      secret(TITLE, { auth: times(20_000, (index) => `u${index}:$1$abcdefgh$G//4keteveJp0qb8z2DxG/\n`).join('') }),
      site(TITLE, HOST, 'app', { 'auth-secret': 'large' }),
    ],
    listeners: () => {
      const listeners = times(64, (index) => ({
        name: `l${index}.${LONG_DOMAIN}`,
        hostname: `h${index}.${LONG_DOMAIN}`,
        port: 1 + index,
        protocol: 'HTTPS',
        tls: { certificateRefs: times(64, (ref) => ({ name: ref ? `missing-${ref}` : 'tls' })) },
      }));
      return [gateway(HOSTILE, 'large', listeners)];
    },
    'parents, hostnames and matches': () => {
      const matches = (rule: number): object[] =>
        times(8, (index) => ({ path: { value: `${PATH}/${rule}/${index}` } }));
      const section = (index: number): string => (index === 0 ? 'http' : `tenant-${index}`);
      const spec = {
        parentRefs: times(32, (index) => ({ ...EDGE_GATEWAY, sectionName: section(index) })),
        hostnames: times(16, (index) => `h${index}.${LONG_DOMAIN}`),
        rules: times(16, (index) => ({ matches: matches(index), backendRefs })),
      };
      return [httpRoute(HOSTILE, 'large', spec)];
    },
    'headers and backends': () => {
      const rules = times(16, (index) => ({
        matches: [
          { path: { value: `/${index}` }, headers: pairs(index * 256 + 1), queryParams: pairs(index * 64 + 1) },
        ],
        filters: [{ type: 'RequestHeaderModifier', requestHeaderModifier: { set: pairs(index * 20 + 1) } }],
        backendRefs: times(16, (ref) => backendRef(`app-${ref}`, { weight: 1_000_000 })),
      }));
      return [route(TITLE, 'http', HOST, rules)];
    },
  };
}
