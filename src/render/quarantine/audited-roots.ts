import { sameContent } from '../../store/object-store.js';
import type { ChunkTree } from '../output/chunk-tree.js';
import { flatFiles, type Outputs } from '../output/output-tree.js';
import type { AuditApi } from '../protocol/audit.js';
import { refKey } from '../protocol/keys.js';
import type { ObjectRef } from '../protocol/objects.js';
import type { FlatFile } from '../protocol/outputs.js';
import { type RenderState, storedIn } from '../session/render-state.js';
import type { StoreSet } from '../worker/store-set.js';
import type { Quarantine } from './quarantine.js';

/** Characters in one reply. Reviews are answered between replies. */
const PAGE_LENGTH = 128 * 1024;

interface AuditedRenderer {
  readonly accepted: RenderState | undefined;
  readonly stores: StoreSet;
  readonly quarantine: Quarantine;
}

/**
 * Keeps the root under audit and the last root that passed a full check. When an audit fails, the accepted root already
 * has the bad revision, so quarantine takes its replacements from the older root. The roots share what has not changed.
 */
export class AuditedRoots {
  #latest: RenderState | undefined;
  #verified: RenderState | undefined;
  #pinned: { readonly root: RenderState; readonly files: Iterator<FlatFile> } | undefined;

  constructor(private readonly renderer: AuditedRenderer) {}

  accepted(isVerified: boolean): void {
    this.#latest = this.renderer.accepted;
    if (!isVerified) return;
    this.#verified = this.#latest;
    this.renderer.quarantine.fallback = undefined;
  }

  begin(): Outputs | undefined {
    const root = this.#latest;
    this.#pinned = root && { root, files: checkedFiles(root.outputs) };
    return root?.outputs;
  }

  nextFiles(): readonly FlatFile[] {
    if (this.#pinned === undefined) throw new Error('no audit is running');
    const page: FlatFile[] = [];
    for (let length = 0; length < PAGE_LENGTH;) {
      const next = this.#pinned.files.next();
      if (next.done === true) break;
      page.push(next.value);
      length += next.value.name.length + next.value.text.length;
    }
    return page;
  }

  end(result: AuditApi['auditEnd'][0]['result']): void {
    if (result === 'passed') this.#verified = this.#pinned?.root;
    if (result === 'refused') this.#fallBack();
    this.#pinned = undefined;
  }

  suspects(): readonly ObjectRef[] | null {
    const verified = this.#verified;
    if (verified === undefined) return null;
    const { stores, quarantine } = this.renderer;
    const changed = new Map<string, ObjectRef>();
    for (const [alias, snapshot] of stores.snapshots()) {
      const before = verified.snapshots.get(alias)?.identities() ?? [];
      for (const { namespace, name } of [...snapshot.identities(), ...before]) {
        const ref = { alias, namespace, name };
        if (!sameContent(storedIn(verified, ref), snapshot.find(namespace, name))) changed.set(refKey(ref), ref);
      }
    }
    return [...changed.values()].filter((ref) => !quarantine.has(ref));
  }

  #fallBack(): void {
    const { quarantine, accepted } = this.renderer;
    const verified = this.#verified;
    quarantine.fallback = verified;
    if (verified === undefined || accepted === undefined) return;
    // The fallback itself may be the bad revision. The object is checked again, and then falls back on the verified one.
    for (const entry of quarantine.entries()) {
      if (!sameContent(storedIn(accepted, entry), storedIn(verified, entry))) quarantine.lift(entry);
    }
  }
}

/** The files that a checker gets, built one at a time. */
function* checkedFiles(outputs: Outputs): Generator<FlatFile> {
  for (const [name, tree] of outputs) {
    if (tree.kind === 'file') yield* flatFiles(new Map([[name, tree]]), 'haproxy');
    else if (tree.spec.kind !== 'resources') yield* directoryFiles(tree.files, tree.spec);
  }
}

function* directoryFiles(tree: ChunkTree, directory: Omit<FlatFile, 'text'>): Generator<FlatFile> {
  if (tree === undefined) return;
  yield* directoryFiles(tree.left, directory);
  yield { name: directory.name + tree.key, text: tree.text, sensitive: directory.sensitive };
  yield* directoryFiles(tree.right, directory);
}
