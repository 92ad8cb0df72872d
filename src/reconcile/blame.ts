import type { CheckScope } from '../render/protocol/check-scope.js';
import type { CheckFinding } from '../render/protocol/finding.js';
import type { RenderHost } from '../render/host/render-host.js';
import type { TracedFault } from '../render/protocol/messages.js';
import { refKey } from '../render/protocol/keys.js';
import type { BlamedObject, ObjectRef } from '../render/protocol/objects.js';
import { FOUND_BY_AUDIT } from '../render/protocol/render-fault.js';

/**
 * The objects that wrote the lines which the checker refused (docs/internals/architecture.md#reconcile).
 * With the checker's `version`, they get a verdict, and only a check releases them.
 */
export async function blameByLine(
  host: RenderHost,
  render: number,
  findings: readonly CheckFinding[],
  scope: CheckScope = 'full',
  version?: string,
): Promise<readonly BlamedObject[]> {
  const traced = await host.request('trace', {
    render,
    scope,
    findings: findings.filter((finding) => finding.severity === 'alert'),
  });
  const blamed = new Map<string, BlamedObject>();
  for (const fault of withoutRepeatedSystemFault(traced)) {
    if (fault.object === undefined) continue;
    const { alias, namespace, name } = fault.object;
    const key = refKey(fault.object);
    const earlier = blamed.get(key);
    const evidence = [...(earlier?.verdict?.evidence ?? []), ...(fault.evidence === undefined ? [] : [fault.evidence])];
    blamed.set(key, {
      alias,
      namespace,
      name,
      faults: [...(earlier?.faults ?? []), fault.id],
      reason: earlier?.reason ?? describe(fault),
      verdict: version === undefined ? undefined : { evidence, checker: version },
    });
  }
  return [...blamed.values()];
}

/**
 * If the system has no CAs, every line that loads them fails. Only objects of the first one's kind are blamed, because
 * the others may have got their lines from it, as a route does from a policy. If not, the next check blames them.
 */
function withoutRepeatedSystemFault(faults: readonly TracedFault[]): readonly TracedFault[] {
  const isOfSystem = ({ object, text }: TracedFault): boolean => object !== undefined && text.includes('@system-ca');
  const first = faults.find(isOfSystem);
  return faults.filter((fault) => !isOfSystem(fault) || fault.object?.alias === first?.object?.alias);
}

export function foundByAudit(objects: readonly BlamedObject[]): BlamedObject[] {
  return objects.map((one) => ({ ...one, faults: [...one.faults, FOUND_BY_AUDIT] }));
}

/** For a refusal that names no line of these objects. */
export function blameUnplaced(refs: readonly ObjectRef[], findings: readonly CheckFinding[]): BlamedObject[] {
  const cause = findings[0]?.text ?? '';
  const reason = `the checker refuses the configuration with it: ${cause}`;
  return refs.map((ref) => ({ ...ref, faults: [`unplaced ${cause}`], reason, verdict: { evidence: [] } }));
}

/** For changes that are checked in the background instead of in this cycle. */
export function deferred(refs: readonly ObjectRef[]): BlamedObject[] {
  const reason = 'it changed together with several objects that the checker refuses, and waits for a check of its own';
  return refs.map((ref) => ({ ...ref, faults: [], reason, verdict: { evidence: [] }, isDeferred: true }));
}

function describe(fault: TracedFault): string {
  const field = fault.field === undefined ? '' : `${fault.field}: `;
  return `${field}the checker refuses it: ${fault.text === '' ? '(its text is withheld)' : fault.text}`;
}
