/** An answer of the API server that is no success, as its Status object tells it. */
export class ApiError extends Error {
  override readonly name = 'ApiError';
  readonly code = 'API_REFUSED';

  constructor(
    readonly status: number,
    message: string,
    /** Milliseconds after which the server wants to be asked again. */
    readonly retryAfterMs?: number,
    /** The fields that the server names as causes, such as `metadata.uid`. */
    readonly fields: readonly string[] = [],
  ) {
    super(message);
  }
}

/** Whether the API server has answered with this status. */
export function hasStatus(error: unknown, status: number): boolean {
  return error instanceof ApiError && error.status === status;
}

/** Another field manager has a field of a server-side apply: "conflict with" it, of several fields "conflicts with". */
export function isApplyConflict(error: unknown): error is ApiError {
  return error instanceof ApiError && error.status === 409 && /conflicts? with/.test(error.message);
}

/**
 * The uid or resourceVersion of a write is not the object's any more: it was changed, deleted or replaced. An apply gets
 * 422 for the uid of a replaced object; all other cases get 409.
 */
export function isStaleWrite(error: unknown): boolean {
  if (!(error instanceof ApiError)) return false;
  if (error.status === 422) return error.fields.includes('metadata.uid');
  return error.status === 409 && !isApplyConflict(error);
}

/** For `catch`: undefined where there is no such object. */
export function ignoreMissing(error: unknown): undefined {
  if (hasStatus(error, 404)) return undefined;
  throw error;
}

const MAX_MESSAGE = 300;

/** What an answer with an error says: `GET /apis/...: 403: ingresses is forbidden: ...`. */
export function apiError(call: string, status: number, body: string, retryAfter?: string): ApiError {
  const seconds = Number(retryAfter);
  const { said, fields } = parseStatus(body);
  return new ApiError(
    status,
    `${call}: ${status}: ${said.replace(/\s+/g, ' ').trim().slice(0, MAX_MESSAGE)}`,
    retryAfter !== undefined && seconds >= 0 ? seconds * 1_000 : undefined,
    fields,
  );
}

interface Status {
  readonly message?: unknown;
  readonly details?: { readonly causes?: readonly { readonly field?: string }[] };
}

function parseStatus(body: string): { readonly said: string; readonly fields: readonly string[] } {
  try {
    const { message, details } = JSON.parse(body) as Status;
    const fields = (details?.causes ?? []).flatMap(({ field }) => field ?? []);
    return { said: typeof message === 'string' ? message : body, fields };
  } catch {
    return { said: body, fields: [] };
  }
}
