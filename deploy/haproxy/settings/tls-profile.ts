import { type Directives, type ExtraContext, invalidSetting } from '../common/settings.js';
import { oneOf, readFields } from './fields.js';

const VERSIONS = ['TLSv1.2', 'TLSv1.3'];
const GCM = ['AES128-GCM-SHA256', 'AES256-GCM-SHA384'];
const AEAD = [...GCM, 'CHACHA20-POLY1305'];
const CBC = ['AES128-SHA256', 'AES128-SHA', 'AES256-SHA'];
const withEcdhe = (names: string[]): string[] => names.flatMap((name) => [`ECDHE-ECDSA-${name}`, `ECDHE-RSA-${name}`]);

// OpenSSL skips a name that it does not know. HAProxy notices a list without any cipher only when it loads a
// certificate, and would then blame that certificate's owner. So only these names are accepted.
const knownCiphers = (): string[] => [
  ...withEcdhe([...AEAD, ...CBC, 'AES256-SHA384']),
  ...[...AEAD, ...CBC, 'AES256-SHA256'].map((name) => `DHE-RSA-${name}`),
  ...GCM,
  ...CBC,
  'AES256-SHA256',
];
const CIPHER_SUITES = ['TLS_AES_128_GCM_SHA256', 'TLS_AES_256_GCM_SHA384', 'TLS_CHACHA20_POLY1305_SHA256'];

const profiles = (): Record<string, ExtraContext['tlsProfile']> => ({
  default: {},
  intermediate: { ciphers: withEcdhe(AEAD) },
  modern: { minVersion: 'TLSv1.3' },
});

/** The global directives for extraContext.tlsProfile. They apply to every socket that terminates TLS. */
export function tlsDirectives({ tlsProfile, global }: ExtraContext): Directives {
  const { name = 'default', ...overrides } = readFields('tlsProfile', tlsProfile, {
    name: oneOf(Object.keys(profiles())),
    minVersion: oneOf(VERSIONS),
    maxVersion: oneOf(VERSIONS),
    ciphers: { each: oneOf(knownCiphers()) },
    cipherSuites: { each: oneOf(CIPHER_SUITES) },
  });
  const profile = profiles()[name];
  const { minVersion, maxVersion, cipherSuites = [] } = { ...profile, ...overrides };
  const ciphers = (overrides.ciphers?.length ? overrides : profile)?.ciphers ?? [];
  if (minVersion && maxVersion && maxVersion < minVersion) {
    throw invalidSetting('tlsProfile.maxVersion', maxVersion, `raise it, or lower the minVersion of ${minVersion}`);
  }
  const versions = `ssl-min-ver ${minVersion ?? 'TLSv1.2'}${maxVersion ? ` ssl-max-ver ${maxVersion}` : ''}`;
  const directives = {
    ...((minVersion ?? maxVersion) && { 'ssl-default-bind-options': `${versions} no-tls-tickets` }),
    ...(ciphers.length > 0 && { 'ssl-default-bind-ciphers': ciphers.join(':') }),
    ...(cipherSuites.length > 0 && { 'ssl-default-bind-ciphersuites': cipherSuites.join(':') }),
  };
  const clash = Object.keys(global ?? {}).find((line) => Object.hasOwn(directives, line.split(' ')[0] ?? ''));
  if (clash) throw new Error(`extraContext.tlsProfile and extraContext.global both set ${clash}; remove one of them`);
  return directives;
}
