// spec.tls.backend.clientCertificateRef of a Gateway. Messages must never include Secret data.
import { sha256 } from 'rendergate';
import type { ClientIdentity } from '../../backend/model.js';
import { isName, quote } from '../../common/fields.js';
import type { ObjectReference } from '../../common/gateway-api.js';
import { objectKey, warn } from '../../common/instance.js';
import { isGranted } from '../../common/reference-grants.js';
import { warnOutsideValidity } from '../../tls/certificates.js';
import { publishFile, readClientCertificate } from '../../tls/secret-files.js';
import { GATEWAY_GROUP } from '../status/conditions.js';
import type { GatewayInstance, Problem } from '../types.js';

/** The identity of a Gateway whose certificate cannot be used. */
export const UNUSABLE_IDENTITY = 'unusable';
const FIELD = 'spec.tls.backend.clientCertificateRef';

/** Part of the group `routing`, by the "namespace/name" of the Gateway. */
export type ClientCertificate = { identity: ClientIdentity; problem?: Problem };

export function identityFile(identity: ClientIdentity): string {
  return `${identity}.gateway.pem`;
}

/** For the group `routing`, which has secrets/ and denies a bad renewal. */
export function publishClientCertificate(instance: GatewayInstance): void {
  const ref = instance.item.spec?.tls?.backend?.clientCertificateRef;
  if (ref === undefined || ref === null) return;
  const result = publishSecret(instance, ref);
  if (result.problem) warn(instance, result.problem.reason, result.problem.message);
  instance.shared.publish('client-certificate', objectKey(instance), result);
}

/** Passes the identity on to the group `gateways`, which routes read. */
export function shareClientIdentity(instance: GatewayInstance): void {
  const { identity } = clientCertificateOf(instance) ?? {};
  if (identity) instance.shared.publish('client-identity', objectKey(instance), identity);
}

export function clientCertificateOf(instance: GatewayInstance): ClientCertificate | undefined {
  return instance.shared.select('routing', 'client-certificate', objectKey(instance));
}

function publishSecret(instance: GatewayInstance, ref: ObjectReference): ClientCertificate {
  const { renderSubject, shared } = instance;
  const unusable = (message: string, reason = 'InvalidClientCertificateRef'): ClientCertificate => ({
    identity: UNUSABLE_IDENTITY,
    problem: { reason, message: `${FIELD}: ${message}` },
  });
  const { name } = ref;
  const group = ref.group ?? '';
  const kind = ref.kind ?? 'Secret';
  const namespace = ref.namespace ?? renderSubject.namespace;
  if (group !== '' || kind !== 'Secret') {
    return unusable(`kind ${quote(kind)} of group ${quote(group)} is not supported; refer to a Secret`);
  }
  if (!isName(namespace) || !isName(name)) return unusable('has no valid namespace and name; name a TLS Secret');
  const secret = `${namespace}/${name}`;
  const from = { group: GATEWAY_GROUP, kind: 'Gateway', namespace: renderSubject.namespace };
  if (!isGranted(instance, from, { group, kind, namespace, name })) {
    return unusable(`no ReferenceGrant allows Secret ${secret}; add one in ${namespace}`, 'RefNotPermitted');
  }
  const {
    pem,
    source,
    leaf,
    problem = 'has no tls.crt and tls.key',
    fix,
  } = readClientCertificate(instance, name, namespace);
  if (!pem) {
    if (fix) shared.publish('unusable-secret', secret, problem);
    return unusable(`Secret ${secret} ${problem}; ${fix ?? 'store a certificate and its key in it'}`);
  }
  if (leaf) warnOutsideValidity(instance, `the client certificate in Secret ${secret}`, leaf);
  // 96 bits keep a tenant from finding a name that gives another's file.
  const identity = sha256(secret).slice(0, 24);
  publishFile(instance, identityFile(identity), pem, source);
  return { identity };
}
