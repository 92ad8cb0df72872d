import type { Settings } from '../../annotations/table.js';
import type { Rank } from '../../common/cells.js';
import { warn } from '../../common/instance.js';
import { hasWholeHost } from '../../features/host-ownership/permission.js';
import type { IngressInstance } from '../types.js';

/** Claims hosts against the routes of the shared Gateway. A delegate of one path cannot keep the whole host from them. */
export function keepFromRoutes(instance: IngressInstance, settings: Settings, names: string[], rank: Rank): void {
  if (!instance.extraContext.sharedGateway) {
    const { extraClass } = instance.extraContext;
    const setting = `extraContext.${extraClass === undefined ? '' : `extraIngressClasses.${extraClass}.`}sharedGateway`;
    const message = `prefer-routes has no effect without a shared Gateway; ask the operator to set ${setting}`;
    if (settings.preferRoutes) warn(instance, 'NoSharedGateway', message);
    return;
  }
  // The connections of such a host never reach the rules that choose between the two kinds.
  if (settings.preferRoutes && !settings.sslPassthrough) return;
  for (const name of names.filter((one) => hasWholeHost(instance, one))) {
    instance.shared.publish('kept-from-routes', name, rank, { rank, title: null });
  }
}
