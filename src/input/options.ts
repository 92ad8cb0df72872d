export type ValidationMode = 'strict' | 'warn' | 'ignore';

/** Options that `review`, `render` and `explain` share. */
export interface InputOptions {
  readonly config: string;
  readonly credentials?: string;
  readonly resources: readonly string[];
  readonly namespace?: string;
  readonly ingressClass?: readonly string[];
  readonly validate: ValidationMode;
}
