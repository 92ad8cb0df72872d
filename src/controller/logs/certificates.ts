import { type Instance, objectKey } from '../common/instance.js';
import type { Secret } from '../common/kubernetes.js';
import { isDefaultCertificate } from '../tls/certificates.js';
import { leafOf } from '../tls/secret.js';

/** As many as a public CA puts into one certificate. */
const MAX_HOSTS = 100;
const HOST = /^(\*\.)?[\w.-]{1,253}$/;

/** For each name in the certificate of a Secret in use: /expiry/NAMESPACE/SECRET/HOST, and seconds since 1970. */
export function expiryEntries(
  instance: Pick<Instance<Secret>, 'item' | 'renderSubject' | 'shared' | 'extraContext'>,
): [string, number][] {
  const { item, shared, extraContext } = instance;
  const secret = objectKey(instance);
  const isUsed = isDefaultCertificate(extraContext, secret) || shared.select('routing', 'secret', secret);
  const leaf = isUsed ? leafOf(item.data) : undefined;
  if (!leaf) return [];
  const hosts = leaf.names.filter((name) => HOST.test(name)).slice(0, MAX_HOSTS);
  return (hosts.length > 0 ? hosts : ['_']).map((host) => [`/expiry/${secret}/${host}`, leaf.notAfter / 1000]);
}
