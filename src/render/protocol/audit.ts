import type { CertificateSettings } from './check-scope.js';
import type { ObjectRef } from './objects.js';
import type { FlatFile } from './outputs.js';

/** The render thread's requests for the background audit (docs/concepts/checks.md#the-audit). */
export interface AuditApi {
  /** The accepted root is the next to audit or, if it has passed a full check, the one to fall back to. */
  auditAccepted: [{ readonly isVerified: boolean }, null];
  /** Null if no certificate of the render can be left out of an audit. */
  auditSettings: [{ readonly render: number }, CertificateSettings | null];
  /** Pins the root of the last `auditAccepted`, and answers like `auditSettings` for it. */
  auditBegin: [null, CertificateSettings | null];
  /** The next few files of the pinned root; none after the last. */
  auditFiles: [null, readonly FlatFile[]];
  auditEnd: [{ readonly result: 'passed' | 'refused' | 'unavailable' }, null];
  /** Objects that differ from the last root that passed a full check. Null if there is no such root. */
  auditSuspects: [null, readonly ObjectRef[] | null];
}
