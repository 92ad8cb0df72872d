import { DENIED, type DenialEvent, deniedIn } from '../../cluster/status/denial-event.js';
import type { Install } from '../live/install.js';
import type { StatusReport } from './report.js';

/** The denials of all replicas, for as long as the API server keeps Events. */
export async function recentDenials(install: Install): Promise<StatusReport['denials']> {
  const path = `/apis/events.k8s.io/v1/namespaces/${install.namespace}/events`;
  const events = await install.attempt('the recent denials', () =>
    install.client.json<{ readonly items: readonly DenialEvent[] }>({
      path,
      query: { fieldSelector: `reason=${DENIED}` },
    }),
  );
  return deniedIn(events?.items ?? []);
}
