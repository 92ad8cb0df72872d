import { flatFiles } from '../../src/render/output/output-tree.js';
import type { ObjectChange } from '../../src/render/protocol/objects.js';
import type { Renderer } from '../../src/render/worker/renderer.js';
import { RenderSession } from '../../src/render/session/render-session.js';
import type { RenderState } from '../../src/render/session/render-state.js';
import { RenderFailure } from '../../src/render/stages/template-fault.js';
import type { Comparison } from './comparison.js';
import type { NaiveFile } from './naive-files.js';
import { stateText } from './same-state.js';

/** A session over a root that is accepted now, begun with a change and run much later: nothing that comes after may show. */
export class PinnedSession {
  readonly #session: RenderSession;
  readonly #text: string;

  constructor(
    renderer: Renderer,
    private readonly root: RenderState,
    change: ObjectChange,
    /** Undefined: it fails. */
    private readonly expected: readonly NaiveFile[] | undefined,
  ) {
    this.#session = new RenderSession(renderer.context, root);
    this.#session.applyEdits(change.alias, [renderer.parseEdit(change)]);
    this.#text = stateText(root);
  }

  finish(compare: Comparison): void {
    compare.same('the root of an old session', stateText(this.root), this.#text);
    const files = this.#files();
    compare.same('end of an old session', files === undefined, this.expected === undefined);
    if (files !== undefined) compare.files(files, this.expected ?? [], undefined);
  }

  #files(): readonly NaiveFile[] | undefined {
    try {
      this.#session.run();
      return flatFiles(this.#session.outputs());
    } catch (error) {
      if (error instanceof RenderFailure) return undefined;
      throw error;
    }
  }
}
