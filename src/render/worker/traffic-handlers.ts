import type { ImpactReport, TrafficApi } from '../protocol/traffic.js';
import type { Reviewer } from '../review/reviewer.js';
import { objectOf } from '../traffic/answer.js';
import { compareTraffic } from '../traffic/compare.js';
import { reportOf } from '../traffic/impact.js';
import { withRestrictions } from '../traffic/restrictions.js';
import { traceRequest } from '../traffic/trace-request.js';
import { NO_TRAFFIC, type TrafficIndex } from '../traffic/traffic-index.js';
import type { Renderer } from './renderer.js';
import type { Handlers } from './request-loop.js';

export function trafficHandlers(renderer: Renderer, reviewer: Reviewer): Pick<Handlers, keyof TrafficApi> {
  const { config } = renderer.context.plan;
  const isDeclared = config.components.some(({ effects }) => effects.includes('declareTraffic'));
  const accepted = (): TrafficIndex => renderer.accepted?.traffic ?? NO_TRAFFIC;
  const report = (before: TrafficIndex, after: TrafficIndex, limit: number | undefined): ImpactReport =>
    reportOf(compareTraffic(config, before, after), isDeclared, limit);
  let mark = NO_TRAFFIC;
  return {
    reviewImpact: ({ render, limit }) => {
      const { base, traffic } = reviewer.sessionOf(render);
      return report(base.traffic, traffic, limit);
    },
    markTraffic: () => {
      mark = accepted();
      return null;
    },
    impactSinceMark: ({ limit, restrictions }) =>
      report(withRestrictions(mark, restrictions?.before), withRestrictions(accepted(), restrictions?.after), limit),
    declaredObjects: () => {
      const all = accepted().valuesArray();
      const serving = all.filter(({ kind }) => kind !== 'fault' && kind !== 'backend');
      return [
        ...[...new Map(serving.map((one) => [one.owner, one])).values()].map((one) => ({
          object: objectOf(config, one),
        })),
        ...all.flatMap((one) =>
          one.kind === 'fault' ? { object: objectOf(config, one), fault: one.record.cause } : [],
        ),
      ];
    },
    traceRequest: (request) => (isDeclared ? traceRequest(config, accepted(), request) : null),
  };
}
