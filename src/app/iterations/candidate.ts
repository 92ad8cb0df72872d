import type { SourcedConfig } from '../accepted/config-source.js';
import type { Hold } from './loss-guard.js';
import type { Cause } from './trial.js';

/** The generation of the last accepted configuration, which an earlier process has stored. */
export const FALLBACK = 0;

export interface Candidate extends SourcedConfig {
  readonly generation: number;
  /** It was refused before, perhaps by an earlier process. Without a fallback, it may then quarantine no object. */
  readonly wasRefused: boolean;
}

export type Outcome =
  | { readonly kind: 'in-use' }
  /** `failing`: the trial continues. */
  | {
      readonly kind: 'pending' | 'failing' | 'refused';
      readonly message: string;
      readonly cause?: Cause;
      readonly hold?: Hold | undefined;
    };
