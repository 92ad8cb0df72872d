import { text } from 'rendergate';
import type { Upstream } from '../backend/model.js';
import { serverBudget } from '../backend/server-budget.js';
import { serversOf } from '../backend/servers.js';
import { type Instance, objectKey } from '../common/instance.js';
import { tcpServices } from '../sockets/tcp-services.js';

/** The backends of the TCP ports that lead to this Service. */
export function tcpBackends(instance: Instance): { name: string; upstream: Upstream }[] {
  const { extraContext, renderSubject } = instance;
  // This runs for every Service in the cluster, so the others skip the validation.
  const prefix = `${objectKey(instance)}:`;
  if (!Object.values(extraContext.tcpServices ?? {}).some((value) => String(value).startsWith(prefix))) return [];
  const budget = serverBudget(instance);
  const backends = tcpServices(extraContext)
    .filter(({ target }) => target.namespace === renderSubject.namespace && target.service === renderSubject.name)
    .map(({ backend, target, sendsProxy }) => {
      const options = sendsProxy ? text` send-proxy` : text``;
      const upstream = { target, servers: serversOf(budget.reader(), target), options };
      budget.add(upstream);
      return { name: backend, upstream };
    });
  budget.finish();
  return backends;
}
