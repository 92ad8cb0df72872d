/** @import { Settings } from './annotations.js' */
/** @import { SecretFile } from './secret-files.js' */
/** @import { Instance } from './types.js' */
import { fail, text } from 'rendergate';
import { annotationField } from './annotations.js';
import { warn } from './instance.js';
import { publishCaFile, publishClientFile } from './secret-files.js';

/** @typedef {{ caFile?: string | undefined, clientFile?: string | undefined }} TlsFiles */

/**
 * Publishes the files of the Secret that proxy-ssl-secret names.
 * @param {Instance} instance
 * @param {Settings} settings
 */
export function publishUpstreamTls(instance, { proxySslSecret: secret }) {
  if (!secret) return;
  const { namespace } = instance.renderSubject;
  if ((secret.namespace ?? namespace) !== namespace) {
    fail(annotationField(instance, 'proxySslSecret'), 'names a Secret in another namespace', {
      expected: `a Secret in the namespace ${namespace}`,
      fix: `copy the Secret to ${namespace} and name the copy`,
    });
  }
  const files = { ca: publishCaFile(instance, secret.name), client: publishClientFile(instance, secret.name) };
  instance.shared.publish('upstream-tls', `${namespace}/${secret.name}`, files);
}

/**
 * Warns and returns undefined if a file is not available. The backend must then have no servers.
 * @param {Instance} instance
 * @param {Settings} settings
 * @returns {TlsFiles | undefined}
 */
export function tlsFilesOf(instance, { proxySslSecret: secret, proxySslVerify: verify }) {
  if (!secret) {
    if (!verify) return {};
    fail(annotationField(instance, 'proxySslVerify'), 'has no CA to verify the server with', {
      expected: 'the annotation proxy-ssl-secret as well',
      fix: 'set proxy-ssl-secret to a Secret that has ca.crt',
    });
  }
  const key = `${instance.renderSubject.namespace}/${secret.name}`;
  /** @type {{ ca: SecretFile, client: SecretFile } | undefined} */
  const files = instance.shared.select('routing', 'upstream-tls', key);
  const problem = files ? (files.client.problem ?? (verify && files.ca.problem)) : 'is missing';
  if (!files || problem) {
    warn(instance, 'BackendSecretUnusable', `requests get a 503: Secret ${key} ${problem}`);
    return undefined;
  }
  if (!verify && !files.client.path) {
    warn(instance, 'AnnotationIgnored', 'proxy-ssl-secret is ignored: it has no tls.crt, and proxy-ssl-verify is off');
  }
  return { caFile: verify ? files.ca.path : undefined, clientFile: files.client.path };
}

/**
 * The options of a TLS server. With `caFile`, its certificate must be valid for `name`.
 * @param {TlsFiles & { name: string, sni: boolean, inheritsSni?: boolean }} options
 *   `inheritsSni`: a `default-server` line chooses the SNI name. That applies only without `sni` and `caFile`.
 */
export function tlsOptions({ caFile, clientFile, name, sni, inheritsSni = false }) {
  let options = caFile ? text` ssl verify required ca-file ${caFile} verifyhost ${name}` : text` ssl verify none`;
  if (clientFile) options = text`${options} crt ${clientFile}`;
  // HAProxy verifies the SNI name instead of `verifyhost`. Unless a name is set, 3.3 and later send the Host header, also
  // in health checks. Older versions do not know `no-sni-auto`, but none sends a name if the expression has no value.
  if (sni || caFile) options = text`${options} check-sni ${name}`;
  if (sni) return text`${options} sni str(${name})`;
  return inheritsSni && !caFile ? options : text`${options} sni var(txn.no_sni)`;
}
