// Finds the issuers and the keys of an Ingress or a route while it is planned, and publishes them for its backends.
import { parseOnce, sha256, toJson } from 'rendergate';
import { spellingsOf } from '../../backend/trusted-headers.js';
import { planningOf } from '../../common/cells.js';
import { type Instance, rejectAccessRule, warn } from '../../common/instance.js';
import type { Secret } from '../../common/kubernetes.js';
import { requireScript } from '../../common/lua.js';
import { blocking, MISSING, type Prerequisite } from '../../common/prerequisites.js';
import { type Annotation, fieldOfRow } from '../../values/annotation.js';
import type { Settings as BasicAuthSettings } from '../basic-auth/annotations.js';
import type { Unresolved } from '../feature.js';
import { ANNOTATIONS, type Settings } from './annotations.js';
import { JWKS_KEY, type PublicKey, readSecretKeys } from './keys.js';
import type { TokenFormat, Trust } from './model.js';
import { isSamePlace, type Place } from './places.js';
import { fetchKeys, providersOf } from './providers.js';
import { DEFAULT_FORMAT, formatOf } from './token-formats.js';

type AllSettings = Settings & BasicAuthSettings & { satisfy?: boolean };

/** A provider or a Secret. */
interface Source {
  /** Equal for all objects that have these keys. */
  key: string;
  format: TokenFormat;
  /** What its clients get while only the other sources have keys. */
  consequence?: string;
  read(): Signer | Problem;
}

interface Signer {
  issuer: string;
  keys: PublicKey[];
}

interface Problem {
  row: Annotation;
  reason: string;
  fix: string;
  prerequisite?: Prerequisite;
}

/** Any of these closes the object, so that one without keys is not taken for protection. */
const OPTIONS = [
  'jwtProvider',
  'jwtSecret',
  'jwtIssuer',
  'jwtAudiences',
  'jwtScopes',
  'jwtClaims',
  'jwtClaimHeaders',
] as const;

export function isRequested(settings: Settings): boolean {
  return !settings.blocked && OPTIONS.some((option) => settings[option] !== undefined);
}

/** Leaves out the sources whose keys cannot be used. */
export function trustsOf(instance: Instance, settings: Settings): Trust[] {
  if (conflictOf(instance, settings)) return [];
  const { group } = planningOf(instance);
  return sourcesOf(instance, settings).flatMap(({ key }) => instance.shared.select(group, 'jwt-trust', key) ?? []);
}

export function placesOf(instance: Instance, settings: Settings): Place[] {
  const places = sourcesOf(instance, settings).map(({ format }) => format.place);
  return places.filter((place, index) => places.findIndex((other) => isSamePlace(other, place)) === index);
}

export function publishTrusts(settings: Settings, instance: Instance): Unresolved | undefined {
  if (!isRequested(settings)) return undefined;
  const conflict = conflictOf(instance, settings);
  if (conflict) return report(instance, conflict);
  const results = sourcesOf(instance, settings).map((source) => ({ source, found: source.read() }));
  const isClosed = results.every(({ found }) => 'reason' in found);
  const unresolved: Unresolved[] = [];
  for (const { source, found } of results) {
    if ('reason' in found) unresolved.push(report(instance, found, isClosed ? undefined : source.consequence));
    else publishTrust(instance, source, found);
  }
  // `routes` takes a returned problem for a refusal of every request.
  return isClosed ? unresolved[0] : undefined;
}

function publishTrust(instance: Instance, source: Source, signer: Signer): void {
  const { shared } = instance;
  const keys = signer.keys.map(({ pem, ...key }) => {
    const name = `jwt-${sha256(pem).slice(0, 32)}.pub`;
    shared.publish('secret-file', name, pem);
    return { ...key, file: planningOf(instance).directory + name };
  });
  shared.publish('jwt-trust', source.key, { ...source.format, issuer: signer.issuer, keys });
  requireScript(shared, 'jwt.lua');
}

function sourcesOf(instance: Instance, settings: Settings): Source[] {
  const { extraContext, renderSubject } = instance;
  const { jwtProvider: names, jwtSecret, jwtIssuer } = settings;
  if (names === undefined) {
    const key = toJson([renderSubject.namespace, jwtSecret, jwtIssuer]);
    return [{ key, format: DEFAULT_FORMAT, read: () => fromSecret(instance, settings) }];
  }
  return names.map((name) => ({
    key: name,
    format: formatOf(extraContext, name),
    consequence: `tokens of ${name} get a 401`,
    read: () => fromProvider(instance, name),
  }));
}

function report(instance: Instance, problem: Problem, consequence = 'requests get a 403'): Unresolved {
  const { row, reason, fix, prerequisite } = problem;
  const field = fieldOfRow(instance, row);
  rejectAccessRule(instance, field, reason, { fix, prerequisite }, consequence);
  return { field, message: `${reason}, so ${consequence}; ${fix}` };
}

/** What the annotations and the settings alone rule out. */
function conflictOf(instance: Instance, settings: AllSettings): Problem | undefined {
  const { jwtProvider, jwtSecret, jwtIssuer, jwtAudiences, authSecret, satisfy } = settings;
  const row = ANNOTATIONS[OPTIONS.find((option) => settings[option] !== undefined) ?? 'jwtProvider'];
  if (!jwtProvider && !jwtSecret)
    return { row, reason: 'needs jwt-provider or jwt-secret', fix: 'add one of them, or remove this annotation' };
  if (jwtProvider && (jwtSecret ?? jwtIssuer))
    return { row, reason: 'already gives the keys and the issuer', fix: 'remove jwt-secret and jwt-issuer' };
  if (jwtSecret && !jwtIssuer)
    return { row, reason: 'needs jwt-issuer', fix: 'set jwt-issuer to the iss of the tokens' };
  if (!jwtAudiences) {
    const reason = "needs jwt-audiences, or another application's tokens would pass";
    return { row, reason, fix: 'set jwt-audiences to the aud of the tokens' };
  }
  const places = placesOf(instance, settings);
  if (authSecret && !satisfy && places.some(({ type }) => type === 'bearer'))
    return { row, reason: 'needs the Authorization header, and so does auth-secret', fix: 'remove one of them' };
  const taken = places.find(({ type, name }) => type === 'header' && setsHeader(settings, name));
  if (taken) {
    const reason = `names ${taken.name}, which carries the provider's token`;
    return { row: ANNOTATIONS.jwtClaimHeaders, reason, fix: 'use another name' };
  }
  if (instance.extraContext.lua) return undefined;
  const fix = 'ask the operator to set extraContext.lua to true';
  return { row, reason: 'needs Lua, which is off in this cluster', fix };
}

function setsHeader({ jwtClaimHeaders = [] }: Settings, header: string): boolean {
  return jwtClaimHeaders.some(({ name }) => spellingsOf(name).hint === spellingsOf(header).hint);
}

function fromProvider({ extraContext, http }: Instance, name: string): Signer | Problem {
  const row = ANNOTATIONS.jwtProvider;
  const providers = providersOf(extraContext);
  const provider = providers.find((one) => one.name === name);
  if (!provider) {
    const names = providers.map((one) => one.name).join(', ');
    return {
      row,
      reason: `names no provider of this cluster, which has ${names || 'none'}`,
      fix: 'correct the name, or have the provider added',
      prerequisite: blocking('ask the operator to add it to extraContext.jwtProviders', 'apply this change'),
    };
  }
  const keys = http && fetchKeys(http, provider);
  if (keys) return { issuer: provider.issuer, keys };
  const fix = "the operator can find the cause in rendergate's log";
  return { row, reason: `the keys of provider ${name} have not been fetched`, fix, prerequisite: MISSING };
}

function fromSecret(instance: Instance, settings: Settings): Signer | Problem {
  const { resources, renderSubject } = instance;
  const { jwtSecret: name = '', jwtIssuer: issuer = '' } = settings;
  const { namespace } = renderSubject;
  const row = ANNOTATIONS.jwtSecret;
  const secret = resources.secrets.find(namespace, name) ?? resources.referencedSecrets.find(namespace, name);
  if (!secret) return { row, reason: `Secret ${name} is missing`, fix: 'create it', prerequisite: MISSING };
  const { keys, skipped } = parseOnce(readSecretKeys, secret.data);
  for (const cause of skipped)
    warn(instance, 'KeyIgnored', `jwt-secret: not every key is used: Secret ${name} ${cause}; remove the unused keys`);
  if (!('cause' in keys)) return { issuer, keys };
  return {
    row,
    reason: `Secret ${name} ${keys.cause}`,
    fix: `store RSA or ECDSA public keys in it, as ${JWKS_KEY} or as PEM files`,
    prerequisite: parseOnce(hasContent, secret.data) ? blocking('update the Secret', 'refer to it') : MISSING,
  };
}

function hasContent(data: Secret['data']): boolean {
  return Object.values(data ?? {}).some(Boolean);
}
