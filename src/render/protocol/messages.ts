import type { Denial } from '../../template/denial.js';
import type { EventSchedule } from '../../template/event-schedule.js';
import type { AuditApi } from './audit.js';
import type { CheckPlan, CheckScope } from './check-scope.js';
import type { CheckFinding } from './finding.js';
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
import type { ValidationApi } from './validation.js';

/**
 * The typed messages between the main thread and the render thread (docs/architecture.md#threads). Requests and replies travel as JSON text:
 * that is several times cheaper than structured clones of objects.
 */

export interface ReviewCourse {
  readonly overlayMs: number;
  readonly renderMs: number;
  /** Changes that were admitted a moment ago were under it: it may have come out otherwise without them. */
  readonly isOverLedger: boolean;
}

export type { BlamedRef, TracedFault } from './traced-fault.js';

export type ReconcileReply =
  | {
      readonly kind: 'rendered';
      readonly render: number;
      readonly cold: boolean;
      readonly executed: number;
      /** Nodes whose result could be kept after their frame was looked through. */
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
       * Another render may get further: who ran is held back, or it has more time. `later`: others have to have their turn before.
       * Undefined: it would end alike.
       */
      readonly again?: 'now' | 'later' | undefined;
    };

export interface Accepted {
  readonly quarantine: StoredQuarantine;
  readonly contents: ContentVerdicts;
  /** Quarantined objects wait for a retry. */
  readonly hasRetries: boolean;
}

/** All has run that can without these answers; the session stays open for them. */
export interface Suspended {
  readonly kind: 'suspended';
  readonly needs: readonly Need[];
}

/** What changes in the cluster's view between two renders. */
export interface EffectNews {
  /** There was no accepted render: objects that are not named have no patch. */
  readonly whole: boolean;
  readonly statuses: readonly StatusNews[];
  /** Events that were not recorded before. */
  readonly events: readonly ObjectEvent[];
  /** When the next scheduled Event starts to apply. A reconcile from then on reports it. */
  readonly nextEventAt?: number;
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
  /** Of the object that the render saw; undefined where no API server has stored it. */
  readonly uid?: string;
  readonly type: 'Normal' | 'Warning';
  readonly reason: string;
  readonly message: string;
  readonly schedule?: EventSchedule;
  readonly denial?: Denial;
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

export type ReviewRender =
  | ({
      readonly kind: 'rendered';
      readonly render: number;
      /** Every output is the accepted one. */
      readonly unchanged: boolean;
      readonly digest: string;
      readonly executed: number;
      /** Warnings of the reviewed object's instances, and new ones of others. */
      readonly warnings: readonly string[];
      /** Raw configuration lines are among the changed text: never checked together with others. */
      readonly shareable: boolean;
      /** Undefined if there are too many to list. */
      readonly access: InputAccess | undefined;
      /** It might come out otherwise without the changes in the ledger, which may never be stored. */
      readonly leansOnLedger: boolean;
    } & ReviewCourse)
  | ({
      readonly kind: 'fault';
      readonly faults: readonly TracedFault[];
      readonly latent: LatentFaults;
      readonly executed: number;
    } & ReviewCourse)
  /** The time bound ended it. `own`: while an instance of the reviewed object ran. */
  | ({
      readonly kind: 'timeout';
      readonly own: boolean;
      readonly instance: InstanceId | undefined;
      readonly executed: number;
    } & ReviewCourse)
  | ({
      readonly kind: 'heap';
      readonly own: boolean;
      readonly message: string;
      readonly executed: number;
    } & ReviewCourse)
  | { readonly kind: 'refused'; readonly reason: string }
  /** `review`: its number, to resume or abandon it. */
  | (Suspended & { readonly review: number })
  | { readonly kind: 'cold' }
  /** Its time was up before it could begin. */
  | { readonly kind: 'late' };

export interface ReviewReply {
  readonly render: ReviewRender;
  /** Standing quarantines in the change's namespace or that it touches, the reviewed object left out. */
  readonly standing: readonly QuarantineEntry[];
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

/** Requests by name, with what they take and give. */
export interface ThreadApi extends AuditApi, InspectionApi, ProfileApi, RetryApi, ValidationApi {
  /** Stored objects have changed. `replace` empties the named aliases first; of `relist` the changes are all there is. */
  store: [
    {
      readonly changes: readonly ObjectChange[];
      readonly replace?: readonly string[];
      readonly relist?: ListedPart;
    },
    { readonly refused: readonly string[] },
  ];
  /**
   * Brings the graph to the stores' newest state and commits it, a cold one to completion unless `boundsCold`. `resumes`: the
   * suspended render goes on; without it that one is dropped.
   */
  reconcile: [
    {
      readonly timeoutMs: number | undefined;
      readonly boundsCold?: boolean | undefined;
      readonly resumes?: boolean | undefined;
    },
    ReconcileReply | Suspended,
  ];
  /** Answers to needs, and news of what was read. */
  supply: [{ readonly answers: readonly Answer[] }, null];
  /** Nobody will resume this review, or the suspended reconcile render. */
  abandon: [{ readonly review?: number }, null];
  /**
   * Renders the accepted root with what is remembered and the change on top, in a session that is always dropped. After
   * `expiresAt` (Date.now(), milliseconds) nobody waits for it any more, and it is not begun.
   */
  review: [
    {
      /** What is remembered and yet not on the ground of this review. */
      readonly without: readonly number[] | 'all';
      readonly change: ObjectChange;
      /** Objects that will be quarantined once the change is stored. */
      readonly leaveOut?: readonly ObjectRef[] | undefined;
      readonly timeoutMs: number;
      readonly expiresAt: number;
      /** Number of the suspended review that goes on; it begins anew where there is none. */
      readonly resumes?: number;
    },
    ReviewReply,
  ];
  /** Renders several reviewed changes together, or says that they depend on each other. */
  combine: [
    { readonly renders: readonly number[]; readonly timeoutMs: number },
    (
      | { readonly render: number; readonly digest: string; readonly left: readonly number[] }
      | { readonly render: undefined }
    ),
  ];
  /** What HAProxy and its checker get; with `all` rendered resources too. */
  files: [
    { readonly render: number; readonly all?: boolean },
    readonly { readonly name: string; readonly text: string; readonly sensitive: boolean }[],
  ];
  /** The same files without their texts, or their difference from the listing with the version `since`. */
  listing: [{ readonly render: number; readonly all: boolean; readonly since?: string | undefined }, Listing];
  /** Texts of the files of these names, in that order, each in pieces that were never put together. */
  texts: [{ readonly render: number; readonly names: readonly string[] }, readonly (readonly string[])[]];
  /** The objects that the render asks for. */
  resources: [{ readonly render: number }, readonly RenderedResource[]];
  /** Files of the accepted root; none without one. */
  acceptedFiles: [null, readonly { readonly name: string; readonly text: string; readonly sensitive: boolean }[]];
  /** What the newest committed render knows of an object; nothing is rendered. */
  explain: [{ readonly object: ObjectRef }, Explanation];
  /** The narrowest sound check of the render, or a full one on request. A render's plan does not change. */
  checkPlan: [{ readonly render: number; readonly full?: boolean | undefined }, CheckPlan];
  /** The files to check. `scope` is that of the render's plan, or `full`. */
  checkFiles: [{ readonly render: number; readonly scope: CheckScope }, readonly FlatFile[]];
  /** `scope` is that of the files which the findings are about. Default: `full`. */
  trace: [
    { readonly render: number; readonly findings: readonly CheckFinding[]; readonly scope?: CheckScope | undefined },
    readonly TracedFault[],
  ];
  /** What accepting this committed render would tell the cluster. */
  effects: [{ readonly render: number }, EffectNews];
  /** The render's outputs passed their check: it is the accepted root now. Null: inputs have moved, another render is needed. */
  accept: [{ readonly render: number }, Accepted | null];
  /** The check refuses the render: contents of URLs that may be why are taken back. Says whether there are any. */
  refuseContents: [{ readonly render: number; readonly blamed: readonly ObjectRef[] }, boolean];
  /** Whether anybody reads the content; if not, it is forgotten. */
  holdsContent: [{ readonly key: string }, boolean];
  quarantine: [{ readonly objects: readonly BlamedObject[] }, null];
  /** Lifts quarantines that were set on suspicion, or whose objects passed a retry. */
  unquarantine: [{ readonly objects: readonly ObjectRef[] }, null];
  /** Objects in quarantine that have read this one, which may be why. */
  readersAside: [{ readonly object: ObjectRef }, readonly ObjectRef[]];
  /** Objects changed or released from quarantine since the accepted root, the newest first. */
  suspects: [null, readonly ObjectRef[]];
  /** Which faults of a review's render the change only exposes. */
  latentFaults: [
    { readonly render: number; readonly object: ObjectRef; readonly faults: readonly TracedFault[] },
    LatentFaults,
  ];
  /** The suspects whose check can be left to a retry. */
  deferrable: [null, readonly ObjectRef[]];
  /** Quarantines of an earlier run of the program. */
  restore: [StoredQuarantine, null];
  /** A change that was admitted, with its review's render: ground for all reviews until it is forgotten. */
  remember: [{ readonly number: number; readonly change: ObjectChange; readonly render?: number | undefined }, null];
  forget: [{ readonly number: number }, null];
  release: [{ readonly render: number }, null];
  status: [null, ThreadStatus];
}

export type RequestName = keyof ThreadApi;

/** What the thread can be told without waiting for an answer. */
export type NotificationName = 'remember' | 'forget' | 'release' | 'supply' | 'abandon';

export interface RequestMessage {
  /** Undefined: nobody waits for an answer. */
  readonly id?: number;
  readonly name: RequestName;
  readonly body: unknown;
}

export type ReplyMessage =
  | { readonly id: number; readonly body: unknown }
  /** A fault of ours in the thread: never the answer to bad input. */
  | { readonly id: number; readonly error: string };
