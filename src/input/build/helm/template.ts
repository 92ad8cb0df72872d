import { createHash } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { CLUSTER_SCOPED } from '../../../config/resources/cluster-scoped.js';
import { documentsOf, parseManifests } from '../../../manifests/manifest.js';
import { isRecord } from '../../../util/is-record.js';
import { runProgram } from '../run-program.js';
import { removeDirectory, temporaryDirectory } from '../temporary.js';
import { mergeValues, textAt, type Values } from './values.js';

export interface TemplateInput {
  readonly releaseName: string;
  /** '' leaves the namespace of the objects open. */
  readonly namespace: string;
  readonly values: Values;
  /** Further options of `helm template`, each as `--name=value`. */
  readonly flags: readonly string[];
}

/** `sources` are the paths of the templates that produced something. */
export type Output = { readonly objects: readonly Values[]; readonly sources: string[] } | { readonly problem: string };

/** Charts ask for these before they render a route. Some fail as a whole without the Prometheus operator. */
const API_VERSIONS = [
  'networking.k8s.io/v1/Ingress',
  'networking.k8s.io/v1/IngressClass',
  'gateway.networking.k8s.io/v1',
  ...'Gateway ListenerSet HTTPRoute GRPCRoute TLSRoute TCPRoute BackendTLSPolicy'
    .split(' ')
    .map((kind) => `gateway.networking.k8s.io/v1/${kind}`),
  'gateway.networking.k8s.io/v1beta1/ReferenceGrant',
  'monitoring.coreos.com/v1',
];

/** Validation would fetch the `$ref`s of values.schema.json. Cluster access, DNS and post-renderers are off by default. */
const FLAGS = ['--skip-schema-validation', '--skip-tests', '--kube-version=1.34.0', '--values=-'];

const RANDOM_FUNCTION = /\b(?:rand[A-Z]|gen[A-Z]|uuidv4|htpasswd|bcrypt|shuffle|encryptAES|now\b)/;

const outputs = new Map<string, Output>();

export function digestOf(content: string | Buffer): string {
  return createHash('sha256').update(content).digest('hex');
}

/** Runs `helm template`, unless it has run with the same chart and input. */
export function template(files: ReadonlyMap<string, Buffer>, input: TemplateInput): Output {
  const key = digestOf(JSON.stringify([input, [...files].map(([path, content]) => [path, digestOf(content)])]));
  return outputs.getOrInsertComputed(key, () => templateCopy(files, input));
}

function templateCopy(files: ReadonlyMap<string, Buffer>, input: TemplateInput): Output {
  const directory = temporaryDirectory();
  try {
    const chart = join(directory, 'chart');
    for (const [path, content] of files) {
      mkdirSync(dirname(join(chart, path)), { recursive: true });
      writeFileSync(join(chart, path), content);
    }
    const first = runHelm(chart, input);
    const mayBeRandom =
      RANDOM_FUNCTION.test(JSON.stringify(input)) ||
      [...files].some(([path, content]) => /^$|\.tgz$/.test(path) || RANDOM_FUNCTION.test(content.toString()));
    if ('problem' in first || !mayBeRandom) return first;
    const second = runHelm(chart, input);
    if ('problem' in second) return second;
    if (first.objects.length !== second.objects.length) return { problem: 'the chart renders objects at random' };
    // A placeholder would be an invalid key or certificate, so such a Secret counts as created in the cluster.
    const objects = first.objects.flatMap((object, index) => {
      const stable = withoutRandom(object, second.objects[index]) as Values;
      return object['kind'] === 'Secret' && JSON.stringify(stable) !== JSON.stringify(object) ? [] : [stable];
    });
    return { ...first, objects };
  } finally {
    removeDirectory(directory);
  }
}

function runHelm(chart: string, { releaseName, namespace, values, flags }: TemplateInput): Output {
  const options = [
    ...FLAGS,
    `--api-versions=${API_VERSIONS.join()}`,
    `--namespace=${namespace || 'default'}`,
    ...flags,
  ];
  const result = runProgram('helm', ['template', ...options, '--', releaseName, chart], {
    input: JSON.stringify(values),
    env: { KUBECONFIG: '/dev/null' },
  });
  if (!result.ok) return result;
  const text = result.stdout.toString();
  const { objects, problems } = parseManifests(text, '', { nameless: true, offline: true, isWatched: () => false });
  if (problems[0] !== undefined) return { problem: `the output of helm is unreadable: ${problems[0].message}` };
  return {
    objects: objects.map((object) => {
      const value = JSON.parse(object.text) as Values;
      const isOpen = namespace !== '' && textAt(value, 'metadata.namespace') === '' && !CLUSTER_SCOPED.has(object.kind);
      return isOpen ? mergeValues(value, { metadata: { namespace } }) : value;
    }),
    sources: documentsOf(text).flatMap((document) => sourceOf(document.text) ?? []),
  };
}

/** Replaces the words that differ between two renders of the same input. */
function withoutRandom(one: unknown, other: unknown): unknown {
  if (Array.isArray(one)) return one.map((item, index) => withoutRandom(item, [other].flat()[index]));
  if (isRecord(one)) {
    const others = isRecord(other) ? other : {};
    return Object.fromEntries(Object.entries(one).map(([key, value]) => [key, withoutRandom(value, others[key])]));
  }
  if (one === other) return one;
  if (typeof one !== 'string') return 1;
  const [words = [], otherWords = []] = [one, String(other)].map((text) => text.split(/([.\s-])/));
  if (words.length !== otherWords.length) return 'generated';
  return words.map((word, index) => (word === otherWords[index] ? word : 'generated')).join('');
}

/** The template that Helm names at the start of a document, unless the document has only comments. */
function sourceOf(document: string): string | undefined {
  const hasContent = document.split('\n').some((line) => !/^(?:---|\s*(?:#|$))/.test(line));
  return hasContent ? /^# Source: [^/\n]+\/(.+)$/m.exec(document)?.[1] : undefined;
}
