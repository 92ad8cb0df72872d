import { beforeAll, describe, expect, it } from '@jest/globals';
import { loadModule } from '../../scripts/generate/load-module.js';
import { createHaproxyChecker } from '../../src/check/haproxy-checker.js';
import { shippedSettings } from '../../src/config/extends/base-config.js';
import { doubtfulValues, formatRules } from '../../src/config/settings/doubtful-values.js';
import { openCluster, shippedWith, whileStored } from '../controller/cluster.js';
import { gateway, gatewayClass, httpRoute, prefixRule } from '../controller/gateway-objects.js';
import { ingress, ingressClass, rule, service } from '../support/objects.js';
import { inOtherCase, JAVASCRIPT_ERROR, mistyped } from './field-mistakes.js';

const OWN = 'rendergate.dev/';
const NGINX = 'nginx.ingress.kubernetes.io/';
const rows = loadModule('annotations/table').allRows();
const ownRows = rows.filter((row) => !row.isNginxOnly);
const nginxRows = rows.flatMap((row) => row.nginx?.names.map((name) => ({ ...row, ...row.nginx, name })) ?? []);

const withMetadata = (object, metadata) => ({ ...object, metadata: { ...object.metadata, ...metadata } });
const nginxClass = withMetadata(ingressClass, {
  name: 'nginx',
  annotations: { [`${OWN}compatibility`]: 'ingress-nginx' },
});
const [web, ...endpoints] = service('shop', 'web', 8001);
const rules = [rule('shop.test', ['Prefix', '/', 'web'])];
const plain = ingress('shop', 'web', { rules });

/** Each takes the parts of a right annotation, and returns where it is written with which key and value. */
const MISTAKES = {
  'a typing error': (prefix, name, value) => ['annotations', prefix + mistyped(name), value],
  'another case': (prefix, name, value) => ['annotations', prefix + inOtherCase(name), value],
  'a mistyped prefix': (prefix, name, value) => ['annotations', prefix.replace(/\w+\/$/, 'com/') + name, value],
  'a wrong level': (prefix, name, value) => ['labels', prefix + name, value],
  'a wrong type': (prefix, name) => ['annotations', prefix + name, 7],
};

let cluster;
beforeAll(async () => {
  cluster = await openCluster(
    [ingressClass, nginxClass, gatewayClass, gateway('shop', 'edge'), web, ...endpoints],
    {},
    createHaproxyChecker({ settings: shippedWith().check }),
  );
});

async function review(object) {
  const { allowed, message = '', warnings } = await cluster.review(object);
  const said = [message, ...warnings].join(' ');
  expect(said).not.toMatch(JAVASCRIPT_ERROR);
  return { allowed, said };
}

describe.each([
  ['an Ingress', plain, OWN, ownRows],
  ['an Ingress of a compatible class', ingress('shop', 'web', { rules, ingressClassName: 'nginx' }), NGINX, nginxRows],
  [
    'an HTTPRoute',
    httpRoute('shop', 'web', { rules: [prefixRule('/', 'web')] }),
    OWN,
    ownRows.filter((row) => row.appliesToRoutes),
  ],
])('each annotation of %s', (_kind, object, prefix, annotations) => {
  it.each(Object.entries(MISTAKES))('is named if it has %s, and an access rule of ours is denied', async (_, write) => {
    const unnamed = [];
    const admitted = [];
    for (const { name, example, access } of annotations) {
      const [place, key, value] = write(prefix, name, example);
      const { allowed, said } = await review(withMetadata(object, { [place]: { [key]: value } }));
      if (!said.includes(key)) unnamed.push(key);
      if (allowed && access && prefix === OWN) admitted.push(key);
    }
    expect(annotations.length).toBeGreaterThan(10);
    expect({ unnamed, admitted }).toEqual({ unnamed: [], admitted: [] });
  });

  it('is named if its value is the YAML of a mapping, unless it takes any text', async () => {
    const unnamed = [];
    for (const { name } of annotations) {
      const { said } = await review(withMetadata(object, { annotations: { [prefix + name]: '{ enabled = [yes] }' } }));
      if (!said.includes(name)) unnamed.push(name);
    }
    expect(unnamed.filter((name) => !['cors-allow-origin', 'proxy-redirect-to'].includes(name))).toEqual([]);
  });
});

it('suggests the right name for an annotation that restricts nothing', async () => {
  const { said } = await review(withMetadata(plain, { annotations: { [`${OWN}timeout-sever`]: '5s' } }));
  expect(said).toContain(`rename it to ${OWN}timeout-server`);
});

it.each([
  ['allow-source-range', 'allow-source-range'],
  ['whitelist-source-range', 'allow-source-range'],
  ['timeout-server', 'timeout-server'],
])('admits %s without a prefix, and names the right key', async (key, name) => {
  expect(await review(withMetadata(plain, { annotations: { [key]: 'a' } }))).toEqual({
    allowed: true,
    said: expect.stringContaining(`rename it to ${OWN}${name}`),
  });
});

it.each([
  ['203.0.113.7/2', true],
  ['10.0.0.0/8, 2001:db8::1/64', true],
  ['203.0.113.7, 203.0.113.7/32, 192.0.0.0/2, 2001:db8::/32', false],
])('admits the networks %s, and warns of host bits: %s', async (value, warns) => {
  expect(await review(withMetadata(plain, { annotations: { [`${OWN}allow-source-range`]: value } }))).toEqual({
    allowed: true,
    said: warns ? expect.stringMatching(/allow-source-range \S+ has host bits/) : '',
  });
});

it.each(['300', '203.0.113.7/2'])('warns of the default annotation %s wherever an Ingress would', (value) => {
  const rules = formatRules(shippedSettings());
  const keys = [...ownRows.map((row) => [OWN, row]), ...nginxRows.map((row) => [NGINX, row])];
  const warned = keys
    .filter(([prefix, row]) => parserWarns(row, value, prefix))
    .map(([prefix, row]) => prefix + row.name);
  const defaultAnnotations = Object.fromEntries(keys.map(([prefix, row]) => [prefix + row.name, value]));
  expect(warned.length).toBeGreaterThan(1);
  expect(doubtfulValues({ defaultAnnotations }, rules).map(({ path }) => path[1])).toEqual(warned);
});

function parserWarns({ name, parse }, value: string, prefix: string): boolean {
  const reasons = [];
  const reject = () => {
    throw new Error('rejected');
  };
  try {
    parse(value, { name, nginx: prefix === NGINX, extraContext: {}, reject, warn: (reason) => reasons.push(reason) });
  } catch {
    return false;
  }
  return reasons.some((reason) => ['TimeoutWithoutUnit', 'NetworkHasHostBits'].includes(reason));
}

it('names an annotation on the Service', async () => {
  const annotated = withMetadata(web, { annotations: { [`${OWN}timeout-server`]: '5s' } });
  await whileStored(cluster, [plain], async () => {
    expect((await review(annotated)).said).toContain(`${OWN}timeout-server has no effect on the Service web`);
  });
});

it.each([
  [`${OWN}compatability`, `rename it to ${OWN}compatibility`],
  [`${OWN}allow-source-range`, 'extraContext.defaultAnnotations'],
])('names %s on the IngressClass', async (key, fix) => {
  expect((await review(withMetadata(nginxClass, { annotations: { [key]: 'a' } }))).said).toContain(fix);
});

it("says nothing about other tools' annotations and labels", async () => {
  const keys = ['cert-manager.io/issuer', 'gateway.example.com/auth-url', 'render.com/auth-url', 'canary'];
  const entries = Object.fromEntries(keys.map((key) => [key, 'true']));
  expect(await review(withMetadata(plain, { annotations: entries, labels: entries }))).toEqual({
    allowed: true,
    said: '',
  });
});
