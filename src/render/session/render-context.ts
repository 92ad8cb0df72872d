import type { BodyCache } from '../../store/body-cache.js';
import type { HttpStore } from '../../store/http-store.js';
import type { TemplateHost } from '../../template/template-host.js';
import type { RenderPlan } from './plan.js';
import type { ProgressBuffer } from '../protocol/progress.js';

/** What all renders of one configuration share. */
export interface RenderContext {
  readonly plan: RenderPlan;
  readonly host: TemplateHost;
  /** The contents of fetched URLs. */
  readonly contents: HttpStore;
  /** Bodies of objects in on-demand stores. */
  readonly bodies: BodyCache;
  readonly progress: ProgressBuffer;
  /** Above this heap use, a render fails with a clear message before the thread would crash. */
  readonly softHeapBytes: number;
}
