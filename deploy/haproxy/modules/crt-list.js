/** @import { PlanReader } from './types.js' */
import { isOtherNamespace, ownerOf, planOf } from './claims.js';
import { wildcardOf } from './hostnames.js';
import { warn } from './instance.js';

/**
 * Returns the certificate claims that the Ingress won, and warns about those that it lost to another certificate.
 * @param {PlanReader} instance
 */
export function certificateEntries(instance) {
  const plan = planOf(instance);
  if (!plan) return [];
  const entries = [];
  for (const { file, hosts } of plan.certificates) {
    for (const host of hosts) {
      const winner = instance.shared.select('routing', 'certificate', host);
      if (winner.rank === plan.rank) {
        warnAboutOtherNamespaces(instance, host);
        if (winner.file === file) entries.push({ file, host });
      } else if (winner.file !== file) {
        warn(instance, 'CertificateTaken', `${host} already uses the certificate of ${ownerOf(winner.rank)}`);
      }
    }
  }
  return entries;
}

/**
 * @param {PlanReader} instance
 * @param {string} host
 */
function warnAboutOtherNamespaces(instance, host) {
  const oldest = instance.shared.select('routing', 'host', host);
  if (isOtherNamespace(instance, oldest)) {
    warn(instance, 'CertificateOfOther', `provides the certificate for ${host}, which ${ownerOf(oldest)} serves`);
  }
  const wildcard = wildcardOf(host);
  const covering = wildcard === host ? undefined : instance.shared.select('routing', 'certificate', wildcard)?.rank;
  if (isOtherNamespace(instance, covering)) {
    warn(instance, 'CertificateNarrowed', `the certificate for ${host} overrides ${wildcard} of ${ownerOf(covering)}`);
  }
}
