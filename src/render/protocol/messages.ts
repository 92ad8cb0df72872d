import type { Denial } from '../../template/denial.js';
import type { Compatibility } from '../../template/event-options.js';
import type { EventSchedule } from '../../template/event-schedule.js';
import type { AuditApi } from './audit.js';
import type { CheckPlan, CheckScope } from './check-scope.js';
import type { FindingApi } from './finding.js';
import type { Explanation } from './explanation.js';
import type { RenderFault } from './render-fault.js';
import type { Answer, ContentVerdicts, Need } from './need.js';
import type { FlatFile, RenderedResource } from './outputs.js';
import type { TracedFault } from './traced-fault.js';
import type { InspectionApi } from './inspection.js';
import type { ProfileApi } from './profile.js';
import type { InstanceId } from './keys.js';
import type { Listing } from './listing.js';
import type { RetryApi } from './retries.js';
import type {
  BlamedObject,
  ObjectChange,
  ListedPart,
  ObjectRef,
  QuarantineEntry,
  StoredQuarantine,
} from './objects.js';
import type { ReportApi } from './route-report.js';
import type { TrafficApi } from './traffic.js';
import type { ValidationApi } from './validation.js';

/**
 * The messages between the main thread and the render thread (docs/internals/architecture.md#threads). They travel as JSON text,
 * which is several times cheaper than a structured clone.
 */

export interface ReviewStats {
  /** The CPU time since the last instance started. */
  readonly cpuMs: number;
  readonly overlayMs: number;
  readonly renderMs: number;
  /** The render included changes from the ledger, which may have affected the result. */
  readonly includesLedger: boolean;
}

export type { BlamedRef, TracedFault } from './traced-fault.js';

export type ReconcileReply =
  | {
      readonly kind: 'rendered';
      readonly render: number;
      readonly cold: boolean;
      readonly executed: number;
      /** Nodes that were reused after their dependencies were compared. */
      readonly verified: number;
      readonly instances: number;
      /** Equal to the accepted outputs: nothing to check or publish. */
      readonly unchanged: boolean;
      readonly digest: string;
      readonly quarantined: readonly QuarantineEntry[];
      readonly renderMs: number;
    }
  | { readonly kind: 'failed'; readonly faults: readonly RenderFault[] }
  | {
      readonly kind: 'stopped';
      readonly why: 'cancelled' | 'heap' | 'timeout';
      readonly message: string;
      /**
       * Set if another render may get further, because an object was quarantined or the timeout was raised. `later`:
       * reviews should run first.
       */
      readonly again?: 'now' | 'later' | undefined;
    };

export interface Accepted {
  readonly quarantine: StoredQuarantine;
  readonly contents: ContentVerdicts;
  /** Quarantined objects wait for a retry. */
  readonly hasRetries: boolean;
}

/** The render cannot continue without these answers. Its session stays open. */
export interface Suspended {
  readonly kind: 'suspended';
  readonly needs: readonly Need[];
}

/** The statuses and Events that differ between two renders. */
export interface EffectNews {
  /** This is the first accepted render, so objects that are not listed have no patch. */
  readonly whole: boolean;
  readonly statuses: readonly StatusNews[];
  /** Events that were not recorded before. */
  readonly events: readonly ObjectEvent[];
  /** When the next scheduled Event starts to apply, or the clock gives a template another answer. */
  readonly dueAt?: number;
}

/** The start of a scheduled Event, in milliseconds since 1970. */
export interface Expiry extends ObjectRef {
  readonly reason: string;
  readonly time: number;
}

export interface StatusNews extends ObjectRef {
  /** The StatusPatch as canonical JSON; undefined when the object has none any more. */
  readonly patch: string | undefined;
}

export interface ObjectEvent extends ObjectRef {
  /** Undefined if no API server has stored the object. */
  readonly uid?: string;
  readonly type: 'Normal' | 'Warning';
  readonly reason: string;
  readonly message: string;
  readonly schedule?: EventSchedule;
  readonly denial?: Denial;
  readonly compatibility?: Compatibility;
}

/** Keys of the graph inputs that a render read and changed. */
export interface InputAccess {
  readonly reads: readonly string[];
  readonly writes: readonly string[];
}

/** Faults of other tenants' unused objects, and the objects to leave out of the review because of them. */
export interface LatentFaults {
  readonly ids: readonly string[];
  readonly objects: readonly ObjectRef[];
}

export type ReviewFailure =
  | { readonly kind: 'fault'; readonly faults: readonly TracedFault[]; readonly latent: LatentFaults }
  /** `own`: an instance of the reviewed object was running. */
  | { readonly kind: 'timeout'; readonly own: boolean; readonly instance: InstanceId | undefined }
  | { readonly kind: 'heap'; readonly own: boolean; readonly message: string };

export type ReviewRender =
  | ({
      readonly kind: 'rendered';
      readonly render: number;
      /** Every output is the accepted one. */
      readonly unchanged: boolean;
      /** False if the change itself alters no output, although the ledger or the backlog may. */
      readonly needsCheck: boolean;
      readonly digest: string;
      readonly executed: number;
      /** Warnings of the reviewed object's instances, and new ones of others. */
      readonly warnings: readonly string[];
      /** Whether it may share a check. False if the changed text has raw configuration lines. */
      readonly shareable: boolean;
      /** Undefined if there are too many to list. */
      readonly access: InputAccess | undefined;
      /** The result might differ without the changes in the ledger, which may never be stored. */
      readonly dependsOnLedger: boolean;
    } & ReviewStats)
  | (ReviewFailure & ReviewStats & { readonly executed: number })
  | { readonly kind: 'refused'; readonly reason: string }
  /** `review` is the number with which to resume or abandon it. */
  | (Suspended & { readonly review: number })
  /** Its slice is over. The thread keeps the session until this handle is released. */
  | { readonly kind: 'paused'; readonly session: number }
  | { readonly kind: 'cold' }
  /** The deadline passed before the render started. */
  | { readonly kind: 'late' };

/** Delivered changes, up to `revision`. With `relist`, all objects of that part are removed first. */
export interface BacklogUpdate {
  readonly changes: readonly ObjectChange[];
  readonly revision: number;
  readonly relist?: ListedPart | undefined;
}

/**
 * `related`: the review has to be rendered on the backlog. `rewrites`: it also changes the text of another object in the
 * backlog. `undecided`: it depends on what reconcile will quarantine.
 */
export type BacklogRelation = 'related' | 'rewrites' | 'undecided';

/** `compare` reports the relation, and has no warnings if there is one. `include` renders on the backlog, and `alone` does so without the change. */
export type BacklogUse = 'compare' | 'include' | 'alone';

export interface ReviewReply {
  readonly backlog?: BacklogRelation | undefined;
  readonly render: ReviewRender;
  /** Other quarantined objects that are in the change's namespace or have read its object. */
  readonly related: readonly QuarantineEntry[];
  /** The reviewed object's own quarantine, if it has one, with the fallback that it gets after the change. */
  readonly own: QuarantineEntry | undefined;
}

export interface ThreadStatus {
  readonly objects: Readonly<Record<string, number>>;
  readonly instances: number;
  readonly nodes: number;
  readonly heapBytes: number;
  readonly expiries: readonly Expiry[];
  readonly quarantined: readonly QuarantineEntry[];
}

/** The body and the reply of each request. */
export interface ThreadApi
  extends AuditApi, FindingApi, InspectionApi, ProfileApi, ReportApi, RetryApi, TrafficApi, ValidationApi {
  /** Stores changes. `replace` first empties the named aliases. With `relist`, the changes are the complete list. */
  store: [
    {
      readonly changes: readonly ObjectChange[];
      readonly replace?: readonly string[];
      readonly relist?: ListedPart;
    },
    { readonly refused: readonly string[] },
  ];
  /**
   * Renders the newest state of the stores and commits it. A cold render has no timeout unless `boundsCold` is set. With
   * `resumes` the suspended render continues; otherwise it is dropped.
   */
  reconcile: [
    {
      readonly timeoutMs: number | undefined;
      readonly boundsCold?: boolean | undefined;
      readonly resumes?: boolean | undefined;
      /** What `clock` tells the templates, in milliseconds since 1970. The default is now. */
      readonly time?: number | undefined;
    },
    ReconcileReply | Suspended,
  ];
  /** Answers to needs, and updates of URL contents. */
  supply: [{ readonly answers: readonly Answer[] }, null];
  /** Another review is waiting, so a long one has to reply at its next pause. */
  preempt: [null, null];
  /** Drops this suspended review, or else the suspended reconcile render. */
  abandon: [{ readonly review?: number }, null];
  /**
   * Renders the accepted root with the ledger and the change on top, in a session that is always dropped. It does not start
   * after `expiresAt`, in milliseconds since 1970.
   */
  review: [
    {
      /** The ledger entries to leave out. */
      readonly without: readonly number[] | 'all';
      readonly change: ObjectChange;
      readonly backlog?: BacklogUse | undefined;
      /** Objects that will be quarantined once the change is stored. */
      readonly leaveOut?: readonly ObjectRef[] | undefined;
      /** The caller asks only whether the change passes, so the reply has no warnings. */
      readonly outcomeOnly?: boolean;
      /** Limits one slice, and so one instance. */
      readonly timeoutMs: number;
      /** The CPU time after which the render pauses. By default, it does not. */
      readonly sliceMs?: number;
      /** The session of a render of this change that has paused before. It is rebased, unless the request `continues` it. */
      readonly session?: number | undefined;
      readonly continues?: boolean;
      /** Until this time or a `preempt`, a continued render does not reply when it pauses. It goes on after the waiting requests. */
      readonly runsUntil?: number;
      readonly expiresAt: number;
      /** The suspended review to continue. If it is unknown, the review starts again. */
      readonly resumes?: number;
    },
    ReviewReply,
  ];
  /**
   * Renders reviewed changes together. `members` are the renders for which a check of the result vouches. Those in `alone`
   * cannot share any check.
   */
  combine: [
    { readonly renders: readonly number[]; readonly timeoutMs: number },
    { readonly alone: readonly number[] } & (
      | { readonly render: number; readonly digest: string; readonly members: readonly number[] }
      | { readonly render: undefined }
    ),
  ];
  /** The files for HAProxy. `all` adds the rendered resources. */
  files: [{ readonly render: number; readonly all?: boolean }, readonly FlatFile[]];
  /** The same files without their texts, or their difference from the listing with the version `since`. */
  listing: [{ readonly render: number; readonly all: boolean; readonly since?: string | undefined }, Listing];
  /** The texts of these files, in order. Each is a list of chunks, to avoid concatenating it. */
  texts: [{ readonly render: number; readonly names: readonly string[] }, readonly (readonly string[])[]];
  resources: [{ readonly render: number }, readonly RenderedResource[]];
  /** Files of the accepted root; none without one. */
  acceptedFiles: [null, readonly FlatFile[]];
  /** The text of one of its outputs, which can be of any kind. Empty without a root. */
  acceptedText: [{ readonly name: string }, string];
  /** What the newest committed render knows of an object; nothing is rendered. */
  explain: [{ readonly object: ObjectRef }, Explanation];
  /** The narrowest sound check of the render, relative to the render `passed` if that is given. A render's plan does not change. */
  checkPlan: [{ readonly render: number; readonly passed?: number | undefined }, CheckPlan];
  /** The files to check. `scope` is that of the render's plan, or `full`. */
  checkFiles: [{ readonly render: number; readonly scope: CheckScope }, readonly FlatFile[]];
  /** The statuses and Events to report if this render is accepted. */
  effects: [{ readonly render: number }, EffectNews];
  /** Makes a checked render the accepted root. Null if its inputs have changed and another render is needed. */
  accept: [{ readonly render: number }, Accepted | null];
  /**
   * Reports a refusal. If no object is blamed, it reverts the new URL contents and returns whether there were any.
   * Otherwise the render without these objects decides.
   */
  refuseContents: [{ readonly render: number; readonly blamed: readonly ObjectRef[] }, boolean];
  /** Whether any template reads the content. If not, it is evicted. */
  holdsContent: [{ readonly key: string }, boolean];
  quarantine: [{ readonly objects: readonly BlamedObject[] }, null];
  /** Lifts quarantines that were set on suspicion, or whose objects passed a retry. */
  unquarantine: [{ readonly objects: readonly ObjectRef[] }, null];
  /** Quarantined objects that have read this one. */
  quarantinedReaders: [{ readonly object: ObjectRef }, readonly ObjectRef[]];
  /** Objects changed or released from quarantine since the accepted root, the newest first. */
  suspects: [null, readonly ObjectRef[]];
  /** Which faults of a review's render the change only exposes. */
  latentFaults: [
    { readonly render: number; readonly object: ObjectRef; readonly faults: readonly TracedFault[] },
    LatentFaults,
  ];
  /** The suspects whose check can be left to a retry, after refusals in these namespaces. */
  deferrable: [{ readonly refusedIn: readonly string[] }, readonly ObjectRef[]];
  /** The objects out of quarantine whose text in this render differs from the last output that passed. */
  changedWriters: [{ readonly render: number }, readonly ObjectRef[]];
  /** Sorts suspects so that each follows those that it reads, and the older ones of its kind. `onlyStored` drops deletions. */
  orderSuspects: [{ readonly objects: readonly ObjectRef[]; readonly onlyStored: boolean }, readonly ObjectRef[]];
  /** Loads the quarantine of an earlier process or thread. */
  restore: [StoredQuarantine, null];
  /** Adds an admitted change to the ledger. Later reviews see it until `forget`. */
  remember: [{ readonly number: number; readonly change: ObjectChange } & AdmittedRenders, null];
  forget: [{ readonly number: number }, null];
  backlog: [BacklogUpdate, null];
  /** Renders a part of the backlog on the accepted root. */
  renderBacklog: [{ readonly timeoutMs: number }, { readonly kind: 'done' | 'more' } | Suspended];
  backlogAccepted: [{ readonly revision: number }, null];
  release: [{ readonly render: number }, null];
  status: [null, ThreadStatus];
}

/** The renders of an admitted change's review. */
export interface AdmittedRenders {
  /** The last one. The ledger reuses it if nothing has changed since. */
  readonly render?: number | undefined;
  /** The one that passed the check. */
  readonly passed?: number | undefined;
}

export type RequestName = keyof ThreadApi;

/** Requests that need no reply. */
export type NotificationName = 'remember' | 'forget' | 'release' | 'supply' | 'abandon' | 'backlogAccepted' | 'preempt';

export interface RequestMessage {
  /** Undefined for a notification. */
  readonly id?: number;
  readonly name: RequestName;
  readonly body: unknown;
}

export type ReplyMessage =
  | { readonly id: number; readonly body: unknown }
  /** A bug in the render thread. Bad input never causes this reply. */
  | { readonly id: number; readonly error: string };
