import { type KubeOptions, readsCluster } from '../../app/startup/kube-options.js';
import type { InputOptions } from '../../input/options.js';
import { SHIPPED_CONFIG } from '../../util/package-root.js';

export interface ViewOptions extends InputOptions, KubeOptions {
  readonly installNamespace?: string | undefined;
}

/** With a configuration of the user's, a command shows what that would serve instead. */
export function readsInstall(options: ViewOptions): boolean {
  return readsCluster(options) && options.config === SHIPPED_CONFIG;
}
