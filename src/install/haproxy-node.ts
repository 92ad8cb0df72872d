import { parse } from 'yaml';
import { UsageError } from '../util/usage-error.js';
import { chartFile } from './chart-files.js';
import { REFUSALS } from './refusals.js';
import type { Values } from './values-schema.js';
import { overlay } from './values.js';

/** If so, a node can run only one HAProxy Pod, and the Pod meets only the privileged Pod Security Standard. */
export function usesNodePorts({ haproxy }: Values): boolean {
  return haproxy.hostNetwork || haproxy.hostPort.enabled;
}

/** The port of the node that leads to a port of the HAProxy container, if there is one. */
export function hostPortOf(name: string, containerPort: number, { haproxy }: Values): number | undefined {
  if (!haproxy.hostPort.enabled || (name !== 'http' && name !== 'https' && name !== 'status')) return undefined;
  const port = haproxy.hostPort.ports[name];
  if (port === 0) return undefined;
  if (haproxy.hostNetwork && port !== containerPort)
    throw new UsageError(REFUSALS.hostPortWithHostNetwork(name, port, containerPort));
  return port;
}

/** What a RenderConfig's spec needs to publish the addresses of HAProxy's nodes. */
export function nodeAddressSpec(values: Values, namespace: string): unknown {
  const wanted = values.haproxy.publishNodeAddresses;
  if (!(wanted === 'auto' ? usesNodePorts(values) : wanted)) return {};
  const own = { watchedResources: { haproxyPods: { namespaces: [namespace] } } };
  return overlay(parse(chartFile('files/node-addresses.yaml')), own, 'keep');
}
