import type { ImpactReport, TrafficApi } from '../protocol/traffic.js';
import type { Reviewer } from '../review/reviewer.js';
import { storedIn } from '../session/render-state.js';
import { type Kinds, objectOf } from '../traffic/answer.js';
import { compareTraffic } from '../traffic/compare.js';
import { reportOf } from '../traffic/impact.js';
import { exportTraffic, importTraffic, type OwnTraffic, routeLosses } from '../traffic/other-config.js';
import { withRestrictions } from '../traffic/restrictions.js';
import { Router } from '../traffic/router.js';
import { answerAt, traceRequest } from '../traffic/trace-request.js';
import { NO_TRAFFIC, type TrafficIndex } from '../traffic/traffic-index.js';
import type { Renderer } from './renderer.js';
import type { Handlers } from './request-loop.js';

export function trafficHandlers(renderer: Renderer, reviewer: Reviewer): Pick<Handlers, keyof TrafficApi> {
  const { config } = renderer.context.plan;
  const isDeclared = config.components.some(({ effects }) => effects.includes('declareTraffic'));
  const accepted = (): TrafficIndex => renderer.accepted?.traffic ?? NO_TRAFFIC;
  const report = (kinds: Kinds, before: TrafficIndex, after: TrafficIndex, limit: number | undefined): ImpactReport =>
    reportOf(compareTraffic(kinds, before, after), isDeclared, limit);
  const ownTraffic = (): OwnTraffic | null => {
    const state = renderer.accepted;
    if (state === undefined || !isDeclared) return null;
    return { kinds: config, traffic: state.traffic, find: (object) => storedIn(state, object) };
  };
  let mark: Pick<OwnTraffic, 'kinds' | 'traffic'> = { kinds: config, traffic: NO_TRAFFIC };
  return {
    reviewImpact: ({ render, limit }) => {
      const { base, traffic } = reviewer.sessionOf(render);
      return report(config, base.traffic, traffic, limit);
    },
    servedTraffic: () => {
      const own = ownTraffic();
      return own && exportTraffic(own);
    },
    routeLosses: (other) => {
      const own = ownTraffic();
      return own && routeLosses(importTraffic(other, config), own);
    },
    markTraffic: (other) => {
      mark = other === null ? { kinds: config, traffic: accepted() } : importTraffic(other, config);
      return null;
    },
    impactSinceMark: ({ limit, restrictions }) => {
      const before = withRestrictions(mark.traffic, restrictions?.before);
      return report(mark.kinds, before, withRestrictions(accepted(), restrictions?.after), limit);
    },
    answersSinceMark: (moved) => {
      const [older, newer] = [new Router(mark.traffic), new Router(accepted())];
      return moved.map(({ request, from, to }) => ({
        before: answerAt(mark.kinds, older, [from], request),
        after: answerAt(config, newer, to, request),
      }));
    },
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
