// The certificates of listeners that terminate TLS. Messages must never include Secret data.
import { unique } from 'rendergate';
import { isName, listOf, quote } from '../../common/fields.js';
import type { ObjectReference } from '../../common/gateway-api.js';
import { warn } from '../../common/instance.js';
import type { Optional } from '../../common/kubernetes.js';
import { isGranted } from '../../common/reference-grants.js';
import { type Candidate, candidateOf, covers, isStandIn } from '../../tls/certificate-choice.js';
import { certificateFile, warnOutsideValidity } from '../../tls/certificates.js';
import { leafOf, secretProblem } from '../../tls/secret.js';
import { securityLevel } from '../../tls/security-level.js';
import { GATEWAY_GROUP } from '../status/conditions.js';
import { certificatesOf, type PortSharing, type TlsListener } from './crt-list.js';
import { isValid, matchesName } from '../listeners/listeners.js';
import type { Certificates, ListenerOwner, ListenerSpec, Problem } from '../types.js';

const CERTIFICATES = 'tls.certificateRefs';

/** Chooses among the certificates of the valid listeners of one port, and asks for their files. */
export function useCertificates(
  instance: ListenerOwner,
  port: number,
  listeners: TlsListener[],
  sharing: PortSharing,
): Certificates {
  const served = listeners.filter(({ listener }) => isValid(listener));
  const certificates = certificatesOf(served, sharing);
  const used = new Set([certificates.fallback?.secret, ...certificates.entries.map(({ secret }) => secret)]);
  for (const secret of unique(served.flatMap(({ candidates }) => candidates.map((one) => one.secret)))) {
    if (used.has(secret)) instance.shared.publish('secret', secret, certificateFile(secret));
    else warn(instance, 'CertificateUnused', `Secret ${secret} is not used on port ${port}: another takes precedence`);
  }
  return certificates;
}

/** The usable certificates of a listener. Adds the problems to it. */
export function readCertificates(instance: ListenerOwner, listener: ListenerSpec): Candidate[] {
  const { name, hostname, unresolved } = listener;
  const tls = listOf(instance.item.spec?.listeners).find((given) => given?.name === name)?.tls;
  if ((tls?.mode || 'Terminate') !== 'Terminate') {
    listener.rejected ??= { reason: 'UnsupportedValue', message: 'tls.mode must be Terminate', field: 'tls.mode' };
  }
  if (Object.keys(tls?.options ?? {}).length > 0) {
    warn(instance, 'FieldIgnored', `listener ${name}: tls.options is not supported and has no effect`);
  }
  const results = listOf(tls?.certificateRefs).map((ref) => readCertificate(instance, ref));
  if (results.length === 0)
    unresolved.push({
      reason: 'InvalidCertificateRef',
      message: 'tls.certificateRefs is empty; name a TLS Secret',
      field: CERTIFICATES,
    });
  unresolved.push(...results.filter((result) => 'reason' in result));
  const candidates = results.filter((result) => 'secret' in result);
  if (candidates.length === 0) {
    listener.lacksCertificate = true;
  } else if (hostname) {
    const fits = (one: Candidate) =>
      isStandIn(one) || covers(one, hostname) || one.names.some((other) => matchesName(listener, other));
    if (!candidates.some(fits)) {
      warn(
        instance,
        'CertificateNameMismatch',
        `listener ${name}: no certificate covers ${hostname}; check tls.certificateRefs`,
      );
    }
  }
  return candidates;
}

function readCertificate(instance: ListenerOwner, ref: Optional<ObjectReference>): Candidate | Problem {
  const reason = 'InvalidCertificateRef';
  const target = resolveReference(instance, { ...ref, kind: ref?.kind ?? 'Secret' }, ['Secret'], {
    reason,
    field: CERTIFICATES,
  });
  if ('reason' in target) return target;
  const secret = `${target.namespace}/${target.name}`;
  const found = instance.resources.secrets.find(target.namespace, target.name);
  const problem = found
    ? secretProblem(found.data, securityLevel(instance.extraContext))
    : 'of type kubernetes.io/tls is missing; create it or correct tls.certificateRefs';
  const leaf = leafOf(found?.data);
  if (found && problem) instance.shared.publish('unusable-secret', secret, problem);
  if (problem || !leaf) return { reason, message: `Secret ${secret} ${problem}` };
  warnOutsideValidity(instance, `the certificate in Secret ${secret}`, leaf);
  return candidateOf(instance.clock, secret, leaf);
}

/**
 * Checks the grant before anything is read, so that a message does not reveal what exists in another namespace.
 * @param kinds The supported kinds, all of the core group.
 * @param invalid For any other reference.
 */
export function resolveReference(
  { shared, renderSubject }: ListenerOwner,
  ref: ObjectReference,
  kinds: string[],
  invalid: Omit<Problem, 'message'>,
): { kind: string; namespace: string; name: string } | Problem {
  const { kind, name } = ref;
  const group = ref.group ?? '';
  const namespace = ref.namespace ?? renderSubject.namespace;
  if (!isName(kind) || !isName(namespace) || !isName(name)) {
    return { ...invalid, message: `the reference to ${quote(name ?? null)} needs a valid kind, namespace and name` };
  }
  const ownKind = renderSubject.alias === 'gateways' ? 'Gateway' : 'ListenerSet';
  const from = { group: GATEWAY_GROUP, kind: ownKind, namespace: renderSubject.namespace };
  if (!isGranted({ shared }, from, { group, kind, namespace, name })) {
    return {
      reason: 'RefNotPermitted',
      message: `no ReferenceGrant allows ${kind} ${namespace}/${name}; add one in ${namespace}`,
    };
  }
  if (group !== '' || !kinds.includes(kind)) {
    return {
      ...invalid,
      message: `${kind} of group ${quote(group)} is not supported; refer to a ${kinds.join(' or ')}`,
    };
  }
  return { kind, namespace, name };
}
