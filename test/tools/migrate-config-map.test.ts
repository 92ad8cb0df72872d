import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { shippedSettings } from '../../src/config/extends/base-config.js';
import { doubtfulValues, formatRules } from '../../src/config/settings/doubtful-values.js';
import { missingSwitches, switchRules } from '../../src/config/settings/switches.js';
import { parseValues } from '../../src/install/values.js';
import { controllersInFile } from '../../src/tools/migrate/controller.js';
import { installationsOf } from '../../src/tools/migrate/installations.js';
import { documents } from '../cli/run-cli.js';
import { makeScratch } from '../support/scratch.js';

const scratch = makeScratch();
afterAll(() => scratch.remove());

const configMap = (name: string, data: unknown): object => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { namespace: 'edge', name },
  data,
});

const deployment = (...flags: string[]): object => ({
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { namespace: 'edge', name: 'controller' },
  spec: { template: { spec: { containers: [{ args: ['/nginx-ingress-controller', ...flags] }] } } },
});

const hsts = { enabled: true, maxAge: 31536000, includeSubDomains: true };
const FORWARDED = {
  trustedProxies: ['0.0.0.0/0'],
  defaultAnnotations: { 'rendergate.dev/use-forwarded-host': 'true' },
};
/** The values for an empty ConfigMap. */
const DEFAULTS = { accessLog: { format: 'ingress-nginx' }, hsts, responseHeaders: { remove: ['Server'] } };

const settings = shippedSettings();
const switches = switchRules(settings, []);
const formats = formatRules(settings);

let count = 0;

async function translate(input: string | object[]) {
  const file = join(scratch.path, `${count++}.yaml`);
  writeFileSync(file, typeof input === 'string' ? input : documents(input));
  const [{ report }] = installationsOf(await controllersInFile(file, undefined), [], []);
  const { extraContext } = parseValues([{ name: 'values.yaml', text: JSON.stringify(report.values) }]).values;
  expect([...missingSwitches(extraContext, switches), ...doubtfulValues(extraContext, formats)]).toEqual([]);
  return report;
}

it.each([
  [{ 'use-proxy-protocol': 'True' }, { bind: { options: ['accept-proxy'] } }],
  [{ 'use-forwarded-headers': true }, FORWARDED],
  [
    { 'enable-real-ip': '1', 'proxy-real-ip-cidr': '10.0.0.0/8,\n fd00::/8' },
    { realIpProxies: ['10.0.0.0/8', 'fd00::/8'] },
  ],
  [{ 'enable-real-ip': 'true', 'use-forwarded-headers': 'true' }, FORWARDED],
  [{ 'enable-underscores-in-headers': 'false', 'ignore-invalid-headers': 'true' }, undefined],
  [
    { 'enable-underscores-in-headers': 'true' },
    { defaultAnnotations: { 'rendergate.dev/header-names': 'underscores' } },
  ],
  [
    { 'enable-underscores-in-headers': 'true', 'ignore-invalid-headers': 'false' },
    { defaultAnnotations: { 'rendergate.dev/header-names': 'any' } },
  ],
  // ingress-nginx then takes the client address from the PROXY header alone.
  [{ 'use-proxy-protocol': 'true', 'use-forwarded-headers': 'true' }, { bind: { options: ['accept-proxy'] } }],
  [{ 'proxy-buffer-size': '64k', 'large-client-header-buffers': '1 48k' }, { global: { 'tune.bufsize': 81920 } }],
  [{ 'large-client-header-buffers': '4 16k' }, { global: { 'tune.bufsize': 81920 } }],
  [{ 'worker-shutdown-timeout': '6h' }, { global: { 'hard-stop-after': '6h' } }],
  [{ 'worker-shutdown-timeout': '300' }, { global: { 'hard-stop-after': '300s' } }],
  [{ 'hsts-max-age': '63072000', 'hsts-preload': 'true' }, { hsts: { ...hsts, maxAge: 63072000, preload: true } }],
  [{ 'hsts-max-age': '60', 'hsts-preload': 'true' }, { hsts: { ...hsts, maxAge: 60 } }],
  [{ 'hide-headers': 'X-A, Server' }, { responseHeaders: { remove: ['X-A', 'Server'] } }],
  [{ 'allow-backend-server-header': 'true' }, undefined],
  [{ 'allow-backend-server-header': 'true', 'server-tokens': 'true' }, { responseHeaders: undefined }],
  [
    { 'use-gzip': 'true', 'gzip-types': 'text/css' },
    { compression: { enabled: true, types: ['text/html', 'text/css'] } },
  ],
  [
    { 'global-auth-url': 'https://login.example.com/auth', 'global-auth-response-headers': 'X-User, X-Email' },
    { externalAuth: { global: { url: 'https://login.example.com/auth', responseHeaders: ['X-User', 'X-Email'] } } },
  ],
  [{ 'log-format-upstream': '$status "$http_x_a"' }, { accessLog: { format: '$status "$http_x_a"' } }],
  [
    { 'disable-access-log': 'true' },
    { defaultAnnotations: { 'nginx.ingress.kubernetes.io/enable-access-log': 'false' } },
  ],
  [{ 'keep-alive': 120 }, { defaults: { 'timeout http-keep-alive': '120s' } }],
  [
    { hsts: 'false', 'hsts-preload': 'true' },
    { hsts: undefined, defaultAnnotations: { 'rendergate.dev/hsts': 'false' } },
  ],
  [{ 'proxy-buffer-size': '16k', 'ssl-protocols': 'TLSv1.3 TLSv1.2', 'ssl-redirect': 'true' }, undefined],
])('translates %j', async (data, extraContext) => {
  const { values } = await translate([configMap('main', data)]);
  expect(values).toEqual({
    ingressClass: { compatibility: 'ingress-nginx' },
    extraContext: { ...DEFAULTS, ...extraContext },
  });
});

it.each([
  ['http-snippet', 'deny all;', /may restrict access/],
  ['enable-modsecurity', 'true', /may restrict access/],
  ['enable-brotli', 'true', /not supported/],
  ['constructor', 'true', /not supported/],
  ['whitelist-source-range', '10.0.0.0/33', /expected IP addresses/],
  ['proxy-body-size', '10MB', /expected a size/],
  ['proxy-read-timeout', '60s', /expected a whole number/],
  ['force-ssl-redirect', 'yes', /expected "true" or "false"/],
  ['hide-headers', 'X-A <%= 1 %>', /expected header names/],
  ['ssl-ciphers', 'HIGH\n  daemon', /expected names/],
  ['hide-headers', 'Connection', /expected header names/],
  ['proxy-next-upstream', 'error http_429', /other than http_429/],
  ['proxy-request-buffering', 'on', /not buffered/],
  ['allow-snippet-annotations', 'false', /always apply/],
  ['annotation-value-word-blocklist', 'alias', /not supported/],
  ['upstream-keepalive-connections', '0', /not supported/],
  ['ssl-session-cache', 'false', /sessions are cached/],
  ['ssl-early-data', 'true', /not supported/],
  ['no-auth-locations', '', /without the rule/],
  ['access-log-path', '/var/log/access.log', /its own logs/],
  ['log-format-upstream', '{"status": $status', /default line, because it starts with/],
  ['log-format-upstream', '$status\\t$host', /default line, because it must have/],
  ['log-format-escape-json', 'true', /only a format that is a JSON object/],
  ['log-format-stream', '$status', /HAProxy's format/],
  ['skip-access-log-urls', '/health', /are logged/],
  ['add-headers', 'edge/absent', /not found/],
])('gives no value for %s: %j', async (name, value, message) => {
  const { values, settings } = await translate([configMap('main', { [name]: value })]);
  expect(settings).toEqual([{ name, status: 'unsupported', message: expect.stringMatching(message) }]);
  expect(values).toEqual({ ingressClass: { compatibility: 'ingress-nginx' }, extraContext: DEFAULTS });
});

it('carries a JSON log format over, and names the variables that it loses', async () => {
  const given = '{"s": $status, "h": $host,\n  "t": $upstream_connect_time, "a": "$http_authorization"}';
  const data = { 'log-format-escape-json': 'true', 'log-format-upstream': given };
  const { values, settings } = await translate([configMap('main', data)]);
  expect(values).toHaveProperty('extraContext.accessLog.format', '{"s": $status, "h": "$host", "t": null, "a": ""}');
  expect(settings).toMatchObject([
    { status: 'translated' },
    { status: 'unsupported', message: expect.stringContaining('without $upstream_connect_time, $http_authorization') },
  ]);
});

it('calls an option unneeded only while its feature is off', async () => {
  const statusOf = async (data: object) => (await translate([configMap('main', data)])).settings[0]?.status;
  expect(await statusOf({ 'gzip-level': '5' })).toBe('unneeded');
  expect(await statusOf({ 'gzip-level': '5', 'use-gzip': 'true' })).toBe('unsupported');
});

it('leaves out the headers that the settings would refuse', async () => {
  const many = Object.fromEntries(Array.from({ length: 33 }, (_, index) => [`X-${index}`, 'a']));
  const headers = configMap('headers', { Host: 'a', 'X-Long': 'a'.repeat(9000), ...many });
  const { settings } = await translate([configMap('main', { 'proxy-set-headers': 'edge/headers' }), headers]);
  expect(settings[0]?.message).toMatch(/not those of Host, X-Long, X-32$/);
});

it('leaves out headers with variables or template code, and never prints a key', async () => {
  const report = await translate([
    configMap('main', { 'add-headers': 'edge/headers', 'ssl-session-ticket-key': 'c2VjcmV0' }),
    configMap('headers', { 'X-Id': '$req_id', 'X-Code': '<%= 1 %>', 'X-Line': 'a\nb', 'X-Ok': 'yes' }),
  ]);
  expect(report.settings[0]?.message).toMatch(/not those of X-Id, X-Code, X-Line$/);
  expect(JSON.stringify(report.values).match(/X-\w+/g)).toEqual(['X-Ok']);
  expect(JSON.stringify(report)).not.toContain('c2VjcmV0');
});

it('says that applications get the whole X-Forwarded-For', async () => {
  const data = { 'compute-full-forwarded-for': 'false', 'use-forwarded-headers': 'true' };
  const message = expect.stringContaining('the whole X-Forwarded-For');
  expect((await translate([configMap('main', data)])).settings).toEqual([
    { name: 'compute-full-forwarded-for', status: 'unsupported', message },
    { name: 'use-forwarded-headers', status: 'translated', message },
  ]);
});

it('sets a request header with an underscore where the class does not drop it', async () => {
  const headers = configMap('headers', { X_Cluster: 'eu' });
  const { values } = await translate([configMap('main', { 'proxy-set-headers': 'edge/headers' }), headers]);
  expect(values).toMatchObject({ extraContext: { requestHeaders: { set: { X_Cluster: 'eu' } } } });
});

it('reads the flags of a Deployment, and the ConfigMap that they name', async () => {
  const { name, values, settings } = await translate([
    configMap('other', { 'use-proxy-protocol': 'true' }),
    configMap('main', null),
    configMap('tcp', null),
    deployment(
      '--configmap=$(POD_NAMESPACE)/main',
      '--watch-ingress-without-class',
      ...['--default-ssl-certificate', 'edge/wildcard'],
      '--tcp-services-configmap=$(POD_NAMESPACE)/tcp',
      '--election-id=leader',
      '--annotations-prefix=example.com',
    ),
  ]);
  expect({ name, values }).toEqual({
    name: 'Deployment edge/controller',
    values: {
      ingressClass: { compatibility: 'ingress-nginx', default: true },
      extraContext: { ...DEFAULTS, defaultCertificate: 'edge/wildcard' },
    },
  });
  expect(settings.filter(({ status }) => status === 'unsupported')).toMatchObject([{ name: '--annotations-prefix' }]);
});

it.each([
  [':v1.13.0', ['--enable-metrics=true'], 'translated'],
  [':latest', ['--enable-metrics'], 'translated'],
  [':v1.11.8@sha256:0123', [], 'translated'],
  [':nginx-1.9.4-hardened1', [], 'translated'],
  [':v0.49.3', [], 'translated'],
  [':v1.11.8', ['--enable-metrics=false'], 'unneeded'],
  [':v1.13.0', ['--enable-metrics=yes'], 'unsupported'],
  [':v1.12.0', ['--metrics-per-host=false'], undefined],
  ['@sha256:0123', [], undefined],
])('carries over the metrics of controller%s with %j: %s', async (tag, args, status) => {
  const containers = [{ image: `mirror.test:5000/ingress-nginx/controller${tag}`, args }];
  const { values, settings } = await translate([{ ...deployment(), spec: { template: { spec: { containers } } } }]);
  const setting = settings.find(({ name }) => name.includes('metrics'));
  const isOn = status === 'translated';
  expect(setting?.status).toBe(status);
  expect(values.extraContext).toEqual(isOn ? { ...DEFAULTS, routeMetrics: true, ingressNginxMetrics: true } : DEFAULTS);
  expect(/keep their names.*ingress-nginx-metrics\.md/.test(setting?.message ?? '')).toBe(isOn);
});

it.each<[string | object[], RegExp]>([
  ['', /has no ConfigMap/],
  ['kind: ConfigMap\ndata: [', /\.yaml:\d/],
  ['controller:\n  config:\n    hsts: "false"\n', /kubectl get configmap/],
  [[configMap('main', 'hsts=false')], /is not a mapping/],
  [[configMap('a', {}), configMap('b', {})], /several ConfigMaps \(edge\/a, edge\/b\)/],
  [[deployment('--configmap=edge/main')], /lacks ConfigMap edge\/main/],
])('refuses the file %j', async (input, message) => {
  await expect(translate(input)).rejects.toThrow(message);
});
