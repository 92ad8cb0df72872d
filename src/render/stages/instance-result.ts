import { sameContribution, type Contribution } from '../effects/contribution.js';
import { type DeclaredPlan, needOf, sectionsOf } from '../effects/declared-plan.js';
import type { Declaration } from '../traffic/declaration.js';
import { sameDeclarations } from '../traffic/traffic-index.js';
import type { StoredObject } from '../../store/canonical.js';
import { sameContent } from '../../store/object-store.js';
import { referencesIn } from '../../template/backend-name.js';
import { type Denial, sameDenial } from '../../template/denial.js';
import type { Compatibility } from '../../template/event-options.js';
import { appliesAt, type EventSchedule } from '../../template/event-schedule.js';

/** A logical Event on the source object. */
export interface LogicalEvent {
  readonly type: 'Normal' | 'Warning';
  readonly reason: string;
  readonly message: string;
  readonly denial?: Denial;
  readonly compatibility?: Compatibility;
  readonly schedule?: EventSchedule;
}

/** Everything one execution of a component instance produced. Effects are part of the value (docs/internals/architecture.md#graph). */
export interface InstanceResult {
  readonly text: string;
  readonly uniques: readonly Contribution[];
  /** The part of its group that has the text or the unique lines (`shared.partition`). */
  readonly partition?: string | undefined;
  readonly publications: readonly Contribution[];
  readonly events: readonly LogicalEvent[];
  /** A patch for the source object's status, as canonical JSON. */
  readonly status?: string | undefined;
  /** Backends and profiles that it declares (`backendPlan`). */
  readonly declared?: DeclaredPlan | undefined;
  /** What the object serves (`declareTraffic`). */
  readonly traffic?: readonly Declaration[] | undefined;
  /** The object that other templates see instead of the stored one (`deriveResource`). */
  readonly derived: StoredObject | undefined;
}

export const EMPTY_RESULT: InstanceResult = { text: '', uniques: [], publications: [], events: [], derived: undefined };

/** Whether text and effects are equal, in which case no consumer of the instance has to run. */
export function sameResult(left: InstanceResult, right: InstanceResult): boolean {
  return (
    left.text === right.text &&
    left.partition === right.partition &&
    left.status === right.status &&
    sameList(left.publications, right.publications, sameContribution) &&
    sameList(left.uniques, right.uniques, sameContribution) &&
    sameList(left.events, right.events, sameEvent) &&
    samePlan(left.declared, right.declared) &&
    sameDeclarations(left.traffic, right.traffic) &&
    sameContent(left.derived, right.derived)
  );
}

function samePlan(left: DeclaredPlan | undefined, right: DeclaredPlan | undefined): boolean {
  if (left === undefined || right === undefined) return left === right;
  return (
    sameList(left.backends, right.backends, sameContribution) &&
    sameList(left.profiles, right.profiles, sameContribution)
  );
}

export function sameList<T>(left: readonly T[], right: readonly T[], same: (a: T, b: T) => boolean): boolean {
  return left === right || (left.length === right.length && left.every((entry, at) => same(entry, right[at] as T)));
}

/** The Events in `after` that are not in `before`. A change of type makes an Event new. */
export function eventsAdded(
  before: InstanceResult | undefined,
  after: InstanceResult | undefined,
): readonly LogicalEvent[] {
  if (after === undefined || after.events.length === 0) return NO_EVENTS;
  const known = new Set(before?.events.map(eventText));
  return after.events.filter((event) => !known.has(eventText(event)));
}

export function appliesNow({ schedule }: LogicalEvent): boolean {
  return appliesAt(schedule, Date.now());
}

const NO_EVENTS: readonly LogicalEvent[] = [];

function eventText({ type, reason, message, schedule }: LogicalEvent): string {
  return `${type} ${reason} ${schedule?.from} ${schedule?.until} ${message}`;
}

function sameEvent(a: LogicalEvent, b: LogicalEvent): boolean {
  return (
    a.type === b.type &&
    a.reason === b.reason &&
    a.message === b.message &&
    sameDenial(a.denial, b.denial) &&
    a.compatibility?.differs === b.compatibility?.differs &&
    a.compatibility?.lostTo === b.compatibility?.lostTo &&
    a.compatibility?.annotation === b.compatibility?.annotation &&
    a.compatibility?.lacksPrerequisite === b.compatibility?.lacksPrerequisite &&
    a.schedule?.from === b.schedule?.from &&
    a.schedule?.until === b.schedule?.until &&
    a.schedule?.metric === b.schedule?.metric
  );
}

/** What the instance wrote, as text or as declared sections. */
export function writtenBy(result: InstanceResult | undefined): string {
  return result?.declared === undefined ? (result?.text ?? '') : sectionsOf(result.declared);
}

/** The backends that the instance declares, or refers to through the result of `backend()`. */
export function backendsOf({ text, uniques, publications, declared }: InstanceResult): readonly string[] {
  const texts = [text, ...[...uniques, ...publications].map((made) => made.textWithNames)];
  const named = texts.flatMap(referencesIn).map(({ name }) => name);
  return [...named, ...(declared?.backends ?? []).map(({ key }) => key)];
}

/** Profiles that the instance declares, or needs for its backends. */
export function profilesOf({ declared }: InstanceResult): readonly string[] {
  const needed = (declared?.backends ?? []).flatMap(needOf);
  return [...needed, ...(declared?.profiles ?? [])].map(({ cell }) => cell);
}
