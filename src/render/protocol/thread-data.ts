import type { RenderConfig } from '../../config/render-config.js';
import type { CompiledTemplates } from '../../template/compiled-template.js';

/** What the render thread is started with. */
export interface ThreadData {
  readonly config: RenderConfig;
  /** By the very objects of `config`: copied together, they remain the same. */
  readonly templates: CompiledTemplates;
  readonly progress: SharedArrayBuffer;
  readonly wakeSignal: SharedArrayBuffer;
}
