// Turns the current Events of an object into the findings of its report.
import { resultsOf } from '../effects/effect-index.js';
import type { ObjectRef } from '../protocol/objects.js';
import { isProblem, type ReportedFinding, type ReportedRoute } from '../protocol/route-report.js';
import type { LogicalEvent } from '../stages/instance-result.js';
import { certificateOwnerOf } from '../traffic/handoffs.js';
import { first, reversed } from '../traffic/traffic-index.js';
import { meaningOf } from './event-reasons.js';
import type { MarkedRoot } from './marked-root.js';
import { namesUnwatchedParent, withoutOthers } from './other-namespaces.js';

export interface Subject {
  readonly root: MarkedRoot;
  readonly ref: ObjectRef;
  readonly routes: readonly ReportedRoute[];
  /** The readers may not learn of other namespaces. */
  readonly isForTenants: boolean;
}

type Severity = ReportedFinding['severity'];

/** For one object, so that no number of warnings makes its part too large to store. */
const MAX_CHARACTERS = 4_000;
const GENERAL_FIX = 'correct the object, or what it refers to';

/** The warnings that apply now or will apply. The end of a Secret's own certificate is reported as `expires`. */
export function eventsOf({ state }: MarkedRoot, ref: ObjectRef): readonly LogicalEvent[] {
  return resultsOf(state.effects, ref)
    .flatMap(({ events }) => events)
    .filter(({ type, reason }) => type === 'Warning' || meaningOf(reason).consequence === 'unserved')
    .filter(({ reason, schedule }) => reason !== 'CertificateExpired' || schedule?.metric !== true)
    .filter(({ schedule }) => Date.now() < (schedule?.until ?? Infinity));
}

export function messageFor(
  { root, ref, isForTenants }: Omit<Subject, 'routes'>,
  { reason, message }: LogicalEvent,
): string {
  return isForTenants ? (meaningOf(reason).forTenants ?? withoutOthers(root, ref, message)) : message;
}

/** The most urgent first. */
export function findingsOf(subject: Subject, events: readonly LogicalEvent[]): readonly ReportedFinding[] {
  const findings = new Map<string, ReportedFinding>();
  for (const event of events) {
    const severity = severityOf(subject, event);
    if (severity === undefined) continue;
    const { reason, message, schedule } = event;
    const period = { from: schedule?.from, until: schedule?.until };
    findings.set(message, { reason, severity, ...causeAndFix(subject, event), ...period });
  }
  return withinLimit([...findings.values()].sort((a, b) => urgencyOf(a) - urgencyOf(b)));
}

/** Undefined if a route of the object already shows the problem. */
function severityOf({ root, ref, routes }: Subject, { reason, message }: LogicalEvent): Severity | undefined {
  switch (meaningOf(reason).consequence) {
    case 'unserved':
      if (namesUnwatchedParent(root, message)) return 'advice';
      return routes.length === 0 ? 'unserved' : 'problem';
    case 'broken':
      return 'problem';
    case 'no-certificate':
      return routes.length > 0 && routes.every((route) => hasCertificate(root, route)) ? 'advice' : 'problem';
    case 'taken':
      return withoutOthers(root, ref, message) === message ? 'advice' : 'problem';
    case 'as-routes':
      if (routes.some((route) => isProblem(route) && route.state !== 'no-endpoints')) return undefined;
      return routes.length === 0 ? 'problem' : 'advice';
    case 'advice':
      return 'advice';
  }
}

/** The default certificate does not count, because it is sent for any host. */
function hasCertificate({ state }: MarkedRoot, { entryPoint = '', match, tls }: ReportedRoute): boolean {
  if (tls === 'passthrough') return true;
  if (match === undefined || !match.host.includes('.')) return false;
  const names = [match.host, match.host.replace(/^[^.]+/, '*')];
  const owner = certificateOwnerOf(state.traffic, entryPoint) ?? entryPoint;
  return names.some((name) => first(state.traffic, 'certificate', [owner, reversed(name)]) !== undefined);
}

/** A message is "namespace/name: cause; fix", where only the cause is required. */
function causeAndFix(subject: Subject, event: LogicalEvent): Pick<ReportedFinding, 'cause' | 'fix'> {
  const { namespace, name } = subject.ref;
  const text = messageFor(subject, event).replace(`${namespace}/${name}: `, '');
  const end = text.lastIndexOf('; ');
  const { fix } = meaningOf(event.reason);
  if (fix !== undefined || end === -1) return { cause: text, fix: fix ?? GENERAL_FIX };
  return { cause: text.slice(0, end), fix: text.slice(end + 2) };
}

/** Problems, then advice, and then what starts at a certain time, the earliest first. */
function urgencyOf({ severity, from }: ReportedFinding): number {
  return from ?? (severity === 'advice' ? 1 : 0);
}

function withinLimit(findings: readonly ReportedFinding[]): readonly ReportedFinding[] {
  let characters = 0;
  const kept = findings.filter(({ cause, fix }) => {
    characters += cause.length + fix.length;
    return characters <= MAX_CHARACTERS;
  });
  const omitted = findings.slice(kept.length).filter(({ from }) => from === undefined).length;
  if (omitted === 0) return kept;
  const fix = 'kubectl apply --dry-run=server and kubectl describe show more of them';
  return [...kept, { reason: 'MoreEvents', severity: 'advice', cause: `it has ${omitted} more warnings`, fix }];
}
