import type { Metrics } from '../server/metrics.js';
import type { Runtime } from './runtime.js';

const NONE = { done: 0, known: 0 };

/** Updates the gauges from the runtime in use. `runtime` is undefined if no configuration is in use. */
export async function refreshGauges(
  runtime: Pick<Runtime, 'host' | 'admission' | 'inputs'> | undefined,
  metrics: Metrics,
): Promise<void> {
  if (runtime === undefined) return metrics.setLevels({ coldRender: NONE });
  const { host, admission, inputs } = runtime;
  metrics.setLevels({ staleUrls: inputs?.staleSeconds() ?? new Map() });
  if (!host.rooted || host.rendersCold)
    return metrics.setLevels({ coldRender: host.progress, queueLength: admission.queueLength });
  metrics.setLevels({ coldRender: NONE });
  const status = await host.request('status', null).catch(() => undefined);
  if (status === undefined) return;
  metrics.setLevels({
    quarantinedObjects: status.quarantined.length,
    instances: status.instances,
    graphNodes: status.nodes,
    storedObjects: new Map(Object.entries(status.objects)),
    expiries: status.expiries,
    ledgerEntries: admission.ledger.size,
    queueLength: admission.queueLength,
  });
}
