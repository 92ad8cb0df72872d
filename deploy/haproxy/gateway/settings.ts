import { isCidr, isIp } from 'rendergate';
import { isPort } from '../common/fields.js';
import { type ExtraContext, type GatewayOptions, invalidSetting } from '../common/settings.js';

type ServiceOptions = NonNullable<GatewayOptions['service']>;

/** An empty list allows nothing. */
type AllowList = 'any' | string[];

export interface GatewaySettings extends Required<Omit<GatewayOptions, 'staticAddresses' | 'infrastructureKeys'>> {
  staticAddresses: AllowList;
  infrastructureKeys: AllowList;
  podPorts: { min: number; max: number };
  service: ServiceOptions & Required<Pick<ServiceOptions, 'type' | 'selector' | 'labels' | 'annotations'>>;
  /** Each Gateway gets a Service. */
  hasServices: boolean;
}

/** Validates extraContext.gateway and fills in defaults. */
export function gatewaySettings({ gateway = {} }: ExtraContext): GatewaySettings {
  const { bindAddresses = ['*'], useListenerPorts = false } = gateway;
  const staticAddresses = allowList(gateway.staticAddresses);
  const infrastructureKeys = allowList(gateway.infrastructureKeys);
  const podPorts = { min: 20000, max: 29999, ...gateway.podPorts };
  const service = { type: 'LoadBalancer', selector: {}, labels: {}, annotations: {}, ...gateway.service };
  if (!isListOf(bindAddresses, (one) => one === '*' || isIp(one)) || bindAddresses.length === 0) {
    throw invalidSetting('gateway.bindAddresses', bindAddresses, 'list IP addresses without a port, or "*"');
  }
  if (!isPort(podPorts.min) || !isPort(podPorts.max) || podPorts.min > podPorts.max) {
    throw invalidSetting('gateway.podPorts', podPorts, 'give a range of ports, such as { min: 20000, max: 29999 }');
  }
  if (typeof useListenerPorts !== 'boolean') {
    throw invalidSetting('gateway.useListenerPorts', useListenerPorts, 'set true or false');
  }
  if (staticAddresses !== 'any' && !isListOf(staticAddresses, (one) => isCidr(one) || isIp(one))) {
    throw invalidSetting(
      'gateway.staticAddresses',
      staticAddresses,
      'list networks, such as 203.0.113.16/28, or set none',
    );
  }
  if (infrastructureKeys !== 'any' && !isListOf(infrastructureKeys, (one) => typeof one === 'string')) {
    throw invalidSetting(
      'gateway.infrastructureKeys',
      infrastructureKeys,
      'list keys, such as example.com/*, or set none',
    );
  }
  if (!['LoadBalancer', 'NodePort', 'ClusterIP'].includes(service.type)) {
    throw invalidSetting('gateway.service.type', service.type, 'set LoadBalancer, NodePort or ClusterIP');
  }
  if (!isListOf(service.loadBalancerSourceRanges ?? [], isCidr)) {
    throw invalidSetting('gateway.service.loadBalancerSourceRanges', service.loadBalancerSourceRanges, 'list networks');
  }
  const hasServices = Object.keys(service.selector).length > 0;
  return { bindAddresses, podPorts, useListenerPorts, staticAddresses, infrastructureKeys, service, hasServices };
}

/** An empty list is the default, which stored configurations also carry, so it cannot mean "nothing". */
function allowList(setting: string[] | 'none' = []): AllowList {
  if (setting === 'none') return [];
  return Array.isArray(setting) && setting.length === 0 ? 'any' : setting;
}

function isListOf(value: unknown, isValid: (entry: unknown) => boolean): boolean {
  return Array.isArray(value) && value.every((entry) => isValid(entry));
}
