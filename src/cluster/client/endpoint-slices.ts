import { isIP } from 'node:net';
import type { ApiClient } from './api-client.js';

/** What is read of an EndpointSlice (discovery.k8s.io/v1). */
export interface EndpointSlice {
  readonly ports?: readonly { readonly port?: number }[] | null;
  readonly endpoints?: readonly Endpoint[] | null;
}

export interface Endpoint {
  readonly addresses?: readonly string[];
  readonly conditions?: { readonly ready?: boolean; readonly serving?: boolean; readonly terminating?: boolean };
  readonly targetRef?: { readonly name?: string };
}

/** All slices of a Service. Throws what the list fails with, and the signal's reason. */
export async function endpointSlices(
  client: Pick<ApiClient, 'json'>,
  { namespace, name }: { readonly namespace: string; readonly name: string },
  signal: AbortSignal,
): Promise<readonly EndpointSlice[]> {
  const { items } = await client.json<{ readonly items?: readonly EndpointSlice[] }>({
    path: `/apis/discovery.k8s.io/v1/namespaces/${namespace}/endpointslices`,
    query: { labelSelector: `kubernetes.io/service-name=${name}` },
    signal,
  });
  if (!Array.isArray(items)) throw new Error('the response is not a list');
  return items as readonly EndpointSlice[];
}

/** In one form, so that an address equals itself. Throws for what is no IP address: a Pod has one. */
export function originOf(scheme: 'http' | 'https', address: string, port: number): string {
  const url = `${scheme}://${isIP(address) === 6 ? `[${address}]` : address}:${port}`;
  if (isIP(address) === 0 || !URL.canParse(url)) throw new Error(`${JSON.stringify(address)} is not an IP address`);
  return new URL(url).origin;
}
