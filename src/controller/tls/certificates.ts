import { identifier, isoTime, sha256 } from 'rendergate';
import { inEachClass } from '../common/extra-classes.js';
import { type Instance, objectKey, SAME_IN_NGINX, warn } from '../common/instance.js';
import type { Secret } from '../common/kubernetes.js';
import type { ExtraContext } from '../common/settings.js';
import { ingressEntryPoint } from '../common/traffic.js';
import { candidateOf, CLOCK_SKEW_MS, defectsOf } from './certificate-choice.js';
import {
  bundleOf,
  chainDefect,
  hasUnorderedIntermediates,
  isPlaceholder,
  lacksIssuer,
  type Leaf,
  leafOf,
  pemBundle,
  RECREATE,
  titleOf,
} from './secret.js';
import { securityLevel } from './security-level.js';

/** At any address. */
export function isDefaultCertificate(
  { defaultCertificate, extraIngressClasses = {} }: ExtraContext,
  secret: string,
): boolean {
  return (
    secret === defaultCertificate || Object.values(extraIngressClasses).some((one) => one.defaultCertificate === secret)
  );
}

/** Publishes the file of a Secret that an Ingress or Gateway uses, or that is the default certificate. */
export function publishCertificate(instance: Omit<Instance<Secret>, 'resources'>): void {
  const { item, shared, extraContext } = instance;
  const secret = objectKey(instance);
  const isDefault = isDefaultCertificate(extraContext, secret);
  const file = isDefault ? certificateFile(secret) : shared.select('routing', 'secret', secret);
  if (isPlaceholder(item.data)) return;
  if (!file) return denyBadRenewal(instance);
  const level = securityLevel(extraContext);
  shared.publish('file', file, pemBundle(item.data, level));
  // A stored Secret is left to the checker, because it may be in service.
  const defect = chainDefect(item.data, level);
  if (defect) {
    const deny = { ...defect, ownChangesOnly: true };
    instance.event('Warning', 'CertificateChainDefect', `${secret}: ${defect.reason}; ${defect.fix}`, { deny });
  }
  const leaf = leafOf(item.data);
  for (const own of isDefault ? inEachClass(instance) : []) {
    if (own.extraContext.defaultCertificate !== secret) continue;
    own.shared.publish('default', secret, file);
    const defects = defectsOf(candidateOf(instance.clock, secret, leaf), '*');
    instance.traffic.certificate({ entryPoint: ingressEntryPoint(own.extraContext), host: '*', secret, ...defects });
  }
  if (hasUnorderedIntermediates(item.data)) {
    warn(instance, 'CertificateChainOrder', 'the chain is in the wrong order; follow each certificate with its issuer');
  }
  if (lacksIssuer(item.data)) {
    const message = 'data["tls.crt"] lacks the issuer of its certificate, so clients may reject it; append the issuer';
    warn(instance, 'CertificateIssuerMissing', message, SAME_IN_NGINX);
  }
  // A default certificate is often a placeholder that nobody verifies.
  if (leaf?.lacksAltNames && !isDefault) {
    const message =
      'the certificate has no subject alternative name, so browsers and Go clients refuse it; issue it with one';
    warn(instance, 'CertificateWithoutNames', message, SAME_IN_NGINX);
  }
  if (leaf) warnOutsideValidity(instance, 'the certificate', leaf, { metric: true });
}

/**
 * A listener or backend reports an unusable Secret itself and is not served. An update would take a working one down, so
 * the previous revision is kept. Gateway API expects a malformed Secret to be created, but a weak one is denied.
 */
function denyBadRenewal(instance: Omit<Instance<Secret>, 'resources'>): void {
  const secret = objectKey(instance);
  const problem = instance.shared.select('routing', 'unusable-secret', secret);
  if (!problem) return;
  const { data } = instance.item;
  const { fault } = bundleOf(data, securityLevel(instance.extraContext));
  const { field = 'data', reason = problem, expected, fix = RECREATE } = fault ?? {};
  const updatesOnly = !fault || bundleOf(data, 0).fault !== undefined;
  const deny = {
    field,
    reason,
    ...(expected && { expected }),
    fix,
    ownChangesOnly: true,
    updatesOnly,
    keepPrevious: true,
  };
  instance.event('Warning', 'CertificateUnusable', `${secret}: ${problem}; ${fix}`, { deny });
}

/** Schedules warnings for the times before and after a certificate's validity period. */
export function warnOutsideValidity(
  instance: Pick<Instance, 'renderSubject' | 'event'>,
  title: string,
  { notBefore, notAfter, expiringIssuer }: Leaf,
  { metric } = { metric: false },
): void {
  const subject = `${objectKey(instance)}: ${title}`;
  const until = notBefore - CLOCK_SKEW_MS;
  instance.event('Warning', 'CertificateNotYetValid', `${subject} is not valid until ${isoTime(notBefore)}`, {
    until,
    compatibility: SAME_IN_NGINX,
  });
  const expired = `expired at ${isoTime(notAfter)}`;
  const cause = expiringIssuer ? `has ${titleOf(expiringIssuer)} that ${expired}; replace it in tls.crt` : expired;
  instance.event('Warning', 'CertificateExpired', `${subject} ${cause}`, {
    from: notAfter,
    metric,
    compatibility: SAME_IN_NGINX,
  });
}

/**
 * File names are limited to 255 bytes. A shortened name has a second "_", so it cannot collide with a full one.
 * @param secret "namespace/name"
 */
export function certificateFile(secret: string): string {
  const full = identifier(...secret.split('/'));
  return `${full.length <= 200 ? full : `${full.slice(0, 120)}_${sha256(full)}`}.pem`;
}
