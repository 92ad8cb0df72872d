import { routeUpstream } from '../backend-tls/upstream.js';
import { serverBudget } from '../backend/server-budget.js';
import { serversOf } from '../backend/servers.js';
import type { Instance } from '../common/instance.js';
import type { PassthroughBackend } from '../policy/connection-backends.js';
import { sourceRangesOf } from './access.js';
import { streamPlanOf } from './plan.js';

/** One for each Service port and split. A backend with weight 0 stays, so that changing weights needs no reload. */
export function streamBackends(instance: Instance): PassthroughBackend[] {
  const plan = streamPlanOf(instance);
  if (!plan?.splits.some(({ backends }) => backends.length > 0)) return [];
  const policy = { sourceRanges: sourceRangesOf(instance) };
  const budget = serverBudget(instance);
  const backends = plan.splits.flatMap((split) =>
    split.backends.map(({ name, service }) => {
      const target = { namespace: service.namespace, service: service.name, port: service.port };
      // The protocol `http` adds no option to the servers.
      const upstream = routeUpstream(instance, service, serversOf(budget.reader(), target), 'http', split.identity);
      budget.add(upstream);
      return { name, policy, upstream };
    }),
  );
  budget.finish();
  return backends;
}
