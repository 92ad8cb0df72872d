/** One request to /validate. The server itself knows nothing about rendering. */

export interface ReviewCall {
  /** The raw body, decoded as UTF-8. */
  readonly body: string;
  /** Value of `?timeout=` as sent, or undefined. */
  readonly timeout: string | undefined;
  /** The `performance.now()` time at which the headers arrived, less the wait for a connection. Deadlines count from here. */
  readonly receivedAt: number;
  /** Aborted when the caller's connection goes away. */
  readonly signal: AbortSignal;
}

export interface ReviewReply {
  readonly status: number;
  /** A JSON document. */
  readonly body: string;
}

/** Never rejects: every failure is a well-formed answer. */
export type ReviewHandler = (call: ReviewCall) => Promise<ReviewReply>;

/** One entry of /livez or /readyz. `note` is shown beside a healthy entry, `reason` says why it fails. */
export type HealthResult =
  { readonly ok: true; readonly note?: string } | { readonly ok: false; readonly reason: string };

export interface HealthCheck {
  readonly name: string;
  check(): HealthResult | Promise<HealthResult>;
  /** For `/readyz/<name>?own`: the result without probing other replicas. Siblings ask for this. */
  readonly own?: () => HealthResult;
}

/** The answer of /readyz?output=json. Its status is always 200. */
export interface HealthDocument<Facts = object> {
  /** `note` is the reason of a check that fails. */
  readonly checks: readonly { readonly name: string; readonly passes: boolean; readonly note?: string | undefined }[];
  readonly facts?: Facts | undefined;
}
