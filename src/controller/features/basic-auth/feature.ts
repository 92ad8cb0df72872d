import type { Feature } from '../feature.js';
import { ANNOTATIONS, type Settings } from './annotations.js';
import { basicAuthOf, checkUsers, claimUserlist } from './userlists.js';

export const BASIC_AUTH = {
  annotations: ANNOTATIONS,
  planIngress(settings: Settings, { instance, rank }) {
    const { users } = checkUsers(instance, settings);
    if (users) claimUserlist(instance, users, rank);
    return users && { users };
  },
  objectPolicy(settings: Settings, instance) {
    const basicAuth = basicAuthOf(instance, settings);
    return basicAuth && { basicAuth };
  },
  origin: 'auth-secret',
  reason: 'basic-auth',
  rules({ basicAuth, satisfiesAny, externalAuth, parentKind, followsPassword }) {
    const alternative = satisfiesAny && (externalAuth ? 'later' : 'earlier');
    const restoresHeader = followsPassword === true || parentKind === 'listenerset';
    const savesHeader = parentKind !== undefined;
    return basicAuth && [{ snippet: 'backend-auth', args: { ...basicAuth, alternative, restoresHeader, savesHeader } }];
  },
  // A userlist is a section of its own.
  needsOwnSection: ({ basicAuth }) => basicAuth?.userlist !== undefined,
  accessRules: ({ basicAuth }) => basicAuth && [{ type: 'basic authentication', status: 401 }],
  failure: ({ basicAuth }) =>
    basicAuth && !basicAuth.userlist ? { status: 403, cause: 'basic authentication has no usable Secret' } : undefined,
} satisfies Feature;
