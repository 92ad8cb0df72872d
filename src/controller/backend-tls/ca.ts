// The CAs that a policy trusts.
import { fail, sha256, toJson } from 'rendergate';
import { isName, parseList, quote } from '../common/fields.js';
import type { ObjectReference } from '../common/gateway-api.js';
import type { Optional } from '../common/kubernetes.js';
import type { Problem } from '../gateway/types.js';
import { type FileContent, type FileSource, joinCas, readCaBundle, SYSTEM_CA } from '../tls/secret-files.js';
import type { PolicyInstance } from './types.js';

const FIELD = 'spec.validation.caCertificateRefs';
/** The CRD's limit. */
const MAX_REFS = 8;

export interface TrustedCas {
  /** Undefined if no reference is usable. */
  path?: string;
  file?: { name: string; pem: string; source: FileSource | undefined };
  unresolved: Problem[];
  warning?: string | undefined;
}

/** Fails if the policy does not say whom to trust. The usable references are trusted even if others are not. */
export function readTrustedCas(instance: PolicyInstance): TrustedCas {
  const { caCertificateRefs: refs, wellKnownCACertificates: wellKnown } = instance.item.spec?.validation ?? {};
  const results = parseList(refs, FIELD, MAX_REFS, (ref, field) => readCa(instance, ref, field));
  if (results.length > 0 === Boolean(wellKnown)) {
    fail('spec.validation', 'needs either caCertificateRefs or wellKnownCACertificates', { fix: 'set one of them' });
  }
  if (wellKnown === 'System') return { path: SYSTEM_CA, unresolved: [] };
  if (wellKnown) {
    fail('spec.validation.wellKnownCACertificates', 'is not supported', { fix: 'use System, or caCertificateRefs' });
  }
  const unresolved = results.filter((result) => 'reason' in result);
  const bundles = results.filter((result): result is FileContent => 'pem' in result);
  if (bundles.length === 0) return { unresolved };
  // Named by its sources, so that policies share the file and a new CA changes no route.
  const sources = bundles.map(({ source }) => ({
    alias: source?.alias,
    namespace: source?.namespace,
    name: source?.name,
  }));
  const name = `${sha256(toJson(sources))}.pem`;
  const { pem, warning } = joinCas('servers', bundles);
  const file = { name, pem, source: bundles.at(-1)?.source };
  return { path: `backend-cas/${name}`, file, unresolved, warning };
}

function readCa(
  { resources, renderSubject: { namespace } }: PolicyInstance,
  ref: Optional<ObjectReference>,
  field: string,
): FileContent | Problem {
  const { kind, name } = ref ?? {};
  const group = ref?.group ?? '';
  if (group !== '' || (kind !== 'ConfigMap' && kind !== 'Secret')) {
    const inGroup = group === '' ? '' : ` of ${quote(group)}`;
    const message = `${field}: kind ${quote(kind ?? null)}${inGroup} is not supported; use a ConfigMap or a Secret`;
    return { reason: 'InvalidKind', message, field };
  }
  const reason = 'InvalidCACertificateRef';
  if (!isName(name)) return { reason, message: `${field}: has no valid name; name a ${kind}`, field };
  const bundle = readCaBundle(resources, { kind, namespace, name });
  const { pem, problem, fix = 'store the CA in its key ca.crt' } = bundle;
  return pem ? bundle : { reason, message: `${field}: ${kind} ${name} ${problem}; ${fix}` };
}
