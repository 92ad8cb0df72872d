import { type SafeText, text } from 'rendergate';
import type { Upstream } from '../backend/model.js';
import { clusterAddressOf, serversOf } from '../backend/servers.js';
import { backendWriter, type Printer } from '../backend/writer.js';
import { type Instance, objectKey } from '../common/instance.js';
import { tcpServices } from '../sockets/tcp-services.js';

/** The backends of the TCP ports that lead to this Service. */
export function writeTcpBackends(instance: Instance, printer: Printer<{ name: string; upstream: Upstream }>): SafeText {
  const { extraContext, renderSubject } = instance;
  // This runs for every Service in the cluster, so the others skip the validation.
  const prefix = `${objectKey(instance)}:`;
  if (!Object.values(extraContext.tcpServices ?? {}).some((value) => String(value).startsWith(prefix))) return text``;
  const { budget, write } = backendWriter(instance, printer);
  const backends = tcpServices(extraContext)
    .filter(({ target }) => target.namespace === renderSubject.namespace && target.service === renderSubject.name)
    .map(({ backend, target, sendsProxy }) => {
      const options = sendsProxy ? text` send-proxy` : text``;
      const [servers, clusterAddress] = [serversOf(budget.reader(), target), clusterAddressOf(instance, target)];
      return { name: backend, upstream: budget.add({ target, servers, clusterAddress, options }) };
    });
  return write(() => backends);
}
