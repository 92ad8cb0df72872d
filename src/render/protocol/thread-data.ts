import type { RenderConfig } from '../../config/render-config.js';
import type { CompiledTemplates } from '../../template/compiled-template.js';

/** What the render thread is started with. */
export interface ThreadData {
  readonly config: RenderConfig;
  /** Keyed by objects of `config`. Both are cloned together, which preserves their identity. */
  readonly templates: CompiledTemplates;
  readonly progress: SharedArrayBuffer;
  readonly wakeSignal: SharedArrayBuffer;
}
