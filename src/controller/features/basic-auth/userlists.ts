// Basic authentication of an Ingress or a route. HAProxy computes a hash for every user of every userlist when it loads.
// So the objects that name one Secret share a userlist, which the oldest writes, and a namespace has a budget.
import { identifier, parseOnce, sha256, sortBy } from 'rendergate';
import { planningOf, type Rank } from '../../common/cells.js';
import { type Instance, rejectAccessRule, SAME_IN_NGINX, warn } from '../../common/instance.js';
import type { Secret } from '../../common/kubernetes.js';
import { requireScript } from '../../common/lua.js';
import { blocking, MISSING, type Prerequisite } from '../../common/prerequisites.js';
import { fieldOfRow } from '../../values/annotation.js';
import type { IngressFacts } from '../feature.js';
import { ANNOTATIONS, type Settings } from './annotations.js';
import { costlyTotal, MAX_COSTLY_TOTAL, readUsers, type Users, usersMap } from './htpasswd.js';
import type { BasicAuth, Userlist } from './model.js';

/** A Secret in the object's namespace that has usable users. */
export type UsersSource = NonNullable<IngressFacts['users']>;

declare module '../../common/cells.js' {
  interface PlanningCells {
    /** The claims to write a userlist, by its name. */
    userlist: Rank;
    /** The userlists of a namespace that have costly hashes, by name. */
    [costlyUserlists: `costly userlists of ${string}`]: { name: string; cost: number; rank: Rank };
  }
}

interface UsersProblem {
  reason: string;
  fix: string;
  isMissing?: true;
  prerequisite?: Prerequisite;
}

function isRequested({ blocked, authType, authSecret }: Settings): boolean {
  return !blocked && Boolean(authType ?? authSecret);
}

function sourceOf({ renderSubject: { namespace } }: Instance, settings: Settings): UsersSource {
  const { authSecret = '', authSecretType: format = 'auth-file' } = settings;
  return {
    secret: authSecret.startsWith(`${namespace}/`) ? authSecret.slice(namespace.length + 1) : authSecret,
    format,
  };
}

/** A userlist with all that its users derive from it. */
interface ParsedUserlist extends Userlist, Users {
  map: string;
  cost: number;
}

/** @param id The `identifier` of the Secret. */
function parseUsers(data: Secret['data'], id: string, format: string, hasLua: boolean) {
  const read = readUsers(data ?? {}, format, hasLua);
  if ('problem' in read) return read;
  const map = usersMap(read.users);
  // A changed map must get a new name. Updated at run time, it would cache the verdicts of the old userlist as its own.
  const fileName = `${id.slice(0, 200)}.${sha256(id + map).slice(0, 8)}.users.map`;
  return { ...read, map, fileName, cost: costlyTotal(read.users) };
}

function readUserlist(instance: Instance, { secret, format }: UsersSource): ParsedUserlist | UsersProblem {
  const { resources, extraContext } = instance;
  const { namespace } = instance.renderSubject;
  if (!secret) return { reason: 'needs the annotation auth-secret', fix: 'add auth-secret, or remove auth-type' };
  if (secret.includes('/'))
    return { reason: 'names a Secret in another namespace', fix: `copy the Secret to ${namespace}` };
  const found = resources.secrets.find(namespace, secret) ?? resources.referencedSecrets.find(namespace, secret);
  if (!found) return { reason: `Secret ${secret} of auth-secret is missing`, fix: 'create it', isMissing: true };
  const hasLua = extraContext.lua === true;
  const id = identifier(namespace, secret);
  const read = parseOnce(parseUsers, found.data, id, format, hasLua);
  if ('problem' in read) {
    const prerequisite = read.isEmpty ? MISSING : blocking('update the Secret', 'refer to it');
    return { reason: `Secret ${secret} ${read.problem}`, fix: read.fix, prerequisite };
  }
  const { group, directory } = planningOf(instance);
  const { fileName, ...parsed } = read;
  return { name: `${id}:${format}:${group}`, namespace, ...parsed, file: hasLua ? directory + fileName : undefined };
}

/** For the planning components. Reports a Secret that cannot be used, and returns it as `problem`. */
export function checkUsers(
  instance: Instance,
  settings: Settings,
): { users?: UsersSource; problem?: { field: string; message: string } } {
  if (!isRequested(settings)) return {};
  const users = sourceOf(instance, settings);
  const result = readUserlist(instance, users);
  if (!('reason' in result)) {
    reportSkipped(instance, users, result);
    return { users };
  }
  const { reason, fix, isMissing, prerequisite } = result;
  const field = fieldOfRow(instance, settings.authSecret ? ANNOTATIONS.authSecret : ANNOTATIONS.authType);
  const expected = 'a Secret in the same namespace with bcrypt, apr1, SHA-crypt or MD5-crypt hashes';
  if (isMissing) warn(instance, 'AuthSecretMissing', `${reason}, so requests get a 403`, SAME_IN_NGINX);
  else rejectAccessRule(instance, field, reason, { expected, fix, prerequisite });
  return { problem: { field, message: `${reason}, so requests get a 403; ${fix}` } };
}

function reportSkipped(instance: Instance, { secret }: UsersSource, { skipped }: Users): void {
  const [first] = skipped;
  if (!first) return;
  const who = skipped.length === 1 ? 'that user gets' : `that user and ${skipped.length - 1} more get`;
  warn(instance, 'AuthUserSkipped', `Secret ${secret} ${first.problem}, so ${who} a 401; ${first.fix}`);
}

/** Claims the userlist and publishes its map. The object's plan must have `source` and `rank`. */
export function claimUserlist(instance: Instance, source: UsersSource, rank: Rank): void {
  const userlist = readUserlist(instance, source);
  if ('reason' in userlist) return;
  const { shared } = instance;
  const { name, namespace, cost, map, file } = userlist;
  shared.publish('userlist', name, rank, { rank, title: null });
  if (cost > 0) shared.publish(`costly userlists of ${namespace}`, name, { name, cost, rank }, { rank, title: null });
  if (!file) return;
  shared.publish('secret-file', file.slice(file.indexOf('/') + 1), map);
  requireScript(shared, 'basic-auth.lua');
}

/** The oldest claims get the budget. */
function isWithinBudget(instance: Instance, { name, namespace, cost }: ParsedUserlist): boolean {
  if (cost === 0) return true;
  const claims = instance.shared.selectValues(planningOf(instance).group, `costly userlists of ${namespace}`);
  let left = MAX_COSTLY_TOTAL;
  for (const claim of sortBy(claims, ({ rank }) => rank)) {
    if (claim.cost > left) continue;
    if (claim.name === name) return true;
    left -= claim.cost;
  }
  return false;
}

/** Undefined if the settings do not ask for basic authentication. */
export function basicAuthOf(instance: Instance, settings: Settings): BasicAuth | undefined {
  if (!isRequested(settings)) return undefined;
  const realm = settings.authRealm ?? 'Authentication required';
  const userlist = readUserlist(instance, sourceOf(instance, settings));
  if ('reason' in userlist) return { realm, userlist: undefined };
  if (isWithinBudget(instance, userlist)) return { realm, userlist };
  rejectAccessRule(instance, fieldOfRow(instance, ANNOTATIONS.authSecret), 'the namespace has too many costly hashes', {
    expected: 'at most 32 users with bcrypt cost 10, or 64 with cost 9, in all Secrets of the namespace',
    fix: 'share a Secret, or hash the passwords again with htpasswd -nB -C 5 USER',
    ownChangesOnly: true,
    prerequisite: blocking('update or stop using a Secret', 'apply this change'),
  });
  return { realm, userlist: undefined };
}

/** The userlist that the object with this plan has to write, if any. */
export function ownUserlist(
  instance: Instance,
  plan: { users?: UsersSource | undefined; rank: Rank } | undefined,
): Userlist | undefined {
  const userlist = plan?.users && readUserlist(instance, plan.users);
  if (!userlist || 'reason' in userlist) return undefined;
  const isOldest = instance.shared.select(planningOf(instance).group, 'userlist', userlist.name) === plan.rank;
  return isOldest && isWithinBudget(instance, userlist) ? userlist : undefined;
}
