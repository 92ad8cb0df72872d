// secrets/: the CA bundles and client certificates that objects refer to. Messages must never include Secret data.
/** @import { Fault } from 'rendergate' */
/** @import { Settings } from './annotations.js' */
/** @import { Instance, Resources } from './types.js' */
import { base64Decode, identifier, inspectPem, sha256 } from 'rendergate';
import { annotationField } from './annotations.js';
import { objectKey } from './instance.js';
import { securityLevel } from './security-level.js';
import { pemBundle, problemOf, RECREATE } from './tls-secret.js';

/** @typedef {'ca' | 'crl' | 'client'} FileKind `ca` is ca.crt; `crl` is ca.crl; `client` is tls.crt with tls.key. */
/** @typedef {{ alias: string, namespace: string, name: string }} Source The object that a file's content comes from. */
/**
 * @typedef {object} Content
 * @property {string} [pem]
 * @property {Source} [source]
 * @property {string} [problem] Continues "Secret NAME ...".
 * @property {string} [fix] Set if the content is damaged, not merely absent.
 */
/** @typedef {Pick<Content, 'problem' | 'fix'> & { path?: string }} SecretFile */

const BUNDLES = {
  'ca.crt': { label: 'CERTIFICATE', title: 'certificate', command: 'x509' },
  'ca.crl': { label: 'X509 CRL', title: 'revocation list', command: 'crl' },
};

/**
 * Publishes ca.crt of a Secret in the instance's namespace. Only components of the group `routing` can call this.
 * Most Secrets are not reviewed, so a problem is returned instead of thrown: the caller must warn and fail closed.
 * @param {Instance} instance
 * @param {string} name
 * @returns {SecretFile}
 */
export function publishCaFile(instance, name) {
  return publish(instance, 'ca', readOwnCa(instance, name));
}

/**
 * Like publishCaFile, for the optional revocation lists in ca.crl.
 * @param {Instance} instance
 * @param {string} name
 * @returns {SecretFile}
 */
export function publishCrlFile(instance, name) {
  const found = findSecret(instance.resources, instance.renderSubject.namespace, name);
  if (!found?.data['ca.crl']) return {};
  return publish(instance, 'crl', readBundle(base64Decode(found.data['ca.crl']), 'ca.crl', found.source));
}

/**
 * Like publishCaFile, for tls.crt and tls.key. A Secret with neither gives no path and no problem.
 * @param {Instance} instance
 * @param {string} name
 * @returns {SecretFile}
 */
export function publishClientFile(instance, name) {
  return publish(instance, 'client', readClientCertificate(instance, name));
}

/**
 * Reads ca.crt of a ConfigMap or Secret in any namespace. The caller checks that the reference is allowed.
 * @param {Resources} resources
 * @param {{ kind: string, namespace: string, name: string }} reference
 * @returns {Content}
 */
export function readCaBundle(resources, { kind, namespace, name }) {
  const isSecret = kind === 'Secret';
  const found = isSecret
    ? findSecret(resources, namespace, name)
    : find(resources, { alias: 'referencedConfigMaps', namespace, name });
  if (!found) return { problem: 'is missing' };
  const value = found.data['ca.crt'];
  if (typeof value !== 'string' || value === '') return { problem: 'has no ca.crt' };
  if (!isSecret) return readBundle(value, 'ca.crt', found.source);
  return readBundle(/^[A-Za-z0-9+/=\s]*$/.test(value) ? base64Decode(value) : '', 'ca.crt', found.source);
}

/**
 * Publishes CA certificates under the hash of their text, and returns the path.
 * @param {Instance} instance
 * @param {string} pem
 * @param {Source} [source]
 */
export function publishCaBundle(instance, pem, source) {
  return publishFile(instance, `${sha256(pem)}.ca.pem`, pem, source);
}

/**
 * Denies a change that makes the instance's object use damaged content. The caller still has to fail closed.
 * @param {Instance} instance
 * @param {string} field The field that names the Secret.
 * @param {string} name
 * @param {SecretFile} file
 */
export function denyDamagedFile(instance, field, name, { problem, fix }) {
  if (!fix) return;
  const reason = `Secret ${name} ${problem}`;
  const message = `${objectKey(instance)}: to repair Secret ${name}, ${fix}`;
  instance.event('Warning', 'SecretDamaged', message, { deny: { field, reason, fix } });
}

/**
 * Applies denyDamagedFile to the parts of proxy-ssl-secret that the settings use.
 * @param {Instance} instance
 * @param {Settings} settings
 */
export function denyDamagedUpstreamSecret(instance, { proxySslSecret: secret, proxySslVerify }) {
  if (!secret) return;
  const client = readClientCertificate(instance, secret.name);
  if (client.problem && client.fix) {
    instance.shared.publish('unusable-secret', `${instance.renderSubject.namespace}/${secret.name}`, client.problem);
  }
  const content = proxySslVerify && !client.problem ? readOwnCa(instance, secret.name) : client;
  denyDamagedFile(instance, annotationField(instance, 'proxySslSecret'), secret.name, content);
}

/**
 * @param {Instance} instance
 * @param {string} name
 */
function readOwnCa({ resources, renderSubject: { namespace } }, name) {
  return readCaBundle(resources, { kind: 'Secret', namespace, name });
}

/**
 * @param {Instance} instance
 * @param {string} name
 * @returns {Content}
 */
function readClientCertificate({ resources, renderSubject, extraContext }, name) {
  const found = findSecret(resources, renderSubject.namespace, name);
  if (!found) return { problem: 'is missing' };
  if (!found.data['tls.crt'] && !found.data['tls.key']) return {};
  try {
    return { pem: pemBundle(found.data, securityLevel(extraContext)), source: found.source };
  } catch (error) {
    const fault = /** @type {Fault} */ (error);
    const problem = problemOf(fault);
    // Some issuers store the key first.
    return found.data['tls.crt'] ? { problem, fix: fault.fix ?? RECREATE } : { problem };
  }
}

/**
 * Keeps only the PEM blocks. OpenSSL refuses the whole file for one damaged block.
 * @param {string} text
 * @param {keyof typeof BUNDLES} key
 * @param {Source} source
 * @returns {Content}
 */
function readBundle(text, key, source) {
  const { label, title, command } = BUNDLES[key];
  const blocks = text.match(new RegExp(`-----BEGIN ${label}-----[A-Za-z0-9+/= \\t\\r\\n]+-----END ${label}-----`, 'g'));
  if (!blocks) return { problem: `has no PEM ${title} in ${key}` };
  const statuses = blocks.map((block) => inspectPem(block).status);
  const invalid = statuses.findIndex((status) => status === 'invalid' || status === 'unreadable');
  if (invalid === -1 && statuses.includes('valid')) return { pem: `${blocks.join('\n')}\n`, source };
  const position = blocks.length > 1 && invalid !== -1 ? ` (number ${invalid + 1})` : '';
  return {
    problem: `has an invalid ${title}${position} in ${key}`,
    fix: `replace it with one that "openssl ${command} -in FILE" can read`,
  };
}

/**
 * TLS Secrets are in memory; the others are fetched on demand.
 * @param {Resources} resources
 * @param {string} namespace
 * @param {string} name
 */
function findSecret(resources, namespace, name) {
  return (
    find(resources, { alias: 'secrets', namespace, name }) ??
    find(resources, { alias: 'referencedSecrets', namespace, name })
  );
}

/**
 * @param {Resources} resources
 * @param {Source & { alias: 'secrets' | 'referencedSecrets' | 'referencedConfigMaps' }} source
 */
function find(resources, source) {
  const object = resources[source.alias].find(source.namespace, source.name);
  return object && { data: object.data ?? {}, source };
}

/**
 * @param {Instance} instance
 * @param {FileKind} kind
 * @param {Content} content
 * @returns {SecretFile}
 */
function publish(instance, kind, { pem, source, ...failure }) {
  if (!pem || !source) return failure;
  const full = identifier(source.namespace, source.name);
  // File names are limited to 255 bytes.
  const file = `${full.length <= 200 ? full : `${full.slice(0, 120)}_${sha256(full)}`}.${kind}.pem`;
  return { path: publishFile(instance, file, pem, source) };
}

/**
 * If HAProxy refuses the file, its source is quarantined instead of the object that uses it.
 * @param {Instance} instance
 * @param {string} file
 * @param {string} pem
 * @param {Source | undefined} source
 */
function publishFile({ shared }, file, pem, source) {
  shared.publish('secret-file', file, pem);
  if (source) shared.publish('secret-file source', file, source);
  return `secrets/${file}`;
}
