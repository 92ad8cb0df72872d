// Judges the findings of a report by what only its reader has: the time, and the metadata of the live object.
import type { ReportedFinding, ReportedObject } from '../../render/protocol/route-report.js';
import { appliesAt } from '../../template/event-schedule.js';
import { changedAt, type LiveObject } from '../live/live-objects.js';

/** How long cert-manager gets to issue a certificate. A DNS challenge takes minutes. */
const ISSUE_MS = 600_000;
const ISSUER_ANNOTATIONS = ['cert-manager.io/issuer', 'cert-manager.io/cluster-issuer', 'kubernetes.io/tls-acme'];
const ENDED_BY_ISSUING = ['SecretMissing', 'CertificateNameMismatch', 'InvalidCertificateRef'];
const AWAIT_ISSUER = 'wait for cert-manager; if this lasts, see kubectl describe certificate';

/** @param live Undefined if it is unknown. */
export function currentFindings(
  { findings = [] }: Pick<ReportedObject, 'findings'>,
  live: LiveObject | undefined,
): readonly ReportedFinding[] {
  return findings.flatMap((finding): ReportedFinding | [] => {
    const { reason, from = -Infinity, until = Infinity } = finding;
    if (!appliesAt({ from, until }, Date.now())) return [];
    if (live === undefined) return finding;
    if (reason === 'NoClass' && hasOtherController(live)) return [];
    const isAwaited = ENDED_BY_ISSUING.includes(reason) && awaitsIssuer(live);
    return isAwaited ? { ...finding, severity: 'advice', fix: AWAIT_ISSUER } : finding;
  });
}

/** Some controllers serve Ingresses without an IngressClass. They write their status. */
function hasOtherController({ metadata: { managedFields = [] } }: LiveObject): boolean {
  return managedFields.some(
    ({ subresource, manager }) => subresource === 'status' && !manager?.startsWith('rendergate'),
  );
}

function awaitsIssuer(object: LiveObject): boolean {
  const hasIssuer = ISSUER_ANNOTATIONS.some((key) => object.metadata.annotations?.[key] !== undefined);
  return hasIssuer && Date.parse(changedAt(object) ?? '') > Date.now() - ISSUE_MS;
}
