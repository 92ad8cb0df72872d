// The mistakes that people make in a reference to another object.
import * as fc from 'fast-check';

export interface Manifest {
  readonly kind: string;
  readonly type?: string;
  readonly metadata: { readonly namespace?: string; readonly name: string };
}

export interface Reference {
  readonly holder: object;
  /** The keys that lead to the value. */
  readonly path: readonly string[];
  /** How a message names the field. */
  readonly field: RegExp;
  /** The object that a name leads to. Without it, the value is a kind, a port or the like. */
  readonly target?: object | undefined;
}

export interface Mistake {
  readonly title: string;
  readonly holder: object;
  readonly removed: readonly object[];
  readonly added: readonly object[];
}

type Tree = Record<string, unknown>;

export async function mistakesIn({ holder, path, target }: Reference): Promise<readonly Mistake[]> {
  const value = path.reduce<unknown>((parent, key) => (parent as Tree)[key], holder) as string | number;
  const edits = Object.entries(await wrongValues(value, target as Manifest | undefined)).map(([kind, wrong]) => {
    const edited = withValue(holder, path, wrong);
    return { title: `${kind} (${wrong})`, holder: edited, removed: [holder], added: [edited] };
  });
  if (target === undefined) return edits;
  const moves = Object.entries(wrongTargets(target as Manifest));
  return [...edits, ...moves.map(([title, added]) => ({ title, holder, removed: [target], added }))];
}

/** In a URL, the mistake is in the name of the target. */
async function wrongValues(value: string | number, target: Manifest | undefined) {
  if (typeof value === 'number') return { 'typing error': value - 1 };
  const word = target?.metadata.name ?? value;
  const [at = 0] = await fc.sample(fc.nat(word.length - 1), 1);
  const otherCase = word === word.toLowerCase() ? word.charAt(0).toUpperCase() + word.slice(1) : word.toLowerCase();
  return {
    'typing error': value.replace(word, word.slice(0, at) + word.slice(at + 1)),
    'another case': value.replace(word, otherCase),
  };
}

/** What exists instead of the target. */
function wrongTargets(target: Manifest): Record<string, readonly object[]> {
  const { kind, type, metadata } = target;
  const otherKind = { apiVersion: 'v1', kind: kind === 'ConfigMap' ? 'Secret' : 'ConfigMap', metadata };
  return {
    'missing target': [],
    ...(metadata.namespace && { 'wrong namespace': [withValue(target, ['metadata', 'namespace'], 'default')] }),
    ...(type === 'kubernetes.io/tls' && { 'Opaque target': [{ ...target, type: 'Opaque' }] }),
    ...('data' in target && {
      'target of another kind': [otherKind],
      'target with other keys': [{ ...target, data: { other: 'dGV4dA==' } }],
    }),
    ...(kind === 'Service' && { 'UDP target': [withValue(target, ['spec', 'ports', '0', 'protocol'], 'UDP')] }),
  };
}

function withValue(object: object, path: readonly string[], value: unknown): object {
  const copy = JSON.parse(JSON.stringify(object)) as Tree;
  const parent = path.slice(0, -1).reduce((tree, key) => tree[key] as Tree, copy);
  parent[path.at(-1) ?? ''] = value;
  return copy;
}
