import type { StoredObject } from '../../store/canonical.js';
import { sameJson } from '../../store/json-value.js';
import { refKey, storedAlias } from '../protocol/keys.js';
import type { ObjectRef } from '../protocol/objects.js';
import type { ImpactReport, ServedTraffic, TrafficApi } from '../protocol/traffic.js';
import type { Reviewer } from '../review/reviewer.js';
import { writersOf } from '../scope/partial-outputs.js';
import { storedIn } from '../session/render-state.js';
import { type Kinds, objectOf } from '../traffic/answer.js';
import { compareTraffic } from '../traffic/compare.js';
import { reportOf } from '../traffic/impact.js';
import { exportTraffic, importTraffic, isSameRevision, type OwnTraffic, routeLosses } from '../traffic/other-config.js';
import { withRestrictions } from '../traffic/restrictions.js';
import { Router } from '../traffic/router.js';
import { answerAt, traceRequest } from '../traffic/trace-request.js';
import { diffOf, NO_TRAFFIC, type TrafficDiff, type TrafficIndex } from '../traffic/traffic-index.js';
import type { Renderer } from './renderer.js';
import type { Handlers } from './request-loop.js';

/** What a render served, for a later comparison. */
interface Mark extends Pick<OwnTraffic, 'kinds' | 'traffic'>, Pick<TrafficDiff, 'isUnchanged'> {}

export function trafficHandlers(renderer: Renderer, reviewer: Reviewer): Pick<Handlers, keyof TrafficApi> {
  const { config } = renderer.context.plan;
  const isDeclared = config.components.some(({ effects }) => effects.includes('declareTraffic'));
  const accepted = (): TrafficIndex => renderer.accepted?.traffic ?? NO_TRAFFIC;
  const report = (kinds: Kinds, diff: TrafficDiff, limit: number | undefined): ImpactReport =>
    reportOf(compareTraffic(kinds, diff), isDeclared, limit);
  const ownTraffic = (): OwnTraffic | null => {
    const state = renderer.accepted;
    if (state === undefined || !isDeclared) return null;
    return { kinds: config, traffic: state.traffic, find: (object) => storedIn(state, object) };
  };
  const markOwn = (): Mark => {
    const snapshots = renderer.accepted?.snapshots ?? new Map<string, never>();
    const isUnchanged = (object: ObjectRef): boolean =>
      asksForSame(storedIn({ snapshots }, object), renderer.accepted && storedIn(renderer.accepted, object));
    return { kinds: config, traffic: accepted(), isUnchanged };
  };
  const markOther = (served: ServedTraffic): Mark => {
    const other = importTraffic(served, config);
    const own = ownTraffic();
    return { ...other, isUnchanged: (object) => own !== null && isSameRevision(other, own, object) };
  };
  let mark: Mark = { kinds: config, traffic: NO_TRAFFIC, isUnchanged: () => false };
  return {
    reviewImpact: ({ render, limit }) => {
      const session = reviewer.sessionOf(render);
      const isUnchanged = (object: ObjectRef): boolean => {
        const snapshot = session.snapshot(storedAlias(renderer.context.plan.derivable, object.alias));
        return asksForSame(storedIn(session.base, object), snapshot.find(object.namespace, object.name));
      };
      return report(config, diffOf(session.base.traffic, session.traffic, isUnchanged), limit);
    },
    servedTraffic: () => {
      const own = ownTraffic();
      return own && exportTraffic(own);
    },
    routeLosses: ({ served, edited = [] }) => {
      const own = ownTraffic();
      return own && routeLosses(importTraffic(served, config), own, edited);
    },
    servedObjects: () => {
      const routing = accepted()
        .valuesArray()
        .filter(({ kind }) => kind === 'route' || kind === 'listener');
      const writers = writersOf(renderer.accepted?.outputs ?? new Map());
      return [...new Set([...routing.map((one) => refKey(objectOf(config, one))), ...writers])];
    },
    markTraffic: (other) => {
      mark = other === null ? markOwn() : markOther(other);
      return null;
    },
    impactSinceMark: ({ limit, restrictions }) => {
      const before = withRestrictions(mark.traffic, restrictions?.before);
      const after = withRestrictions(accepted(), restrictions?.after);
      return report(mark.kinds, diffOf(before, after, mark.isUnchanged), limit);
    },
    answersSinceMark: (moved) => {
      const older = new Router(mark.traffic);
      const newer = new Router(accepted());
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
    traceRequest: (request) => (isDeclared ? traceRequest(config, accepted(), request, false) : null),
  };
}

/** Manifests have no generation, so the contents are compared. */
function asksForSame(before: StoredObject | undefined, after: StoredObject | undefined): boolean {
  if (before === undefined || after === undefined) return false;
  const requestOf = ({ metadata, spec = null }: StoredObject): unknown => [
    spec,
    (metadata as { readonly annotations?: unknown } | undefined)?.annotations ?? null,
  ];
  return before === after || sameJson(requestOf(before), requestOf(after));
}
