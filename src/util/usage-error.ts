/** A command was called with wrong arguments. The message gives the correct usage. */
export class UsageError extends Error {
  override readonly name = 'UsageError';
  readonly code = 'USAGE';
}
