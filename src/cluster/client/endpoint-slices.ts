import { isIP } from 'node:net';
import type { ApiClient } from './api-client.js';

/** The fields that rendergate reads from an EndpointSlice. */
export interface EndpointSlice {
  readonly ports?: readonly { readonly port?: number }[] | null;
  readonly endpoints?: readonly Endpoint[] | null;
}

export interface Endpoint {
  readonly addresses?: readonly string[];
  readonly conditions?: { readonly ready?: boolean; readonly serving?: boolean; readonly terminating?: boolean };
  readonly targetRef?: { readonly name?: string };
}

/** Lists the EndpointSlices of a Service. */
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

/** A normalized origin, so that two spellings of an address are equal. Throws unless the address is an IP address. */
export function originOf(scheme: 'http' | 'https', address: string, port: number): string {
  const url = `${scheme}://${isIP(address) === 6 ? `[${address}]` : address}:${port}`;
  if (isIP(address) === 0 || !URL.canParse(url)) throw new Error(`${JSON.stringify(address)} is not an IP address`);
  return new URL(url).origin;
}
