// What HAProxy provides for the route metrics. docs/reference/metrics.md#route-metrics describes who reads it.
import type { ExtraContext } from '../common/settings.js';
import { DEFAULTS } from '../common/declared-settings.js';

/** A prime, so that clients that take turns in a fixed order are all sampled. */
const SAMPLE_WINDOW = 101;

interface RouteMetrics {
  /** The argument of HAProxy's `sample`. Undefined without a histogram. */
  sample: string | undefined;
}

/** The metrics for which HAProxy reports every request. src/dataplane/route-metrics/exact-counts.ts reads these names. */
export function exactSeries({ routeStatuses, ingressNginxMetrics }: ExtraContext): string[] {
  return [...(routeStatuses ? ['statuses'] : []), ...(ingressNginxMetrics ? ['ingress-nginx'] : [])];
}

/** Undefined if the metrics are off. */
export function routeMetrics(extraContext: ExtraContext): RouteMetrics | undefined {
  const { routeMetrics: isOn = false, latencySamplePercent: percent = DEFAULTS.latencySamplePercent } = extraContext;
  const isExact = exactSeries(extraContext).length > 0;
  if (!isOn && !isExact) return undefined;
  if (percent === 0 && !isExact) return { sample: undefined };
  const conflict = conflictingDefault(extraContext);
  if (conflict !== undefined) {
    const alternative = isExact
      ? 'turn off extraContext.routeStatuses and extraContext.ingressNginxMetrics'
      : 'set extraContext.latencySamplePercent to 0';
    throw new Error(
      `extraContext.defaults["${conflict}"] keeps requests or their durations from the route metrics; ` +
        `remove it, or ${alternative}`,
    );
  }
  if (isExact) return { sample: '1:1' };
  const count = Math.round((percent * SAMPLE_WINDOW) / 100);
  const positions = Array.from({ length: count }, (_, at) => 1 + Math.floor((at * SAMPLE_WINDOW) / count));
  return { sample: `${positions.join()}:${SAMPLE_WINDOW}` };
}

/** The next log level above that of other requests. */
export function countedLevel({ jsonAccessLog }: ExtraContext): string {
  return jsonAccessLog ? 'crit' : 'notice';
}

/** The samples are log messages, so they depend on the options of the access log. */
export function conflictingDefault({ defaults = {}, jsonAccessLog }: ExtraContext): string | undefined {
  const set = Object.entries(defaults ?? {}).filter(([, value]) => value !== false && value !== null);
  const find = (pattern: RegExp): string | undefined => set.find((line) => pattern.test(line.join(' ')))?.[0];
  const hasFormat = jsonAccessLog || defaults?.['option httplog'] !== false || find(/^log-format\s/);
  return find(/^(option (dontlog-normal|logasap)|log-format-sd)\b/) ?? (hasFormat ? undefined : 'option httplog');
}
