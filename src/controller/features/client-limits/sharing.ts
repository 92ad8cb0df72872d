// A consistent hash gives each shared counter to one proxy, its owner, which the others ask over mutual TLS.
// See src/dataplane/README.md#shared-rate-limits.
import { forEachEndpoint, serverAt, withStableIds } from '../../backend/servers.js';
import type { Server } from '../../backend/model.js';
import { DEFAULTS } from '../../common/declared-settings.js';
import type { ControllerResources } from '../../common/instance.js';
import type { IpFamily } from '../../common/ip-family.js';
import type { ExtraContext } from '../../common/settings.js';
import { boundPorts } from '../../sockets/ports.js';
import { tcpServices } from '../../sockets/tcp-services.js';

export const SCRIPT = 'shared-limits.lua';

/** The `defaults` section of the internal frontends and backends. */
export const LIMIT_DEFAULTS = 'limit-defaults';

/** The headless Service of the proxies, which the install creates, and the name of its port. */
const PROXIES = { service: 'rendergate-haproxy-followers', port: 'follow' };

export function sharingSettings({ sharedLimits }: ExtraContext): { port: number; timeoutMs: number } {
  return { ...DEFAULTS.sharedLimits, ...sharedLimits };
}

/** Why the settings rule out shared limits, and the fix. */
export function sharingObstacle(extraContext: ExtraContext): string | undefined {
  if (!extraContext.lua) return 'Lua is off; ask the operator to set extraContext.lua to true';
  const { port } = sharingSettings(extraContext);
  const isTaken = boundPorts(extraContext).has(port) || tcpServices(extraContext).some((one) => one.port === port);
  return isTaken ? `port ${port} is taken; ask the operator to change extraContext.sharedLimits.port` : undefined;
}

/** False until a leader has issued the proxies' certificate. */
export function hasCredentials({ proxyCredentials }: ControllerResources): boolean {
  const data = proxyCredentials.list()[0]?.data;
  return Boolean(data?.['proxy.pem'] && data['proxy-ca.pem']);
}

/** The Ready proxies. A dual-stack Service lists each twice, so only one family counts. */
export function ownersOf({ proxyEndpoints }: ControllerResources, family: IpFamily, port: number): Server[] {
  const slices = proxyEndpoints
    .list()
    .filter(({ metadata }) => metadata.labels?.['kubernetes.io/service-name'] === PROXIES.service);
  const ofFamily = slices.filter(({ addressType }) => addressType?.toLowerCase() === family);
  const addresses = new Set<string>();
  forEachEndpoint(ofFamily.length > 0 ? ofFamily : slices, { name: PROXIES.port }, (address, { conditions }) => {
    if (conditions?.ready !== false) addresses.add(address.replace(/\d+$/, String(port)));
  });
  return withStableIds([...addresses].sort().map(serverAt));
}
