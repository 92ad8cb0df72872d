import { type Input, readInput } from '../../../src/input/read-input.js';
import { compareUnevaluated } from '../../../src/tools/diff/coverage.js';
import { makeScratch } from '../../support/scratch.js';
import { writeTree } from '../repository.js';

const WATCHED = [
  { apiVersion: 'networking.k8s.io/v1', kind: 'Ingress' },
  { apiVersion: 'v1', kind: 'Secret' },
];
const scratch = makeScratch('rg-build-');
let count = 0;

/** Writes a checkout. A value is the text of a file, an object, or a list of documents. */
export function checkout(files: Record<string, unknown>): string {
  const textOf = (value: unknown): string =>
    typeof value === 'string'
      ? value
      : [value]
          .flat()
          .map((one) => JSON.stringify(one))
          .join('\n---\n');
  const texts = Object.entries({ '.git/config': '', ...files }).map(([path, value]) => [path, textOf(value)]);
  return writeTree(scratch.folder(String(count++)), Object.fromEntries(texts) as Record<string, string>);
}

function readAll(path: string, flag: '-f' | 'rendergate diff' = 'rendergate diff'): Input {
  return readInput(path, { flag, watched: WATCHED, namespace: undefined });
}

/** Leaves the entries that repeat a note out of `unevaluated`. */
export function read(path: string, flag?: '-f' | 'rendergate diff'): Input {
  const input = readAll(path, flag);
  return { ...input, unevaluated: input.unevaluated.filter(({ isNoted }) => !isNoted) };
}

/** As `namespace/name host`. */
export function routesOf({ objects }: Input): string[] {
  return objects
    .filter(({ kind }) => kind === 'Ingress')
    .map(({ namespace, name, text }) => `${namespace}/${name} ${/"host":"([^"]*)"/.exec(text)?.[1]}`)
    .sort();
}

/** The subjects that `diff` would list as unseen. */
export function unseen(old: Record<string, unknown>, changes: Record<string, unknown>, path = '.'): string[] {
  const [before, after] = [old, { ...old, ...changes }].map(
    (files) => readAll(`${checkout(files)}/${path}`).unevaluated,
  );
  return compareUnevaluated(before ?? [], after ?? []).unseen.map(({ subject }) => subject);
}

export function object(apiVersion: string, kind: string, name: string, fields: object, metadata: object = {}): object {
  return { apiVersion, kind, metadata: { name, ...metadata }, ...fields };
}

export function ingress(name: string, host: string, metadata: object = {}, port: unknown = 80): object {
  const paths = [{ path: '/', pathType: 'Prefix', backend: { service: { name: 'web', port: { number: port } } } }];
  const spec = { ingressClassName: 'edge', rules: [{ host, http: { paths } }] };
  return object('networking.k8s.io/v1', 'Ingress', name, { spec }, metadata);
}

export function flux(name: string, path: string, fields: object = {}): object {
  const spec = { path, sourceRef: { kind: 'GitRepository', name: 'flux-system' }, ...fields };
  return object('kustomize.toolkit.fluxcd.io/v1', 'Kustomization', name, { spec }, { namespace: 'flux-system' });
}

export function application(name: string, source: object): object {
  const spec = { destination: { namespace: name }, source: { repoURL: 'https://git.example/own', ...source } };
  return object('argoproj.io/v1alpha1', 'Application', name, { spec });
}

export function setHost(host: string): object {
  return {
    target: { kind: 'Ingress' },
    patch: JSON.stringify([{ op: 'replace', path: '/spec/rules/0/host', value: host }]),
  };
}
