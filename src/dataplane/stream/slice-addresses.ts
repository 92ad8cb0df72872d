import type { EndpointSlice } from '../../cluster/client/endpoint-slices.js';

type ServingState = 'ready' | 'terminating';

/** What a server keeps of an EndpointSlice. */
export interface SliceAddresses {
  readonly namespace: string;
  readonly service: string;
  /** By IP address. */
  readonly states: ReadonlyMap<string, ServingState>;
}

interface LabelledSlice extends EndpointSlice {
  readonly metadata?: { readonly labels?: Readonly<Record<string, string>> };
}

/** A terminating Pod that still serves keeps its address, as in the shipped templates. */
export function sliceAddresses(namespace: string, text: string): SliceAddresses {
  const { metadata, endpoints } = JSON.parse(text) as LabelledSlice;
  const states = new Map<string, ServingState>();
  for (const { addresses, conditions = {} } of endpoints ?? []) {
    const address = addresses?.[0];
    // Pods on the host's network share an address with their successors.
    if (address === undefined || states.get(address) === 'ready') continue;
    if (conditions.ready !== false) states.set(address, 'ready');
    else if ((conditions.serving ?? conditions.terminating) === true) states.set(address, 'terminating');
  }
  return { namespace, service: metadata?.labels?.['kubernetes.io/service-name'] ?? '', states };
}

export function changedAddresses(before: SliceAddresses | undefined, after: SliceAddresses | undefined): string[] {
  const addresses = new Set([...(before?.states.keys() ?? []), ...(after?.states.keys() ?? [])]);
  return [...addresses].filter((address) => before?.states.get(address) !== after?.states.get(address));
}

/** The best state that any of the slices gives the address. */
export function stateIn(slices: readonly SliceAddresses[], address: string): ServingState | 'gone' {
  if (slices.some(({ states }) => states.get(address) === 'ready')) return 'ready';
  return slices.some(({ states }) => states.has(address)) ? 'terminating' : 'gone';
}
