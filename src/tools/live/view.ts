import type { RecordedDenial } from '../../cluster/status/denial-event.js';
import type { ReportedRoutes, ReportedTraffic, ReportSource } from '../../render/protocol/route-report.js';
import { UsageError } from '../../util/usage-error.js';
import type { Engine } from '../offline/engine.js';
import type { LiveObjects } from './live-objects.js';

export interface ViewPart {
  readonly namespace: string;
  readonly objects: ReportedRoutes['objects'];
  readonly traffic: () => ReportedTraffic;
}

/** What is served: by an install, as its route reports say, or by a configuration for some objects. */
export interface View {
  readonly parts: readonly ViewPart[];
  readonly sources: readonly ReportSource[];
  /** What could not be seen. Readers of the view add to it. */
  readonly gaps: Set<string>;
  /** The only namespace that was read. */
  readonly namespace?: string | undefined;
  /** What the cluster has now. Undefined for a local render, whose parts have all values and endpoints. */
  readonly live?: LiveObjects | undefined;
  /** Why a local render has no endpoints. */
  readonly lacksEndpoints?: 'not given' | 'forbidden' | undefined;
  /** The install's namespace, the release of its leader, and where its configuration comes from. */
  readonly install?: string | undefined;
  readonly version?: string | undefined;
  readonly configuration?: string | undefined;
  readonly denials?: readonly RecordedDenial[] | undefined;
}

export const PENDING =
  'the install has not published the newest revision of the object, so requests get an earlier answer';

/** The accepted root of an engine. Throws UsageError if its routes are unknown. */
export async function viewOfEngine({ host, problem }: Engine, gaps = new Set<string>()): Promise<View> {
  if (!host.rooted) throw new UsageError(`there is no accepted configuration: ${problem ?? 'no render'}`);
  await host.request('resetReports', { isLocal: true });
  await host.request('markReports', null);
  const batch = await host.request('nextReports', { budgetMs: Number.MAX_SAFE_INTEGER });
  if (batch === null) throw new UsageError('the templates must declare their routes with declareTraffic');
  const parts = batch.parts.flatMap(({ namespace, content }): ViewPart | [] => {
    if (content === undefined) return [];
    const { objects } = JSON.parse(content.routes) as ReportedRoutes;
    return { namespace, objects, traffic: () => JSON.parse(content.traffic) as ReportedTraffic };
  });
  return { parts, sources: batch.sources, gaps };
}
