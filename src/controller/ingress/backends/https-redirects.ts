import { unique } from 'rendergate';
import type { Settings } from '../../annotations/table.js';
import { listOf } from '../../common/fields.js';
import { includesHost, isHost, wildcardOf } from '../../common/hostnames.js';
import { SAME_IN_NGINX, warn } from '../../common/instance.js';
import type { LoginRedirect } from '../../features/https/login.js';
import { listenerCertificates } from '../../features/shared-gateway/cells.js';
import { hasName } from '../../tls/certificate-choice.js';
import { defaultCandidate } from '../tls/choice.js';
import { CERTIFICATE_CELLS } from '../tls/crt-list.js';
import type { IngressInstance, IngressPlan } from '../types.js';

/** Whether all requests are redirected to HTTPS, or else those of which hosts. */
export function httpsRedirects(
  instance: IngressInstance,
  plan: IngressPlan,
  { sslRedirect, forceSslRedirect, nginx }: Settings,
): true | string[] {
  if (forceSslRedirect) return true;
  if (!(sslRedirect ?? nginx)) return [];
  const hasCertificate = (host: string) =>
    CERTIFICATE_CELLS.some((cell) => instance.shared.select('routing', cell, host));
  const hosts = plan.hosts.map(({ host }) => host).filter((host) => host !== '*');
  // The wildcard certificate of another Ingress does not imply a redirect.
  const listed = new Set(plan.certificates.flatMap(({ hosts }) => hosts));
  const isListed = (host: string): boolean => listed.has(host) || listed.has(wildcardOf(host));
  const secured = hosts.filter(
    (host) => hasCertificate(host) || (sslRedirect ? hasCertificate(wildcardOf(host)) : isListed(host)),
  );
  const missing = hosts.find((host) => !secured.includes(host));
  if (sslRedirect && missing) {
    warn(
      instance,
      'RedirectWithoutCertificate',
      `ssl-redirect is on, but there is no certificate for ${missing}`,
      SAME_IN_NGINX,
    );
  }
  if (instance.extraContext.migrationReport && nginx && !sslRedirect && missing && plan.certificates.length > 0) {
    const message = `neither spec.tls nor the default certificate covers ${missing}, so it is not redirected to HTTPS`;
    warn(instance, 'HostNotRedirected', `${message}; list it in a tls entry`);
  }
  return sslRedirect === true || (secured.length > 0 && secured.length === plan.hosts.length) || secured;
}

/**
 * For an Ingress with a password or login: the redirect for its hosts that have HTTPS, with whichever certificate.
 * @param toHttps The result of `httpsRedirects`, whose hosts need no second redirect.
 */
export function loginRedirectOf(
  instance: IngressInstance,
  plan: IngressPlan,
  toHttps: true | string[],
): LoginRedirect | undefined {
  if (toHttps === true) return undefined;
  // A load balancer has the certificates.
  if (listOf(instance.extraContext.bind?.offloaded).length > 0) return {};
  const redirected = new Set(toHttps);
  const names = [
    ...plan.hosts.map(({ host }) => host).filter((host) => !redirected.has(host)),
    ...(plan.aliases ?? []).filter(({ host, redirect }) => !redirect && !redirected.has(host)).map(({ name }) => name),
  ];
  const ofDefault = defaultCandidate(instance)?.names ?? [];
  const hasCertificate = (name: string): boolean =>
    hasName(ofDefault, name) ||
    CERTIFICATE_CELLS.some((cell) => instance.shared.select('routing', cell, name)) ||
    listenerCertificates(instance, name) !== undefined;
  const hasHttps = (name: string): boolean =>
    name !== '*' && (hasCertificate(name) || hasCertificate(wildcardOf(name)));
  const plain = names.filter((name) => !hasHttps(name));
  if (plain.length === 0) return names.length > 0 ? {} : undefined;

  // A wildcard, or a rule without a host, can have certificates for some of its names.
  const wildcards = plain.filter((name) => name.startsWith('*'));
  const below = [...plan.certificates.flatMap(({ hosts }) => hosts), ...ofDefault].filter(
    (name) =>
      isHost(name) && !redirected.has(name) && wildcards.some((one) => includesHost(one, name)) && hasHttps(name),
  );
  const hosts = unique([...names.filter(hasHttps), ...below]);
  return hosts.length > 0 ? { hosts } : undefined;
}
