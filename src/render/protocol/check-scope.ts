/**
 * How much of an output HAProxy gets to check (docs/concepts/checks.md).
 * - `change`: the shared sections, the changed units and what they refer to.
 * - `text`: everything except the certificates that already passed under the same TLS settings.
 * - `full`: everything.
 */
export type CheckScope = 'change' | 'text' | 'full';

/** Why a check has its scope. The set is fixed, so it can be a metric label. */
export type ScopeReason =
  | 'independent'
  | 'alone'
  | 'configured'
  | 'custom-command'
  | 'no-accepted-root'
  | 'shared-section'
  | 'raw-lines'
  | 'unknown-directive'
  | 'unknown-file'
  | 'layout'
  | 'capacity'
  | 'tls-settings';

export interface CheckPlan {
  readonly scope: CheckScope;
  readonly reason: ScopeReason;
  /**
   * Identifies the reduced files; absent for `full`. The same output is reduced differently over another accepted root,
   * so cached findings, which have line numbers of the reduced files, are valid only for this digest.
   */
  readonly digest?: string;
}

/** If these are equal for two outputs, a crt-list entry that loads in one loads in the other. */
export interface CertificateSettings {
  readonly common: string;
  /** For each crt-list in a directory, the lines that load only such lists. */
  readonly byList: readonly (readonly [list: string, lines: readonly string[]])[];
}
