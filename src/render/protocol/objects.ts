/** A change of one stored object; `text` is its JSON, undefined when it is gone. */
export interface ObjectChange extends ObjectRef {
  readonly text: string | undefined;
}

/** A watched resource, or its part in one namespace. */
export interface ListedPart {
  readonly alias: string;
  readonly namespace?: string | undefined;
  /** The API server does not know the resource, which is optional. */
  readonly isAbsent?: boolean;
}

export interface ObjectRef {
  readonly alias: string;
  readonly namespace: string;
  readonly name: string;
}

/** Drops all other fields. */
export function refOf({ alias, namespace, name }: ObjectRef): ObjectRef {
  return { alias, namespace, name };
}

/**
 * An object that breaks the render or the check, and is replaced by a fallback or left out
 * (docs/internals/architecture.md#reconcile).
 */
export interface QuarantineEntry extends ObjectRef {
  /** The identity of each fault: object, template line, and message without its position. */
  readonly faults: readonly string[];
  /** The cause, in one line. */
  readonly reason: string;
  /** Whether an older, accepted revision is served in its place. */
  readonly servedOld: boolean;
  /** What happens to its traffic, if the templates chose another fallback than that revision. */
  readonly effect?: string;
  /** The uid of the refused revision. Undefined if no API server has stored it. */
  readonly uid?: string;
}

/** What happens to the traffic of a quarantined object, as a clause. */
export function quarantineEffect({ effect, servedOld }: Pick<QuarantineEntry, 'effect' | 'servedOld'>): string {
  return effect ?? (servedOld ? 'its last accepted revision is served' : 'it is not served');
}

/** The digest of a file, or of an instance's text, that the checker refused. */
export type Evidence = { readonly digest: string } & (
  { readonly file: string } | { readonly instance: string; readonly withServers: boolean }
);

/** Marks an object that needs a check to leave quarantine. It needs none while it still writes any of the evidence. */
export interface Verdict {
  readonly evidence: readonly Evidence[];
  /** The version of the checker, and the digest of the configuration, that the evidence holds for. */
  readonly checker?: string | undefined;
  readonly context?: string | undefined;
}

/** An object to quarantine. */
export interface BlamedObject extends ObjectRef {
  readonly faults: readonly string[];
  readonly reason: string;
  readonly verdict?: Verdict | undefined;
  /** It was not checked by itself, so it is retried without waiting for a change. */
  readonly isDeferred?: boolean | undefined;
}

/** What a quarantined object needs to survive a restart: its accepted revision, if it had one. */
export interface QuarantineRecord extends QuarantineEntry {
  readonly accepted: string | undefined;
  /** SHA-256 of the refused revision. Any other revision is retried. */
  readonly refused: string;
  /** The inputs that its instances read. A change of any of them causes a retry, also after a restart. */
  readonly reads: readonly string[];
  readonly verdict?: Verdict | undefined;
  /** SHA-256 of each fallback that was at fault itself. */
  readonly rejected?: readonly string[] | undefined;
}

/** Format versions 1 and 2 store no verdicts. There, only the reason shows that the checker refused the object. */
export function verdictIn({ verdict, reason }: QuarantineRecord): Verdict | undefined {
  return verdict ?? (reason.includes('the checker refuses') ? { evidence: [] } : undefined);
}

export interface StoredQuarantine {
  readonly entries: readonly QuarantineRecord[];
}

export function isIn(part: ListedPart, { alias, namespace }: ObjectRef): boolean {
  return alias === part.alias && (part.namespace === undefined || namespace === part.namespace);
}
