import type { CheckPlan, CheckScope } from './check-scope.js';
import type { ObjectRef } from './objects.js';
import type { TracedFault } from './traced-fault.js';

/** One sanitized message of the checker: a single line that quotes nothing but the checked files. */
export interface CheckFinding {
  readonly severity: 'alert' | 'warning';
  /** File and line (from 1) that the checker blames, when it names them. */
  readonly file?: string;
  readonly line?: number;
  /** Other output files that the message names (a certificate, a map). */
  readonly mentions: readonly string[];
  /** The message without its position. Empty if it had to be withheld. */
  readonly text: string;
  /** Set if the fault is the program's, so that correcting the object or the template would not help. */
  readonly fix?: string;
  /** The program is not HAProxy, so it is unknown how far the effect of a line reaches. */
  readonly isOfOtherChecker?: true;
}

/** What a checker has said about a render. */
export interface Reported {
  readonly render: number;
  readonly findings: readonly CheckFinding[];
  /** The scope of the files that the findings are about. Default: `full`. */
  readonly scope?: CheckScope | undefined;
}

/** A render whose check has the text of some objects only. */
export interface IsolatedRender {
  readonly render: number;
  readonly digest: string;
  readonly plan: CheckPlan;
}

interface ObjectInRender {
  readonly render: number;
  readonly object: ObjectRef;
}

export interface FindingApi {
  trace: [Reported, readonly TracedFault[]];
  /** Traces only the findings about lines that the accepted root lacks. */
  traceAdded: [Reported, readonly TracedFault[]];
  /** Makes a fault of a message that the object has caused, but that names none of its lines. */
  traceTo: [ObjectInRender & { readonly text: string }, TracedFault];
  /** `withNamespace` adds the neighbors that the object may refer to. */
  isolate: [ObjectInRender & { readonly withNamespace: boolean }, IsolatedRender];
  /** The object's first values and keys. A Secret has none. */
  ownWords: [ObjectInRender, string];
}
