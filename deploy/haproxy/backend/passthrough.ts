// The part of the backend model for connections whose TLS the application terminates. It knows no annotation.
import type { Traffic } from 'rendergate';
import type { Policy, Upstream } from './model.js';

/** HAProxy sees no requests, so only the rules for connections apply. */
export interface PassthroughBackend {
  name: string;
  policy: Pick<Policy, 'sourceRanges'>;
  upstream: Upstream;
}

/** The `defaults` section of these backends. */
export const PASSTHROUGH_PROFILE = 'profile-passthrough';

const ENTRY_POINT = 'TLS passthrough';

/** Declares that the connections for a host go to a backend. */
export function declarePassthroughHost(traffic: Traffic, host: string, backend: string, field: string): void {
  const site = { entryPoint: ENTRY_POINT, host, table: host, field };
  traffic.listener({ ...site, scheme: 'https' });
  traffic.route({ ...site, path: '/', pathType: 'prefix', backends: [{ name: backend }] });
}
