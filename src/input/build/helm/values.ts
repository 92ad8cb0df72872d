import { findDefect, MAX_CHARACTERS, MAX_NODES } from '../../../manifests/manifest-defect.js';
import { loadYaml } from '../../../manifests/manifest-text.js';
import { documentsOf } from '../../../manifests/manifest.js';
import { valuesAt } from '../../../store/json-path.js';
import { own } from '../../../store/merge-patch.js';
import { isRecord } from '../../../util/is-record.js';

export type Values = Readonly<Record<string, unknown>>;

/** The field at a path such as `spec.chart`, in input of any shape. */
export function at(value: unknown, path: string): unknown {
  return valuesAt(value, path.split('.'))[0];
}

export function textAt(value: unknown, path: string): string {
  const found = at(value, path);
  return typeof found === 'string' || typeof found === 'number' ? String(found) : '';
}

export function listAt(value: unknown, path: string): readonly unknown[] {
  return [at(value, path) ?? []].flat();
}

/** Merges as Helm merges values files: mappings are merged, and everything else is replaced. */
export function mergeValues(...layers: readonly unknown[]): Values {
  return layers.filter(isRecord).reduce((base, next) => {
    const merged = Object.entries(next).map(([key, value]): [string, unknown] => [
      key,
      isRecord(value) ? mergeValues(own(base, key), value) : value,
    ]);
    return { ...base, ...Object.fromEntries(merged) };
  }, {});
}

/** Undefined unless the text is a YAML mapping, or empty. */
export function parseValues(text: string | Buffer = ''): Values | undefined {
  const budget = { nodes: MAX_NODES, characters: MAX_CHARACTERS };
  const documents = documentsOf(text.toString()).map((document) => {
    const loaded = loadYaml(document, '', { duplicateKeys: true, yaml11Booleans: true });
    return loaded.ok && findDefect(loaded.value, budget) === undefined ? (loaded.value ?? {}) : undefined;
  });
  return documents.every(isRecord) ? mergeValues(...documents) : undefined;
}
