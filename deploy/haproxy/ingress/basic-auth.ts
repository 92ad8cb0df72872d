import { identifier } from 'rendergate';
import { annotationField, type Settings } from '../annotations/read.js';
import { readUsers } from '../backend/htpasswd.js';
import type { BasicAuth, Userlist } from '../backend/model.js';
import { rejectAccessRule, warn } from '../common/instance.js';
import type { IngressInstance } from './types.js';

/** Undefined if the settings do not ask for basic authentication. */
export function basicAuthOf(instance: IngressInstance, settings: Settings): BasicAuth | undefined {
  if (settings.blocked || !(settings.authType || settings.authSecret)) return undefined;
  return { realm: settings.authRealm ?? 'Authentication required', userlist: readUserlist(instance, settings) };
}

function readUserlist(
  instance: IngressInstance,
  { authSecret, authSecretType = 'auth-file' }: Settings,
): Userlist | undefined {
  const { resources, renderSubject } = instance;
  const { namespace } = renderSubject;
  const reject = (reason: string, fix: string): undefined => {
    const field = annotationField(instance, authSecret ? 'authSecret' : 'authType');
    const expected = "a Secret in the Ingress's namespace with bcrypt, SHA-crypt or MD5-crypt hashes";
    rejectAccessRule(instance, field, reason, { expected, fix });
    return undefined;
  };
  if (!authSecret) return reject('needs the annotation auth-secret', 'add auth-secret, or remove auth-type');
  const name = authSecret.startsWith(`${namespace}/`) ? authSecret.slice(namespace.length + 1) : authSecret;
  if (name.includes('/')) return reject('names a Secret in another namespace', `copy the Secret to ${namespace}`);
  const secret = resources.secrets.find(namespace, name) ?? resources.referencedSecrets.find(namespace, name);
  if (!secret) {
    warn(instance, 'AuthSecretMissing', `Secret ${name} of auth-secret is missing, so requests get a 403`);
    return undefined;
  }
  const users = readUsers(secret.data ?? {}, authSecretType);
  if (!Array.isArray(users)) return reject(`Secret ${name} ${users.problem}`, users.fix);
  return { name: identifier(namespace, renderSubject.name, 'users0'), users };
}
