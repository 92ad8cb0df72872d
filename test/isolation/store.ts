import { renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { keyOf, type Manifest } from './objects.js';

interface Stored {
  readonly object: Manifest;
  /** As the client wrote it, without the fields that the API server adds. */
  readonly text: string;
  readonly created: number;
}

const EPOCH = Date.parse('2024-01-01T00:00:00Z');

/** Stands in for the API server's storage: a manifest directory with one file for each namespace and kind. */
export class Store {
  readonly #files = new Map<string, Map<string, Stored>>();
  readonly #dirty = new Set<string>();
  #created = 0;

  constructor(readonly directory: string) {}

  /** The stored object with the same kind, namespace and name. */
  get(object: object): Manifest | undefined {
    return this.#find(object)?.object;
  }

  isCurrent(object: object): boolean {
    return this.#find(object)?.text === JSON.stringify(object);
  }

  list(namespace: string): Manifest[] {
    const all = [...this.#files.values()].flatMap((file) => [...file.values()].map(({ object }) => object));
    return all.filter(({ metadata }) => metadata.namespace === namespace);
  }

  /** The object as it would be stored. Of two objects, the one that was stored first is older. */
  stamp(object: object): Manifest {
    const { metadata } = object as Manifest;
    const created = this.#find(object)?.created ?? this.#created;
    const creationTimestamp = new Date(EPOCH + created * 1000).toISOString().replace('.000', '');
    return { ...object, metadata: { ...metadata, uid: `uid-${created}`, creationTimestamp } } as unknown as Manifest;
  }

  put(...objects: readonly object[]): void {
    for (const object of objects) {
      if (this.isCurrent(object)) continue;
      const stored = { object: this.stamp(object), text: JSON.stringify(object) };
      const created = this.#find(object)?.created ?? this.#created++;
      this.#edit(object).set(keyOf(object), { ...stored, created });
    }
  }

  remove(...objects: readonly object[]): void {
    for (const object of objects) this.#edit(object).delete(keyOf(object));
  }

  /** Writes the changed files in the order of their last changes, so whoever sees a change has seen the earlier ones. */
  flush(): void {
    const draft = join(this.directory, '.draft');
    for (const name of this.#dirty) {
      const items = [...(this.#files.get(name)?.values() ?? [])].map(({ object }) => object);
      writeFileSync(draft, JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
      renameSync(draft, join(this.directory, name));
    }
    this.#dirty.clear();
  }

  #find(object: object): Stored | undefined {
    return this.#files.get(fileOf(object))?.get(keyOf(object));
  }

  #edit(object: object): Map<string, Stored> {
    const name = fileOf(object);
    this.#dirty.delete(name);
    this.#dirty.add(name);
    const file = this.#files.get(name) ?? new Map<string, Stored>();
    this.#files.set(name, file);
    return file;
  }
}

function fileOf(object: object): string {
  const { kind, metadata } = object as Manifest;
  return `${metadata.namespace ?? 'cluster'}-${kind}.json`;
}
