/** @import { CertificateInfo } from 'rendergate' */
/** @import { Instance } from './types.js' */
import { identifier, isoTime, sha256 } from 'rendergate';
import { objectKey, warn } from './instance.js';
import { hasUnorderedIntermediates, isPlaceholder, leafOf, pemBundle, RECREATE } from './tls-secret.js';

// A certificate that was just issued must not cause a warning if the issuer's clock is ahead.
const CLOCK_SKEW_MS = 60_000;

/**
 * Publishes the file of a Secret that an Ingress or Gateway uses, or that is the default certificate.
 * @param {Omit<Instance, 'resources'>} instance
 */
export function publishCertificate(instance) {
  const { item, shared, extraContext } = instance;
  const secret = objectKey(instance);
  const isDefault = secret === extraContext.defaultCertificate;
  const file = isDefault ? certificateFile(secret) : shared.select('routing', 'secret', secret);
  if (isPlaceholder(item.data)) return;
  if (!file) return denyBadRenewal(instance);
  shared.publish('file', file, pemBundle(item.data));
  if (isDefault) shared.publish('default', secret, file);
  if (hasUnorderedIntermediates(item.data)) {
    warn(instance, 'CertificateChainOrder', 'the chain is in the wrong order; follow each certificate with its issuer');
  }
  const leaf = leafOf(item.data);
  if (leaf) warnOutsideValidity(instance, 'the certificate', leaf, { metric: true });
}

/**
 * Gateway API reports a new unusable Secret in the listener's status. An update would take a working listener down.
 * @param {Omit<Instance, 'resources'>} instance
 */
function denyBadRenewal(instance) {
  const secret = objectKey(instance);
  const reason = instance.shared.select('routing', 'unusable-secret', secret);
  if (!reason) return;
  const deny = { field: 'data', reason, fix: RECREATE, ownChangesOnly: true, updatesOnly: true };
  instance.event('Warning', 'CertificateUnusable', `${secret}: a Gateway cannot use it; ${RECREATE}`, { deny });
}

/**
 * Schedules warnings for the times before and after a certificate's validity period.
 * @param {Pick<Instance, 'renderSubject' | 'event'>} instance
 * @param {string} title
 * @param {CertificateInfo} certificate
 */
export function warnOutsideValidity(instance, title, { notBefore, notAfter }, { metric } = { metric: false }) {
  const subject = `${objectKey(instance)}: ${title}`;
  const until = notBefore - CLOCK_SKEW_MS;
  instance.event('Warning', 'CertificateNotYetValid', `${subject} is not valid until ${isoTime(notBefore)}`, { until });
  instance.event('Warning', 'CertificateExpired', `${subject} expired at ${isoTime(notAfter)}`, {
    from: notAfter,
    metric,
  });
}

/**
 * File names are limited to 255 bytes. A shortened name has a second "_", so it cannot collide with a full one.
 * @param {string} secret "namespace/name"
 */
export function certificateFile(secret) {
  const full = identifier(...secret.split('/'));
  return `${full.length <= 200 ? full : `${full.slice(0, 120)}_${sha256(full)}`}.pem`;
}
