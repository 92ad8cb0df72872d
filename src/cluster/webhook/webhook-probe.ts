import { setTimeout as delay } from 'node:timers/promises';
import type { ApiClient } from '../client/api-client.js';
import { messageOf } from '../../util/system-error.js';
import { PROBE_LEASE } from './webhook-configuration.js';

/** An API server that has not loaded a new registration yet accepts the probe without calling anything. */
const CONFIRM_AFTER_MS = 500;

/**
 * Makes the API server call the webhook, with a dry run that stores nothing. Unlike Pod readiness, this covers the Service,
 * firewalls and the CA bundle. Returns the cause of a failure, or undefined if a replica answered.
 */
export async function probeWebhook(
  client: ApiClient,
  namespace: string,
  signal: AbortSignal,
): Promise<string | undefined> {
  const path = `/apis/coordination.k8s.io/v1/namespaces/${namespace}/leases`;
  const body = { apiVersion: 'coordination.k8s.io/v1', kind: 'Lease', metadata: { name: PROBE_LEASE } };
  const probe = (): Promise<unknown> => client.json({ method: 'POST', path, query: { dryRun: 'All' }, body, signal });
  try {
    await probe();
    await delay(CONFIRM_AFTER_MS, undefined, { signal });
    await probe();
    return undefined;
  } catch (error) {
    signal.throwIfAborted();
    return messageOf(error);
  }
}
