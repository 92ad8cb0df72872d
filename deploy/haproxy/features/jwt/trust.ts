// Finds the issuer and the keys of an Ingress or a route while it is planned, and publishes them for its backends.
import { sha256, toJson } from 'rendergate';
import { planningOf } from '../../common/cells.js';
import { type Instance, rejectAccessRule } from '../../common/instance.js';
import { requireScript } from '../../common/lua.js';
import { blocking, MISSING, type Prerequisite } from '../../common/prerequisites.js';
import { type Annotation, fieldOfRow } from '../../values/annotation.js';
import { PREFIX } from '../../values/prefixes.js';
import type { Settings as BasicAuthSettings } from '../basic-auth/annotations.js';
import { isAcmeSolver } from '../external-auth/policy.js';
import type { Unresolved } from '../feature.js';
import { ANNOTATIONS, type Settings } from './annotations.js';
import { JWKS_KEY, type PublicKey, readSecretKeys } from './keys.js';
import type { Trust } from './model.js';
import { fetchKeys, providersOf } from './providers.js';

type AllSettings = Settings & BasicAuthSettings & { satisfy?: boolean };

type Source = { issuer: string; keys: PublicKey[] };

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

export function isRequested(instance: Instance, settings: Settings): boolean {
  if (settings.blocked || OPTIONS.every((option) => settings[option] === undefined)) return false;
  // A certificate authority has no token, so the operator's default annotations do not apply to cert-manager's solver.
  const own = instance.item.metadata.annotations ?? {};
  return OPTIONS.some((option) => own[PREFIX + ANNOTATIONS[option].name]) || !isAcmeSolver(instance);
}

/** Undefined if the keys cannot be used. */
export function trustOf(instance: Instance, settings: Settings): Trust | undefined {
  if (conflictOf(instance, settings)) return undefined;
  return instance.shared.select(planningOf(instance).group, 'jwt-trust', trustKey(instance, settings));
}

export function publishTrust(settings: Settings, instance: Instance): Unresolved | undefined {
  if (!isRequested(instance, settings)) return undefined;
  const { jwtProvider } = settings;
  const source =
    conflictOf(instance, settings) ??
    (jwtProvider === undefined ? fromSecret(instance, settings) : fromProvider(instance, jwtProvider));
  if ('reason' in source) return report(instance, source);
  const { shared } = instance;
  const keys = source.keys.map(({ pem, ...key }) => {
    const name = `jwt-${sha256(pem).slice(0, 32)}.pub`;
    shared.publish('secret-file', name, pem);
    return { ...key, file: planningOf(instance).directory + name };
  });
  shared.publish('jwt-trust', trustKey(instance, settings), { issuer: source.issuer, keys });
  requireScript(shared, 'jwt.lua');
  return undefined;
}

function trustKey({ renderSubject }: Instance, { jwtProvider, jwtSecret, jwtIssuer }: Settings): string {
  return jwtProvider ?? toJson([renderSubject.namespace, jwtSecret, jwtIssuer]);
}

function report(instance: Instance, { row, reason, fix, prerequisite }: Problem): Unresolved {
  const field = fieldOfRow(instance, row);
  rejectAccessRule(instance, field, reason, { fix, prerequisite });
  return { field, message: `${reason}, so requests get a 403; ${fix}` };
}

/** What the annotations and the settings alone rule out. */
function conflictOf({ extraContext }: Instance, settings: AllSettings): Problem | undefined {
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
  if (authSecret && !satisfy)
    return { row, reason: 'needs the Authorization header, and so does auth-secret', fix: 'remove one of them' };
  if (extraContext.lua) return undefined;
  const fix = 'ask the operator to set extraContext.lua to true';
  return { row, reason: 'needs Lua, which is off in this cluster', fix };
}

function fromProvider({ extraContext, http }: Instance, name: string): Source | Problem {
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

function fromSecret({ resources, renderSubject }: Instance, settings: Settings): Source | Problem {
  const { jwtSecret: name = '', jwtIssuer: issuer = '' } = settings;
  const { namespace } = renderSubject;
  const row = ANNOTATIONS.jwtSecret;
  const secret = resources.secrets.find(namespace, name) ?? resources.referencedSecrets.find(namespace, name);
  if (!secret) return { row, reason: `Secret ${name} is missing`, fix: 'create it', prerequisite: MISSING };
  const data = secret.data ?? {};
  const keys = readSecretKeys(data);
  if (!('cause' in keys)) return { issuer, keys };
  return {
    row,
    reason: `Secret ${name} ${keys.cause}`,
    fix: `store RSA or ECDSA public keys in it, as ${JWKS_KEY} or as PEM files`,
    prerequisite: Object.values(data).some(Boolean) ? blocking('update the Secret', 'refer to it') : MISSING,
  };
}
