// secrets/: the CA bundles and client certificates that objects refer to. Messages must never include Secret data.
/** @import { Fault } from 'rendergate' */
/** @import { Instance, Resources } from './types.js' */
import { base64Decode, identifier, parseCertificate, sha256 } from 'rendergate';
import { pemBundle } from './tls-secret.js';

/** @typedef {'ca' | 'crl' | 'client'} FileKind `ca` is ca.crt; `crl` is ca.crl; `client` is tls.crt with tls.key. */
/** @typedef {{ path?: string, problem?: string }} SecretFile `problem` continues "Secret NAME ...". */

/**
 * Publishes ca.crt of a Secret in the instance's namespace. Only components of the group `routing` can call this.
 * Most Secrets are not reviewed, so a problem is returned instead of thrown: the caller must warn and fail closed.
 * @param {Instance} instance
 * @param {string} name
 * @returns {SecretFile}
 */
export function publishCaFile(instance, name) {
  const secret = findSecret(instance, name);
  if (!secret) return { problem: 'is missing' };
  const { blocks, problem } = caCertificates(secret.data?.['ca.crt'], true);
  return blocks ? publish(instance, name, 'ca', `${blocks.join('\n')}\n`) : { problem };
}

/**
 * Reads ca.crt of a ConfigMap or Secret in any namespace. The caller checks that the reference is allowed.
 * @param {Resources} resources
 * @param {{ kind: string, namespace: string, name: string }} reference
 * @returns {{ pem?: string, problem?: string }}
 */
export function readCaBundle(resources, { kind, namespace, name }) {
  const isSecret = kind === 'Secret';
  const found = isSecret
    ? findSecret({ resources, renderSubject: { namespace } }, name)
    : resources.referencedConfigMaps.find(namespace, name);
  if (!found) return { problem: 'is missing' };
  const { blocks, problem } = caCertificates(found.data?.['ca.crt'], isSecret);
  if (!blocks) return { problem };
  if (!blocks.every((block) => parseCertificate(block))) return { problem: 'has an invalid certificate in ca.crt' };
  return { pem: `${blocks.join('\n')}\n` };
}

/**
 * Publishes CA certificates under the hash of their text, and returns the path.
 * @param {Instance} instance
 * @param {string} pem
 */
export function publishCaBundle({ shared }, pem) {
  const file = `${sha256(pem)}.ca.pem`;
  shared.publish('secret-file', file, pem);
  return `secrets/${file}`;
}

/**
 * @param {unknown} value
 * @param {boolean} isBase64
 * @returns {{ blocks: string[], problem?: never } | { blocks?: never, problem: string }}
 */
function caCertificates(value, isBase64) {
  if (typeof value !== 'string' || value === '') return { problem: 'has no ca.crt' };
  let pem = value;
  if (isBase64) pem = /^[A-Za-z0-9+/=\s]*$/.test(value) ? base64Decode(value) : '';
  const blocks = pem.match(/-----BEGIN CERTIFICATE-----[A-Za-z0-9+/= \t\r\n]+-----END CERTIFICATE-----/g);
  return blocks ? { blocks } : { problem: 'has no PEM certificate in ca.crt' };
}

/**
 * Like publishCaFile, for the optional revocation lists in ca.crl.
 * @param {Instance} instance
 * @param {string} name
 * @returns {SecretFile}
 */
export function publishCrlFile(instance, name) {
  const encoded = findSecret(instance, name)?.data?.['ca.crl'];
  if (!encoded) return {};
  const blocks = base64Decode(encoded).match(/-----BEGIN X509 CRL-----[A-Za-z0-9+/= \t\r\n]+-----END X509 CRL-----/g);
  if (!blocks) return { problem: 'has no PEM revocation list in ca.crl' };
  return publish(instance, name, 'crl', `${blocks.join('\n')}\n`);
}

/**
 * Like publishCaFile, for tls.crt and tls.key. A Secret with neither gives no path and no problem.
 * @param {Instance} instance
 * @param {string} name
 * @returns {SecretFile}
 */
export function publishClientFile(instance, name) {
  const secret = findSecret(instance, name);
  if (!secret) return { problem: 'is missing' };
  if (!secret.data?.['tls.crt'] && !secret.data?.['tls.key']) return {};
  let pem;
  try {
    pem = pemBundle(secret.data);
  } catch (fault) {
    return { problem: `has an unusable tls.crt or tls.key: it ${/** @type {Fault} */ (fault).reason}` };
  }
  return publish(instance, name, 'client', pem);
}

/**
 * TLS Secrets are in memory; the others are fetched on demand.
 * @param {{ resources: Resources, renderSubject: { namespace: string } }} instance
 * @param {string} name
 */
function findSecret({ resources, renderSubject: { namespace } }, name) {
  return resources.secrets.find(namespace, name) ?? resources.referencedSecrets.find(namespace, name);
}

/**
 * @param {Instance} instance
 * @param {string} name
 * @param {FileKind} kind
 * @param {string} pem
 */
function publish({ shared, renderSubject }, name, kind, pem) {
  const full = identifier(renderSubject.namespace, name);
  // File names are limited to 255 bytes.
  const file = `${full.length <= 200 ? full : `${full.slice(0, 120)}_${sha256(full)}`}.${kind}.pem`;
  shared.publish('secret-file', file, pem);
  return { path: `secrets/${file}` };
}
