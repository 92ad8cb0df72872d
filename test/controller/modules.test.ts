import { describe, expect, it, jest } from '@jest/globals';

import type * as Misnamed from '../../src/controller/annotations/misnamed.js';
import type * as Annotations from '../../src/controller/annotations/read.js';
import type * as Claims from '../../src/controller/common/claims.js';
import type * as RouteAnnotations from '../../src/controller/gateway/annotations.js';
import type * as Rules from '../../src/controller/ingress/rules.js';
import type * as Tls from '../../src/controller/ingress/tls/tls.js';
import type * as PathMap from '../../src/controller/ingress/paths/path-map.js';
import type * as Settings from '../../src/controller/settings/proxy.js';
import type * as Servers from '../../src/controller/backend/servers.js';
import type * as TlsSecret from '../../src/controller/tls/secret.js';
import type { IngressInstance as Instance } from '../../src/controller/ingress/types.js';
import { loadModule } from '../../scripts/generate/load-module.js';
import { checkedSettings } from '../support/checked-settings.js';
import { ingress, rule, to } from '../support/objects.js';
import { growthOfSearches } from '../support/searched.js';

/** An instance for the Ingress shop/web, with only the parts that a test gives it. */
function instanceOf(spec: object, parts: object = {}): Instance {
  const renderSubject = { namespace: 'shop', name: 'web' };
  return {
    item: ingress('shop', 'web', spec),
    renderSubject,
    extraContext: {},
    event: jest.fn(),
    ...parts,
  } as unknown as Instance;
}

const reasonsOf = ({ event }: Instance): string[] => jest.mocked(event).mock.calls.map(([, reason]) => reason);

describe('readAnnotations', () => {
  const { readAnnotations } = loadModule<typeof Annotations>('annotations/read');
  const annotated = (annotations: Record<string, string>): Instance =>
    instanceOf({}, { item: ingress('shop', 'web', {}, annotations) });

  it.each([
    ['allow-source-range', '10.0.0.1,, ::1/128', { allowSourceRange: ['10.0.0.1', '::1/128'] }],
    ['body-size-max', ' 2K ', { bodySizeMax: { max: 2048, nginx: false } }],
    ['body-size-max', '0', { bodySizeMax: { max: 0, nginx: false } }],
    ['ssl-redirect', 'false', { sslRedirect: false }],
    ['path-rewrite', '/new', { pathRewrite: { regex: '.*', replacement: '/new' } }],
    [
      'path-rewrite',
      '%[a-f]{40}  /',
      { pathRewrite: { regex: '(*LIMIT_MATCH=1000)\\x25[a-f]{40}', replacement: '/' } },
    ],
    ['config-backend', '', {}],
    ['timeout-server', '1m30s', { timeoutServer: '90s' }],
    ['timeout-server', '1h 30m', { timeoutServer: '5400s' }],
    ['timeout-connect', '1s500ms', { timeoutConnect: '1500ms' }],
    ['timeout-connect', '0s1us', { timeoutConnect: '1ms' }],
    ['timeout-server', '5m', { timeoutServer: '5m' }],
    ['timeout-server', 'soon', { timeoutServer: 'soon' }],
    ['proxy-read-timeout', '1m30s', { proxyReadTimeout: 90 }],
    ['slow-start', '1m30s', { slowStart: 90 }],
    ['health-check-interval', '2m', { healthCheckInterval: 120 }],
    ['auth-timeout', '1m0s', { authTimeout: 60 }],
    ['jwt-clock-tolerance', '1m30s', { jwtClockTolerance: 90 }],
  ])('parses %s: %j', (name, value, settings) => {
    expect(readAnnotations(annotated({ [name]: value }))).toEqual(settings);
  });

  it('warns about an unknown name and a timeout without a unit', () => {
    const instance = annotated({ 'timeout-connect': '5', timeoutServer: '5s' });
    loadModule<typeof Misnamed>('annotations/misnamed').checkUnknownAnnotations(instance);
    expect(readAnnotations(instance)).toEqual({ timeoutConnect: '5' });
    expect(reasonsOf(instance)).toEqual(['UnknownAnnotation', 'TimeoutWithoutUnit']);
  });

  it('reduces a sum that HAProxy would refuse, so that a stored object stays served', () => {
    const instance = annotated({ 'timeout-server': '24d48h' });
    expect(readAnnotations(instance)).toEqual({ timeoutServer: '2147483s' });
    expect(reasonsOf(instance)).toEqual(['TimeoutTooLong']);
  });

  it.each(['1h1s', '1s500ms', '0m0s', '1000', '1m30'])('rejects slow-start: %s', (value) => {
    expect(() => readAnnotations(annotated({ 'slow-start': value }))).toThrow('allowed range');
  });

  it('rejects raw configuration unless the operator enabled it', () => {
    expect(() => readAnnotations(annotated({ 'config-backend': 'retries 1' }))).toThrow('disabled');
  });
});

describe('ten times as many unknown access annotations', () => {
  const { readAnnotations } = loadModule<typeof Annotations>('annotations/read');
  const { checkAnnotations } = loadModule<typeof RouteAnnotations>('gateway/annotations');

  it.each([
    ['an Ingress', (instance: Instance) => readAnnotations(instance).blocked],
    ['a route', (instance: Instance) => checkAnnotations(instance, 'HTTPRoute', 'requests get a 403')],
  ])('cost %s at most eleven times the searches', (_, isClosed) => {
    const growth = growthOfSearches(1_000, (size) => {
      const keys = Array.from({ length: size }, (__, at) => `nginx.ingress.kubernetes.io/auth-x${10_000 + at}`);
      const metadata = { annotations: Object.fromEntries(keys.map((key) => [key, 'yes'])) };
      expect(isClosed(instanceOf({}, { item: { metadata }, event: () => undefined }))).toBeTruthy();
    });

    expect(growth).toBeLessThan(11);
  });
});

describe('readRules', () => {
  const { readRules } = loadModule<typeof Rules>('ingress/rules');

  it('normalizes hosts and paths, shares backends and drops a repeated path', () => {
    const rules = [null, rule('A.example', ['Prefix', '/%61', 'x'], ['Exact', '/a', 'x'], ['Prefix', '//a/', 'x'])];
    const instance = instanceOf({ rules, defaultBackend: to('x') });
    const routes = [
      { backend: 0, exact: false, path: '/a/' },
      { backend: 0, exact: true, path: '/a' },
    ];
    expect(readRules(instance)).toEqual({
      backends: [{ name: 'shop_web_x_80', service: 'x', port: 80 }],
      fallback: 0,
      hosts: [{ host: 'a.example', routes }],
    });
    expect(reasonsOf(instance)).toEqual(['PathGivenTwice']);
  });

  it('shortens long backend names and keeps them distinct', () => {
    const long = 'x'.repeat(200);
    const { backends } = readRules(
      instanceOf({ rules: [rule('a', ['Prefix', '/', `${long}1`])], defaultBackend: to(`${long}2`) }),
    );
    expect([...new Set(backends.map(({ name }) => name))].map((name) => name.length)).toEqual([113, 113]);
  });

  it.each([
    ['host: is not a valid DNS name', rule('a.example:80')],
    ['host: is not a valid DNS name', rule('*')],
    ['pathType: is not a supported', rule('a', ['Regex', '/', 'x'])],
    ['path: does not start with "/"', rule('a', ['Exact', 'a', 'x'])],
    ['path: contains a line break', rule('a', ['Exact', '/\n', 'x'])],
    ['path: is too long', rule('a', ['Exact', `/${'ä'.repeat(333)}`, 'x'])],
  ])('rejects with %s', (message, given) => {
    expect(() => readRules(instanceOf({ rules: [given] }))).toThrow(message);
  });
});

it('readTls defaults to the hosts of the rules and skips unusable entries', () => {
  const { readTls } = loadModule<typeof Tls>('ingress/tls/tls');
  const secrets = {
    find: (_namespace: string, name: string) => (name === 'tls' ? { data: { 'tls.crt': 'AAAA' } } : undefined),
  };
  const tls = [{}, { secretName: 'a/b' }, { secretName: 'gone' }, { secretName: 'tls' }];
  const instance = instanceOf({ tls }, { resources: { secrets } });
  expect(readTls(instance, ['a'])).toMatchObject([{ secret: 'shop/tls', file: 'certs/shop_tls.pem', hosts: ['a'] }]);
  expect(reasonsOf(instance)).toEqual(['NoTlsSecret', 'SecretIgnored', 'SecretMissing']);
});

describe('claims', () => {
  const { rankOf } = loadModule<typeof Claims>('common/claims');
  const { pathEntries } = loadModule<typeof PathMap>('ingress/paths/path-map');
  const rank = (name: string, creationTimestamp?: string): string =>
    rankOf({ item: { metadata: { name, creationTimestamp } }, renderSubject: { namespace: 'shop', name } });
  const OLD = '2024-01-01T00:00:00Z';
  const NEW = '2025-01-01T00:00:00Z';

  it('rank by age, then by name, with a missing timestamp last', () => {
    const ranks = [rank('z', OLD), rank('b', NEW), rank('c', NEW), rank('a')];
    expect(ranks.toSorted()).toEqual(ranks);
  });

  it.each([
    [OLD, 'older'],
    [NEW, 'same age, first by name'],
  ])('are lost to an Ingress of %s: %s', (created, why) => {
    const instance = instanceOf(
      {},
      { shared: { select: (group) => (group === 'routing' ? rank('first', created) : undefined) } },
    );
    const hosts = [{ host: 'a', routes: [{ backend: 0, exact: false, path: '/x/' }] }];
    const plan = { backends: [], certificates: [], fallback: null, hosts, rank: rank('web', NEW) };
    expect(pathEntries(instance, plan)).toMatchObject([{ key: 'a/x/', lostTo: 'shop/first' }]);
    expect(instance.event).toHaveBeenCalledWith(
      'Warning',
      'RouteTaken',
      `shop/web: a/x is already served by shop/first (${why})`,
      { compatibility: { differs: true, lostTo: 'shop/first' } },
    );
  });
});

describe('servers', () => {
  const { endpointsOf, serversOf, withStableIds } = loadModule<typeof Servers>('backend/servers');
  const ready = (ip: string): object => ({ addresses: [ip] });
  const terminating = (ip: string, serving: boolean): object => ({
    addresses: [ip],
    conditions: { ready: false, serving },
  });

  it.each([
    [
      'are sorted and distinct',
      [ready('fd00::1'), ready('10.0.0.1'), ready('10.0.0.1')],
      ['10.0.0.1:80', '[fd00::1]:80'],
    ],
    ['prefer ready endpoints', [terminating('10.0.0.1', true), ready('10.0.0.2')], ['10.0.0.2:80']],
    ['fall back to serving ones', [terminating('10.0.0.1', true), terminating('10.0.0.2', false)], ['10.0.0.1:80']],
    ['skip names and zones', [ready('example.com'), ready('fe80::1%eth0'), null], []],
  ])('%s', (_title, endpoints, addresses) => {
    const slice = { metadata: { name: 'x' }, ports: [{ port: 80 }], endpoints };
    expect(endpointsOf([slice], { name: '' }).servers.map(({ address }) => address)).toEqual(addresses);
  });

  it.each([
    ['ServiceMissing', undefined],
    ['PortMissing', { ports: [{ port: 80, protocol: 'UDP' }] }],
    ['ExternalNameUnusable', { type: 'ExternalName', externalName: 'a b' }],
    ['ExternalNameAddress', { type: 'ExternalName', externalName: '192.0.2.1.' }],
    ['ExternalNameLocal', { type: 'ExternalName', externalName: 'a.LOCALHOST' }],
  ])('are empty with the warning %s', (reason, spec) => {
    const instance = instanceOf({}, { resources: { services: { find: () => spec && { metadata: {}, spec } } } });
    expect(serversOf(instance, { name: 'x', service: 'x', port: 80 })).toEqual([]);
    expect(reasonsOf(instance)).toEqual([reason]);
  });

  it('have ids that survive a removal and differ when hashes collide', () => {
    const ids = (...addresses: string[]): number[] =>
      withStableIds(addresses.map((address) => ({ name: address, address }))).map(({ id }) => id);
    expect(ids('a', 'b', 'c').slice(1)).toEqual(ids('b', 'c'));
    expect(new Set(ids('a', 'a')).size).toBe(2);
  });
});

describe('pemBundle', () => {
  const { pemBundle } = loadModule<typeof TlsSecret>('tls/secret');
  const block = (label: string): string => `-----BEGIN ${label}-----\nAAAA\n-----END ${label}-----`;
  const CRT = block('CERTIFICATE');
  const KEY = block('PRIVATE KEY');
  const bundle = (crt: string, key: string): string => pemBundle({ 'tls.crt': btoa(crt), 'tls.key': btoa(key) });

  it('keeps one key, and nothing outside the blocks', () => {
    const hidden = 'x'.repeat(254) + block('RSA PRIVATE KEY');
    expect(bundle(`${hidden}\n${CRT}`, `text\n${CRT}\n${KEY}`)).toBe(`${CRT}\n${KEY}\n`);
    expect(bundle('', `${KEY}\n${CRT}`)).toBe(`${CRT}\n${KEY}\n`);
  });

  it('ends both parts with a line break', () => {
    expect(bundle(CRT, KEY)).toBe(`${CRT}\n${KEY}\n`);
  });

  it.each([
    ['is missing or empty', '', KEY],
    ['is not PEM', CRT.replace('AAAA', '\u0001'), KEY],
    ['contains no PEM certificate', KEY, CRT],
    ['contains no PEM private key', CRT, block('EC PARAMETERS')],
    ['is encrypted', CRT, block('ENCRYPTED PRIVATE KEY')],
    ['the limit is 5000', CRT, KEY.replace('AAAA', 'A'.repeat(5000))],
  ])('rejects with "%s"', (message, crt, key) => {
    expect(() => bundle(crt, key)).toThrow(message);
  });
});

describe('proxySettings', () => {
  const { proxySettings } = loadModule<typeof Settings>('settings/proxy');

  it.each<[string, object]>([
    ['defaultCertificate is "tls"', { defaultCertificate: 'tls' }],
    ['nbthread is 0', { nbthread: 0 }],
    ['publishService is "edge/proxy"', { publishService: 'edge/proxy' }],
    ['status.metrics is "no"', { status: { metrics: 'no' } }],
  ])('throws when %s', (message, extraContext) => {
    expect(() => proxySettings(checkedSettings(extraContext))).toThrow(`extraContext.${message}; `);
  });
});
