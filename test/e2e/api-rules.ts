// Ingresses, Services, Secrets and IngressClasses with random mistakes, as the offline commands and an API server judge them.
import { ApiError } from '../../src/cluster/client/api-error.js';
import { fieldErrors } from '../../src/input/validate.js';
import { parseManifests } from '../../src/manifests/manifest.js';
import { Random } from '../fuzz/random.js';

const NAMES = ['web', 'Web', 'web_1', 'web.shop', '-web', 'w'.repeat(64), 'w'.repeat(254)];
const HOSTS = [
  '',
  'a.test',
  '*.a.test',
  'A.test',
  '*',
  'a.*.test',
  'a.test.',
  'a.test:80',
  'a_b.test',
  'https://a.test',
];
const PORTS = [undefined, 0, 80, 65535, 65536, -1, '80'];
const PORT_NAMES = ['', 'http', 'HTTP', 'h2c-1', '8080', 'a--b', 'web_port', 'fifteen-letters', 'sixteen-letters1'];
const PATHS = [
  undefined,
  '',
  '/',
  'api',
  '/a//b',
  '/a/./b',
  '/a/..',
  '/a/.',
  '/a%2Fb',
  '/a/.well-known',
  '/a..',
  '/(.*)',
];
const LABELS = [{ app: 'web' }, { app: 'a b' }, { 'a/b/c': 'x' }, { app: '' }, { app: 'x'.repeat(64) }, { app: 1 }];
const PATH = 'spec.rules.0.http.paths.0';

const KINDS = [
  {
    path: '/apis/networking.k8s.io/v1/namespaces/default/ingresses',
    object: {
      apiVersion: 'networking.k8s.io/v1',
      kind: 'Ingress',
      spec: {
        ingressClassName: 'edge',
        tls: [{ hosts: ['a.test'], secretName: 'tls' }],
        rules: [
          {
            host: 'a.test',
            http: {
              paths: [{ path: '/', pathType: 'Prefix', backend: { service: { name: 'web', port: { number: 80 } } } }],
            },
          },
        ],
      },
    },
    fields: {
      'metadata.annotations': ['edge', 'nginx', ''].map((name) => ({ 'kubernetes.io/ingress.class': name })),
      'spec.ingressClassName': [undefined, ...NAMES],
      'spec.tls.0.hosts.0': HOSTS,
      'spec.tls.0.secretName': ['', ...NAMES],
      'spec.rules.0.host': [...HOSTS, '192.0.2.1'],
      [`${PATH}.path`]: PATHS,
      [`${PATH}.pathType`]: [undefined, 'Exact', 'prefix', 'ImplementationSpecific', 'ImplementationSpecific'],
      [`${PATH}.backend.service.name`]: ['', ...NAMES],
      [`${PATH}.backend.service.port`]: [
        undefined,
        { name: 'http', number: 80 },
        ...PORTS.map((number) => ({ number })),
        ...PORT_NAMES.map((name) => ({ name })),
      ],
      'spec.rules.0.http': [undefined, {}, { paths: [] }],
      'spec.rules': [undefined, []],
    },
  },
  {
    path: '/api/v1/namespaces/default/services',
    object: { apiVersion: 'v1', kind: 'Service', spec: { ports: [{ name: 'http', port: 80 }] } },
    fields: {
      'spec.type': ['', 'ClusterIP', 'NodePort', 'LoadBalancer', 'ExternalName', 'ExternalName', 'Internal'],
      'spec.clusterIP': ['', 'None'],
      'spec.externalName': HOSTS,
      'spec.selector': LABELS,
      'spec.ports.0.name': [undefined, ...PORT_NAMES],
      'spec.ports.0.port': PORTS,
      'spec.ports.0.targetPort': [...PORTS, ...PORT_NAMES],
      'spec.ports.0.protocol': ['UDP', 'tcp', 'HTTP'],
      'spec.ports.0.nodePort': [0, 30080],
      'spec.ports.0.appProtocol': ['', 'kubernetes.io/h2c', 'HTTP', 'http/2/tls', 'a b'],
      'spec.ports.1': [
        { port: 81 },
        { name: 'http', port: 81 },
        { name: 'other', port: 80 },
        { name: 'other', port: 81 },
      ],
      'spec.ports': [undefined, []],
    },
  },
  {
    path: '/api/v1/namespaces/default/secrets',
    object: { apiVersion: 'v1', kind: 'Secret', type: 'kubernetes.io/tls', data: { 'tls.crt': '', 'tls.key': '' } },
    fields: {
      type: [undefined, 'Opaque'],
      data: [
        undefined,
        { 'tls.crt': '' },
        { 'tls.crt': 'not base64', 'tls.key': '' },
        { 'tls.crt': '', 'tls.key': '', 'ca crt': '' },
      ],
      stringData: [{ 'tls.key': 'x' }, { 'tls.crt': 'x', 'tls.key': 'x' }, { 'certs/ca': 'x' }],
    },
  },
  {
    path: '/apis/networking.k8s.io/v1/ingressclasses',
    object: { apiVersion: 'networking.k8s.io/v1', kind: 'IngressClass', spec: { controller: 'example.com/edge' } },
    fields: { 'spec.controller': [undefined, '', 'nginx', 'k8s.io/ingress-nginx', 'Example.com/edge', 'example.com/'] },
  },
];

function generate(random: Random) {
  const { path, object, fields } = random.pick([KINDS[0], KINDS[0], KINDS[1], KINDS[1], ...KINDS]);
  const body = { ...structuredClone(object), metadata: { name: 'web' } };
  const all = Object.entries({ 'metadata.name': NAMES, 'metadata.labels': LABELS, ...fields });
  const chosen = Array.from({ length: 1 + random.int(3) }, () => random.pick(all));
  // In the order of the table, which replaces a field's parent last.
  for (const [field, values] of all.filter((one) => chosen.includes(one))) {
    const steps = field.split('.');
    const parent = steps.slice(0, -1).reduce((value, step) => value[step], body);
    parent[steps.at(-1)] = structuredClone(random.pick(values));
  }
  return { path, body };
}

/** The objects that only one of the two refuses, each with that one's reason. */
export async function disagreements(client, count: number): Promise<{ found: string[]; refused: number }> {
  const random = new Random(Number(process.env['PROPERTY_SEED'] ?? 1));
  const found = [];
  let refused = 0;
  for (let at = 0; at < count; at++) {
    const { path, body } = generate(random);
    const text = JSON.stringify(body);
    const query = { dryRun: 'All', fieldValidation: 'Strict' };
    const theirs = await client.json({ method: 'POST', path, query, body }).then(
      () => '',
      (error) => (error instanceof ApiError && error.status < 500 ? error.message : Promise.reject(error)),
    );
    const [object] = parseManifests(text, 'web.json', { offline: true }).objects;
    const ours = fieldErrors({ ...object, file: 'web.json' }, true).join('; ');
    if (theirs !== '') refused++;
    if ((theirs === '') !== (ours === '')) found.push(`${theirs}${ours} for ${text}`);
  }
  return { found, refused };
}
