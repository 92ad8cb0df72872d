// The CAs that verify the clients of HTTPS listeners. They apply to the listeners of ListenerSets too.
import { unique } from 'rendergate';
import { isPort, listOf } from '../../common/fields.js';
import type { ObjectReference } from '../../common/gateway-api.js';
import { warn } from '../../common/instance.js';
import type { Optional } from '../../common/kubernetes.js';
import { isSharedGateway } from '../../features/shared-gateway/settings.js';
import { type FileContent, joinCas, publishFile, readCaBundle } from '../../tls/secret-files.js';
import { resolveReference } from './tls.js';
import type { GatewayInstance, GatewaySpec, ListenerSpec, Problem } from '../types.js';

const SHARED_PORT: Problem = {
  reason: 'UnsupportedValue',
  field: 'spec.tls.frontend',
  message:
    'the port of the Ingresses cannot verify the clients of one Gateway, so this listener is closed; ' +
    'use another Gateway, or an Ingress with auth-tls-secret',
};

/** Publishes the CA files, and adds their problems to the listeners. */
export function readValidations(
  instance: GatewayInstance,
  listeners: ListenerSpec[],
  allowsSets: boolean,
): GatewaySpec['validations'] {
  const https = listeners.filter(({ protocol }) => protocol === 'HTTPS');
  const named = listOf(instance.item.spec?.tls?.frontend?.perPort).map((entry) => entry?.port);
  const forSets = allowsSets ? [...named.filter(isPort), 'default' as const] : [];
  return Object.fromEntries(
    unique([...https.map(({ port }) => port), ...forSets]).map((port) => {
      const own = https.filter((listener) => listener.port === port);
      return [port, readValidation(instance, port, own)];
    }),
  );
}

/** Without a usable CA, the listeners are rejected. An unknown mode counts as AllowValidOnly. */
function readValidation(
  instance: GatewayInstance,
  port: number | 'default',
  listeners: ListenerSpec[],
): GatewaySpec['validations'][string] {
  const frontend = instance.item.spec?.tls?.frontend;
  const override = listOf(frontend?.perPort).find((entry) => isPort(port) && entry?.port === port);
  const validation = (override?.tls ?? frontend?.default)?.validation;
  if (!validation) return 'none';
  if (isSharedGateway(instance.extraContext, instance.renderSubject)) {
    for (const listener of listeners) listener.rejected ??= SHARED_PORT;
    return 'unusable';
  }
  const results = listOf(validation.caCertificateRefs).map((ref) => readCa(instance, ref));
  const bundles = results.filter((result): result is FileContent => 'pem' in result);
  const problems = results.filter((result) => 'reason' in result);
  const { pem, digest, warning } = joinCas('clients', bundles);
  for (const listener of listeners) {
    listener.unresolved.push(...problems);
    if (pem) continue;
    listener.rejected ??= {
      reason: 'NoValidCACertificate',
      message: 'no CA can verify clients, so the port is closed; check spec.tls.frontend',
    };
  }
  const [problem] = listeners.length === 0 ? problems : [];
  if (problem) warn(instance, problem.reason, `spec.tls.frontend: ${problem.message}`);
  if (!pem) return 'unusable';
  if (warning) warn(instance, 'CaIncomplete', `spec.tls.frontend: caCertificateRefs ${warning}`);
  const isOptional = validation.mode === 'AllowInsecureFallback';
  if (isOptional && port !== 'default') {
    warn(instance, 'InsecureFrontendValidationMode', `port ${port} accepts clients without a valid certificate`);
  }
  // HAProxy does not say which part of the file it refuses. The Gateway's own namespace takes the blame first.
  const suspect =
    bundles.findLast(({ source }) => source?.namespace === instance.renderSubject.namespace) ?? bundles.at(-1);
  return { caFile: publishFile(instance, `${digest}.ca.pem`, pem, suspect?.source), isOptional };
}

function readCa(instance: GatewayInstance, ref: Optional<ObjectReference>): FileContent | Problem {
  const target = resolveReference(instance, ref ?? {}, ['ConfigMap', 'Secret'], {
    reason: 'InvalidCACertificateKind',
    field: 'spec.tls.frontend',
  });
  if ('reason' in target) return target;
  const { kind, namespace, name } = target;
  const bundle = readCaBundle(instance.resources, target);
  return bundle.pem
    ? bundle
    : { reason: 'InvalidCACertificateRef', message: `${kind} ${namespace}/${name} ${bundle.problem}` };
}
