// Generates a cluster that release 0.7.0 serves, with the objects that the new defaults could affect.
import { gateway, gatewayClass, httpRoute, prefixRule } from '../controller/gateway-objects.js';
import { at } from '../controller/host-ownership/objects.js';
import { http, https } from '../controller/listener-set-objects.js';
import { issue } from '../controller/tls-objects.js';
import { Random } from '../fuzz/random.js';
import {
  compatibleClassNamed,
  ingress,
  ingressClass,
  nginxAnnotations,
  rule,
  secret,
  service,
  tlsSecret,
} from '../support/objects.js';

const NAMESPACES = ['shop', 'blog', 'wiki'];
const CHALLENGE = '/.well-known/acme-challenge/token';
const ELSEWHERE = '192.0.2.0/24';
const OBJECTS = 24;

export const PATHS = ['/', '/api', '/api/admin', CHALLENGE];
export const HOSTS = ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h'].map((name, index) => `${name}.zone${index % 2}.test`);

const certificates = await Promise.all(
  NAMESPACES.map(async (namespace) =>
    tlsSecret(`${namespace}/tls`, await issue(namespace, ['*.zone0.test', '*.zone1.test'])),
  ),
);
const otherCa = (await issue('another CA', ['ca.test'])).cert;
const own = (name, value) => ({ [`rendergate.dev/${name}`]: value });

const DEFAULT_ANNOTATIONS = [
  {},
  {},
  own('deny-source-range', '127.0.0.1/32'),
  nginxAnnotations({ 'whitelist-source-range': '127.0.0.2/32' }),
];

function annotationsOf(random, loginUrl) {
  const choices = [
    own('allow-source-range', ELSEWHERE),
    own('allow-source-range', '127.0.0.0/8'),
    own('allowlist-sourcerange', ELSEWHERE),
    own('timeout-sever', '5s'),
    own('auth-url', loginUrl),
    { ...own('auth-url', loginUrl), ...own('ssl-redirect', 'false') },
    own('body-size-max', '1k'),
    own('delegate-hosts', `${random.pick(HOSTS)}/api=${random.pick(NAMESPACES)}`),
    { 'konghq.com/plugins': 'key-auth' },
    { 'k8s.apisix.apache.org/allowlist-source-range': ELSEWHERE },
    { 'alb.ingress.kubernetes.io/inbound-cidrs': ELSEWHERE },
  ];
  return random.chance(45) ? random.pick(choices) : {};
}

/**
 * Each Ingress and route has a Service of its own name.
 * @param pods Has the URL of a login that admits everyone. `start` starts the Pod of an object, and returns its port.
 */
export async function releasedCluster(seed, pods) {
  const random = new Random(seed);
  const allowedRoutes = { namespaces: { from: 'All' } };
  const listeners = [http('http'), https('https', undefined, 'tls')].map((one) => ({ ...one, allowedRoutes }));
  const objects = [ingressClass, compatibleClassNamed('nginx'), gatewayClass, ...certificates];
  objects.push(...NAMESPACES.map((namespace) => secret(`${namespace}/ca`, { 'ca.crt': otherCa })));
  objects.push(gateway('shop', 'shared', listeners), gateway('shop', 'edge', listeners));

  for (let index = 0; index < OBJECTS; index++) {
    const namespace = random.pick(NAMESPACES);
    const name = `app${index}`;
    const host = random.chance(85) ? random.pick(HOSTS) : random.pick([undefined, '*.zone0.test', '*.zone1.test']);
    const path = random.pick(PATHS);
    const isRoute = random.chance(40);
    const usesTls = !isRoute && random.chance(10);
    const annotations = {
      ...annotationsOf(random, pods.loginUrl),
      ...(usesTls && { ...own('backend-protocol', 'https'), ...own('proxy-ssl-secret', 'ca') }),
    };
    const title = `${isRoute ? 'httproutes' : 'ingresses'} ${namespace}/${name}`;
    const port = await pods.start(title, usesTls);
    const [backend, slice] = service(namespace, name, port);
    if (!usesTls && random.chance(15)) {
      const target = random.pick(objects.filter(({ kind }) => kind === 'Service').concat(backend)).metadata;
      const externalName = `${target.name}.${target.namespace}.svc.cluster.local`;
      const ports = [{ name: 'http', port: 80, targetPort: port }];
      objects.push(
        target.name === name ? backend : { ...backend, spec: { type: 'ExternalName', externalName, ports } },
      );
    } else objects.push(backend, slice);

    if (isRoute) {
      const parentRefs = [{ namespace: 'shop', name: random.pick(['shared', 'edge']) }];
      const matches = path === CHALLENGE && { matches: [{ path: { type: 'Exact', value: path } }] };
      const spec = { parentRefs, ...(host && { hostnames: [host] }), rules: [prefixRule(path, name, { ...matches })] };
      objects.push(httpRoute(namespace, name, spec, { annotations, ...at(index) }));
      continue;
    }
    const spec = {
      ingressClassName: random.pick(['haproxy', 'nginx']),
      rules: [rule(host, [path === CHALLENGE ? 'Exact' : 'Prefix', path, name])],
      ...(random.chance(30) && { tls: [{ hosts: [host ?? '*.zone0.test'], secretName: 'tls' }] }),
    };
    objects.push(ingress(namespace, name, spec, annotations, at(index)));
  }
  const settings = { sharedGateway: 'shop/shared', defaultAnnotations: random.pick(DEFAULT_ANNOTATIONS) };
  return { objects, settings };
}
