// The entry of the render thread in the bundle.
import { loadInThread } from '../../util/compile-cache.js';

await loadInThread(() => import('./thread-main.js'));
