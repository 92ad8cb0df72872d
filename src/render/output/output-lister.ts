import { hash, randomUUID } from 'node:crypto';
import type { Listing } from '../protocol/listing.js';
import type { ListedFile } from '../protocol/outputs.js';
import { diffChunks } from '../scope/chunk-diff.js';
import { fileDigest, type Outputs } from './output-tree.js';

interface Listed {
  readonly version: string;
  readonly outputs: Outputs;
  readonly all: boolean;
}

/** Lists the files of outputs for publishing. Unchanged files of directory outputs are not visited. */
export class OutputLister {
  /** The last two listings, because the Secret publisher asks for its difference after the directory publisher. */
  #recent: readonly Listed[] = [];

  /** `all` includes rendered resources. The listing is complete if `since` is unknown, as after a worker restart. */
  list(outputs: Outputs, all: boolean, since?: string): Listing {
    const base = this.#recent.find((listed) => listed.version === since && listed.all === all)?.outputs;
    const files: ListedFile[] = [];
    const removed = [...(base?.keys() ?? [])].filter((name) => !outputs.has(name));
    for (const [key, tree] of outputs) {
      const { name, sensitive, kind } = tree.spec;
      if (kind === 'resources' && !all) continue;
      if (tree.kind === 'file') {
        files.push({ name, sensitive, digest: fileDigest(tree.pieces) });
        continue;
      }
      const old = base?.get(key);
      for (const { before, after } of diffChunks(old?.kind === 'directory' ? old.files : undefined, tree.files)) {
        // Unlike a tree digest, this one is the same in a restarted worker.
        if (after !== undefined) files.push({ name: name + after.key, sensitive, digest: hash('sha256', after.text) });
        else if (before !== undefined) removed.push(name + before.key);
      }
    }
    return { version: this.#remember(outputs, all), files, ...(base === undefined ? {} : { removed }) };
  }

  #remember(outputs: Outputs, all: boolean): string {
    const last = this.#recent.at(-1);
    if (last?.outputs === outputs && last.all === all) return last.version;
    const version = randomUUID();
    this.#recent = [...this.#recent.slice(-1), { version, outputs, all }];
    return version;
  }
}
