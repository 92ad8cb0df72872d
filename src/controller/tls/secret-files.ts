// secrets/: the CA bundles and client certificates that objects refer to. Messages must never include Secret data.
import { base64Decode, identifier, inspectPem, parseOnce, sha256 } from 'rendergate';
import { type Instance, objectKey, type Resources } from '../common/instance.js';
import type { Secret } from '../common/kubernetes.js';
import { blocking, denialOptions } from '../common/prerequisites.js';
import {
  bundleOf,
  chainDefect,
  type Leaf,
  leafOf,
  MAX_PEM_BLOCKS,
  problemOf,
  RECREATE,
  secretProblem,
} from './secret.js';
import { securityLevel } from './security-level.js';
import { chainProblem, withTrustAnchors } from './trust-anchors.js';

/** The problem of a Secret that does not exist. */
export const SECRET_MISSING = 'is missing';
export const CA_MISSING = 'has no ca.crt';

/** HAProxy's name for the CAs of the system. */
export const SYSTEM_CA = '@system-ca';

/** `ca` is ca.crt, and `anchors` its copy with trust settings; `crl` is ca.crl; `client` is tls.crt with tls.key. */
type FileKind = 'ca' | 'anchors' | 'crl' | 'client';

/** The object that a file's content comes from. */
export interface FileSource {
  alias: string;
  namespace: string;
  name: string;
}

export interface FileContent {
  pem?: string;
  source?: FileSource;
  /** Of a client certificate. */
  leaf?: Leaf | undefined;
  /** Continues "Secret NAME ...". */
  problem?: string;
  /** Set if the content is damaged, not merely absent. */
  fix?: string;
}

export type SecretFile = Pick<FileContent, 'problem' | 'fix'> & { path?: string; warning?: string };

interface FoundData {
  data: NonNullable<Secret['data']>;
  source: FileSource;
}

const BUNDLES = {
  'ca.crt': { label: 'CERTIFICATE', title: 'certificate', command: 'x509' },
  'ca.crl': { label: 'X509 CRL', title: 'revocation list', command: 'crl' },
};

/**
 * Publishes ca.crt of a Secret, by default in the instance's namespace. Only components of the group `routing` can call this.
 * Most Secrets are not reviewed, so a problem is returned instead of thrown: the caller must warn and fail closed.
 */
export function publishCaFile(
  instance: Instance,
  name: string,
  namespace = instance.renderSubject.namespace,
  peers: 'clients' | 'servers' = 'clients',
): SecretFile {
  const content = readCaBundle(instance.resources, { kind: 'Secret', namespace, name });
  const { pem, hasAnchors, warning } = joinCas(peers, [content]);
  const file = publish(instance, hasAnchors ? 'anchors' : 'ca', { ...content, pem });
  return warning ? { ...file, warning } : file;
}

/** Like publishCaFile, for the optional revocation lists in ca.crl. */
export function publishCrlFile(
  instance: Instance,
  name: string,
  namespace = instance.renderSubject.namespace,
): SecretFile {
  const found = findSecret(instance.resources, namespace, name);
  if (!found?.data['ca.crl']) return {};
  return publish(instance, 'crl', { ...parseOnce(parseCrls, found.data), source: found.source });
}

function parseCrls(data: FoundData['data']): FileContent {
  return readBundle(base64Decode(data['ca.crl'] ?? ''), 'ca.crl');
}

/** Like publishCaFile, for tls.crt and tls.key. A Secret with neither gives no path and no problem. */
export function publishClientFile(instance: Instance, name: string): SecretFile {
  return publish(instance, 'client', readClientCertificate(instance, name));
}

/**
 * The same file for a host's certificate, from a Secret of another type than kubernetes.io/tls. Such a Secret is neither
 * reviewed nor kept in its last good revision, so it is not used if any build of HAProxy could refuse it.
 */
export function publishServerFile(instance: Instance, name: string, data: Secret['data']): SecretFile {
  const level = securityLevel(instance.extraContext);
  const problem = secretProblem(data, level) ?? parseOnce(chainDefect, data, level)?.reason;
  return problem ? { problem } : publishClientFile(instance, name);
}

/** Reads ca.crt of a ConfigMap or Secret in any namespace. The caller checks that the reference is allowed. */
export function readCaBundle(
  resources: Resources,
  { kind, namespace, name }: { kind: string; namespace: string; name: string },
): FileContent {
  const found =
    kind === 'Secret'
      ? findSecret(resources, namespace, name)
      : find(resources, { alias: 'referencedConfigMaps', namespace, name });
  if (!found) return { problem: SECRET_MISSING };
  return parseOnce(parseCas, found.data, found.source.alias, namespace, name);
}

function parseCas(data: FoundData['data'], alias: string, namespace: string, name: string): FileContent {
  const value = data['ca.crt'];
  if (typeof value !== 'string' || value === '') return { problem: CA_MISSING };
  const decoded = () => (/^[A-Za-z0-9+/=\s]*$/.test(value) ? base64Decode(value) : '');
  const content = readBundle(alias === 'referencedConfigMaps' ? value : decoded(), 'ca.crt');
  return content.pem ? { ...content, source: { alias, namespace, name } } : content;
}

export interface JoinedCas {
  pem: string;
  digest: string;
  /** Whether a CA has got trust settings. */
  hasAnchors: boolean;
  /** Continues "Secret NAME ...". */
  warning?: string | undefined;
}

/** One file that verifies these peers. Objects share the work if they pass the results of readCaBundle as they are. */
export function joinCas(peers: 'clients' | 'servers', bundles: FileContent[]): JoinedCas {
  return parseOnce(joinBundles, peers, ...bundles);
}

function joinBundles(peers: 'clients' | 'servers', ...bundles: FileContent[]): JoinedCas {
  const joined = bundles.map((bundle) => bundle.pem ?? '').join('');
  const pem = peers === 'servers' ? withTrustAnchors(joined) : joined;
  return { pem, digest: sha256(pem), hasAnchors: pem !== joined, warning: chainProblem(joined, peers) };
}

/**
 * Denies a change that makes the instance's object use damaged content. The caller still has to fail closed.
 * @param field The field that names the Secret.
 */
export function denyDamagedFile(instance: Instance, field: string, name: string, { problem, fix }: SecretFile): void {
  if (!fix) return;
  const reason = `Secret ${name} ${problem}`;
  const message = `${objectKey(instance)}: to repair Secret ${name}, ${fix}`;
  const prerequisite = blocking('store a valid Secret', 'refer to it');
  instance.event('Warning', 'SecretDamaged', message, denialOptions({ field, reason, fix, prerequisite }));
}

export function readOwnCa({ resources, renderSubject: { namespace } }: Instance, name: string): FileContent {
  return readCaBundle(resources, { kind: 'Secret', namespace, name });
}

/** The caller checks that a reference to another namespace is allowed. */
export function readClientCertificate(
  { resources, renderSubject, extraContext }: Instance,
  name: string,
  namespace = renderSubject.namespace,
): FileContent {
  const found = findSecret(resources, namespace, name);
  if (!found) return { problem: SECRET_MISSING };
  if (!found.data['tls.crt'] && !found.data['tls.key']) return {};
  const { pem = '', fault } = bundleOf(found.data, securityLevel(extraContext));
  if (!fault) return { pem, source: found.source, leaf: leafOf(found.data) };
  const problem = problemOf(fault);
  // Some issuers store the key first.
  return found.data['tls.crt'] ? { problem, fix: fault.fix ?? RECREATE } : { problem };
}

/** Keeps only the PEM blocks. OpenSSL refuses the whole file for one damaged block. */
function readBundle(text: string, key: keyof typeof BUNDLES): FileContent {
  const { label, title, command } = BUNDLES[key];
  const blocks = text.match(new RegExp(`-----BEGIN ${label}-----[A-Za-z0-9+/= \\t\\r\\n]+-----END ${label}-----`, 'g'));
  if (!blocks) return { problem: `has no PEM ${title} in ${key}` };
  if (blocks.length > MAX_PEM_BLOCKS)
    return { problem: `has more than ${MAX_PEM_BLOCKS} ${title}s in ${key}`, fix: 'remove those that no peer needs' };
  const statuses = blocks.map((block) => inspectPem(block).status);
  const invalid = statuses.findIndex((status) => status === 'invalid' || status === 'unreadable');
  if (invalid === -1 && statuses.includes('valid')) return { pem: `${blocks.join('\n')}\n` };
  const position = blocks.length > 1 && invalid !== -1 ? ` (number ${invalid + 1})` : '';
  return {
    problem: `has an invalid ${title}${position} in ${key}`,
    fix: `replace it with one that "openssl ${command} -in FILE" can read`,
  };
}

/** TLS Secrets are in memory; the others are fetched on demand. */
function findSecret(resources: Resources, namespace: string, name: string): FoundData | undefined {
  return (
    find(resources, { alias: 'secrets', namespace, name }) ??
    find(resources, { alias: 'referencedSecrets', namespace, name })
  );
}

function find(
  resources: Resources,
  source: FileSource & { alias: 'secrets' | 'referencedSecrets' | 'referencedConfigMaps' },
): FoundData | undefined {
  const object = resources[source.alias].find(source.namespace, source.name);
  return object && { data: object.data ?? {}, source };
}

function publish(instance: Instance, kind: FileKind, { pem, source, ...failure }: FileContent): SecretFile {
  if (!pem || !source) return failure;
  const full = identifier(source.namespace, source.name);
  // File names are limited to 255 bytes.
  const file = `${full.length <= 200 ? full : `${full.slice(0, 120)}_${sha256(full)}`}.${kind}.pem`;
  return { path: publishFile(instance, file, pem, source) };
}

/** If HAProxy refuses the file, its source is quarantined instead of the object that uses it. */
export function publishFile({ shared }: Instance, file: string, pem: string, source: FileSource | undefined): string {
  shared.publish('secret-file', file, pem);
  if (source) shared.publish('secret-file source', file, source);
  return `secrets/${file}`;
}
