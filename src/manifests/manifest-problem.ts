/** Why a file, or one object of it, cannot be used. Never carries a value of the file: it may hold Secrets. */
export interface ManifestProblem {
  /** Counted from 1; missing when the problem has no place. */
  readonly line?: number;
  readonly message: string;
}

/** Keys and indexes from the document down to a field. */
export type FieldPath = readonly (string | number)[];
