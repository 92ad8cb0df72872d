/** An error response of the API server. */
export class ApiError extends Error {
  override readonly name = 'ApiError';
  readonly code = 'API_REFUSED';

  constructor(
    readonly status: number,
    message: string,
    /** From the Retry-After header. */
    readonly retryAfterMs?: number,
    /** The fields that the server names as causes, such as `metadata.uid`. */
    readonly fields: readonly string[] = [],
  ) {
    super(message);
  }
}

export function hasStatus(error: unknown, status: number): boolean {
  return error instanceof ApiError && error.status === status;
}

/** Whether a server-side apply conflicts with another field manager. */
export function isApplyConflict(error: unknown): error is ApiError {
  return error instanceof ApiError && error.status === 409 && /conflicts? with/.test(error.message);
}

/**
 * Whether a write failed its uid or resourceVersion precondition. An apply gets 422 for the uid of a replaced object,
 * and all other cases get 409.
 */
export function isStaleWrite(error: unknown): boolean {
  if (!(error instanceof ApiError)) return false;
  if (error.status === 422) return error.fields.includes('metadata.uid');
  return error.status === 409 && !isApplyConflict(error);
}

/** For `catch`: turns a 404 into undefined. */
export function ignoreMissing(error: unknown): undefined {
  if (hasStatus(error, 404)) return undefined;
  throw error;
}

const MAX_MESSAGE = 300;

/** The message has the form `GET /apis/...: 403: ingresses is forbidden: ...`. */
export function apiError(call: string, status: number, body: string, retryAfter?: string): ApiError {
  const seconds = Number(retryAfter);
  const { detail, fields } = parseStatus(body);
  return new ApiError(
    status,
    `${call}: ${status}: ${detail.replace(/\s+/g, ' ').trim().slice(0, MAX_MESSAGE)}`,
    retryAfter !== undefined && seconds >= 0 ? seconds * 1_000 : undefined,
    fields,
  );
}

interface Status {
  readonly message?: unknown;
  readonly details?: { readonly causes?: readonly { readonly field?: string }[] };
}

function parseStatus(body: string): { readonly detail: string; readonly fields: readonly string[] } {
  try {
    const { message, details } = JSON.parse(body) as Status;
    const fields = (details?.causes ?? []).flatMap(({ field }) => field ?? []);
    return { detail: typeof message === 'string' ? message : body, fields };
  } catch {
    return { detail: body, fields: [] };
  }
}
