import { issueCertificate, type IssuedCertificate } from '../../cluster/certificates/issue-certificate.js';
import type { Manifest } from './manifests.js';

/** Has the form of a DES crypt hash, so it also works as a password in a userlist. */
const PLACEHOLDER = 'generatedData';
/** Long enough for an exported test to stay free of expiry warnings. */
const LIFETIME_MS = 20 * 365 * 24 * 60 * 60 * 1000;
const HOST_NAME = /(?<=")(?:\*\.)?(?:[a-z0-9-]+\.)+[a-z][a-z0-9-]*(?="[^:])/g;
const PEM_KEYS: ReadonlyMap<string, keyof IssuedCertificate> = new Map([
  ['tls.crt', 'cert'],
  ['tls.key', 'key'],
  ['ca.crt', 'ca'],
]);

/**
 * Replaces the values of Secrets without reading them. Hiding them in the page would not be enough, because an edited
 * template can print anything that it can read.
 */
export function withGeneratedSecrets(objects: readonly Manifest[]): Promise<Manifest[]> {
  const others = objects.filter(({ kind }) => kind !== 'Secret');
  return Promise.all(objects.map(async (object) => (object.kind === 'Secret' ? substitute(object, others) : object)));
}

async function substitute(secret: Manifest, others: readonly Manifest[]): Promise<Manifest> {
  // A revocation list cannot be generated, and an invalid one would block its users.
  const keys = Object.keys({ ...secret.data, ...secret.stringData }).filter((key) => key !== 'ca.crl');
  const issued = keys.some((key) => PEM_KEYS.has(key))
    ? await issueCertificate({ names: hostsOf(secret, others), authority: 'playground', lifetimeMs: LIFETIME_MS })
    : undefined;
  const valueOf = (key: string): string => {
    const part = PEM_KEYS.get(key);
    if (issued !== undefined && part !== undefined) return issued[part];
    return key === 'auth' ? `user:${PLACEHOLDER}\n` : PLACEHOLDER;
  };
  // Annotations are dropped: kubectl and other tools keep a copy of the data in them.
  const { name, namespace, labels, creationTimestamp } = secret.metadata;
  return {
    apiVersion: secret.apiVersion,
    kind: secret.kind,
    metadata: { name, namespace, labels, creationTimestamp },
    type: secret['type'],
    data: Object.fromEntries(keys.map((key) => [key, Buffer.from(valueOf(key)).toString('base64')])),
  };
}

/** The host names in the objects that name the Secret. */
function hostsOf({ metadata }: Manifest, others: readonly Manifest[]): string[] {
  const hosts = others
    .filter((object) => object.metadata['namespace'] === metadata['namespace'])
    .map((object) => JSON.stringify(object['spec'] ?? null))
    .filter((spec) => spec.includes(JSON.stringify(metadata['name'])))
    .flatMap((spec) => spec.match(HOST_NAME) ?? []);
  return hosts.length === 0 ? ['playground.invalid'] : [...new Set(hosts)];
}
