// The entry of the render thread in the bundle.
import { loadInThread } from './compile-cache.js';

await loadInThread(() => import('../render/worker/thread-main.js'));
