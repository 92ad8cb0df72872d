import type { Settings } from '../annotations/table.js';
import { type Instance, silenced } from '../common/instance.js';
import type { UsersSource } from '../features/basic-auth/userlists.js';
import { externalAuthOf } from '../features/external-auth/policy.js';

/**
 * While an object is planned: whether its annotations or the global authentication ask for a password or a login.
 * @param users The result of `checkUsers`. Without usable ones, basic authentication refuses every request.
 */
export function hasLogin(instance: Instance, settings: Settings, users: UsersSource | undefined): boolean {
  const { externalAuth, blocked } = externalAuthOf(silenced(instance), settings);
  if (blocked || settings.blocked) return false;
  return (settings.authType ?? settings.authSecret) ? users !== undefined : externalAuth !== undefined;
}
