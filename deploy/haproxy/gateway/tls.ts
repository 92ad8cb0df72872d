// The certificates of HTTPS listeners, and the CAs that verify their clients. Messages must never include Secret data.
import { unique } from 'rendergate';
import { isName, listOf, quote } from '../common/fields.js';
import { warn } from '../common/instance.js';
import type { Optional } from '../common/kubernetes.js';
import { gatewayEntryPoint } from '../common/traffic.js';
import { type Candidate, covers } from '../tls/certificate-choice.js';
import { certificateFile, warnOutsideValidity } from '../tls/certificates.js';
import { type FileSource, publishCaBundle, readCaBundle } from '../tls/secret-files.js';
import { leafOf, secretProblem } from '../tls/secret.js';
import { securityLevel } from '../tls/security-level.js';
import type { ObjectReference } from './api.js';
import { GATEWAY_GROUP } from './conditions.js';
import { crtListOf } from './crt-list.js';
import { isValid, matchesName } from './listeners.js';
import { isHttp } from './protocols.js';
import { isGranted } from './reference-grants.js';
import type { ClientValidation, GatewayInstance, ListenerSpec, Problem, SocketTls } from './types.js';

const CERTIFICATES = 'tls.certificateRefs';

/** Publishes the files for the HTTPS listeners of one port, and adds their problems to them. */
export function readSocketTls(instance: GatewayInstance, port: number, listeners: ListenerSpec[]): SocketTls {
  const resolved = listeners.map((listener) => ({ listener, candidates: readCertificates(instance, listener) }));
  const https = listeners.filter(isHttp);
  const validation = https.length > 0 ? readValidation(instance, port, https) : undefined;
  const served = resolved.filter(({ listener }) => isValid(listener));
  const tls = crtListOf(served);
  const entryPoint = gatewayEntryPoint(instance.renderSubject.namespace, instance.renderSubject.name, port);
  for (const secret of unique(served.flatMap(({ candidates }) => candidates.map((one) => one.secret)))) {
    const file = certificateFile(secret);
    const entries = tls.entries.filter((entry) => entry.file === file);
    for (const { host } of entries)
      instance.traffic.certificate({ entryPoint, host: host === '_default' ? '*' : host, secret });
    if (entries.length > 0) instance.shared.publish('secret', secret, file);
    else warn(instance, 'CertificateUnused', `Secret ${secret} is not used on port ${port}: another takes precedence`);
  }
  return validation ? { ...tls, validation } : tls;
}

function readCertificates(instance: GatewayInstance, listener: ListenerSpec): Candidate[] {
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
      covers(one, hostname) || [...one.names].some((other) => matchesName(listener, other));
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

function readCertificate(instance: GatewayInstance, ref: Optional<ObjectReference>): Candidate | Problem {
  const reason = 'InvalidCertificateRef';
  const target = resolve(instance, { ...ref, kind: ref?.kind ?? 'Secret' }, ['Secret'], {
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
  return { secret, isExplicit: true, names: new Set(leaf.names), keyType: leaf.keyType };
}

/** Without a usable CA, the listeners are rejected. An unknown mode counts as AllowValidOnly. */
function readValidation(
  instance: GatewayInstance,
  port: number,
  listeners: ListenerSpec[],
): ClientValidation | undefined {
  const frontend = instance.item.spec?.tls?.frontend;
  const override = listOf(frontend?.perPort).find((entry) => entry?.port === port);
  const validation = (override?.tls ?? frontend?.default)?.validation;
  if (!validation) return undefined;
  const results = listOf(validation.caCertificateRefs).map((ref) => readCa(instance, ref));
  const bundles = results.filter((result) => 'pem' in result);
  const pem = bundles.map((bundle) => bundle.pem).join('');
  for (const listener of listeners) {
    listener.unresolved.push(...results.filter((result) => 'reason' in result));
    if (pem) continue;
    listener.rejected ??= {
      reason: 'NoValidCACertificate',
      message: 'no CA can verify clients, so the port is closed; check spec.tls.frontend',
    };
  }
  if (!pem) return undefined;
  const isOptional = validation.mode === 'AllowInsecureFallback';
  if (isOptional) {
    warn(instance, 'InsecureFrontendValidationMode', `port ${port} accepts clients without a valid certificate`);
  }
  // HAProxy does not say which part of the file it refuses. The Gateway's own namespace takes the blame first.
  const suspect =
    bundles.findLast(({ source }) => source?.namespace === instance.renderSubject.namespace) ?? bundles.at(-1);
  return { caFile: publishCaBundle(instance, pem, suspect?.source), isOptional };
}

function readCa(
  instance: GatewayInstance,
  ref: Optional<ObjectReference>,
): { pem: string; source: FileSource | undefined } | Problem {
  const target = resolve(instance, ref ?? {}, ['ConfigMap', 'Secret'], {
    reason: 'InvalidCACertificateKind',
    field: 'spec.tls.frontend',
  });
  if ('reason' in target) return target;
  const { kind, namespace, name } = target;
  const { pem, source, problem } = readCaBundle(instance.resources, target);
  return pem
    ? { pem, source }
    : { reason: 'InvalidCACertificateRef', message: `${kind} ${namespace}/${name} ${problem}` };
}

/**
 * Checks the grant before anything is read, so that a message does not reveal what exists in another namespace.
 * @param kinds The supported kinds, all of the core group.
 * @param invalid For any other reference.
 */
function resolve(
  { resources, renderSubject }: GatewayInstance,
  ref: ObjectReference,
  kinds: string[],
  invalid: Omit<Problem, 'message'>,
): { kind: string; namespace: string; name: string } | Problem {
  const { kind, name } = ref;
  const [group, namespace] = [ref.group ?? '', ref.namespace ?? renderSubject.namespace];
  if (!isName(kind) || !isName(namespace) || !isName(name)) {
    return { ...invalid, message: `the reference to ${quote(name ?? null)} needs a valid kind, namespace and name` };
  }
  const from = { group: GATEWAY_GROUP, kind: 'Gateway', namespace: renderSubject.namespace };
  if (!isGranted(resources, from, { group, kind, namespace, name })) {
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
