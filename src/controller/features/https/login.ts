// Where a host has HTTPS, a request over plain HTTP is redirected before any password or login.
import type { TrafficAction } from 'rendergate';
import type { Policy } from '../../backend/model.js';
import { type Instance, silenced } from '../../common/instance.js';
import { reportNewDefault } from '../../common/new-defaults.js';
import { PREFIX } from '../../values/prefixes.js';
import type { Settings as BasicAuthSettings } from '../basic-auth/annotations.js';
import type { UsersSource } from '../basic-auth/userlists.js';
import { externalAuthOf } from '../external-auth/policy.js';

export type LoginSettings = BasicAuthSettings & Parameters<typeof externalAuthOf>[1];

export const SSL_REDIRECT = `${PREFIX}ssl-redirect`;

export type LoginRedirect = {
  /** The hosts of the requests. `*` in a wildcard is any number of labels. Without a list, all are redirected. */
  hosts?: string[];
  /** Unless it is 443. */
  port?: number;
  /** Unless it is 308. */
  code?: number;
};

declare module '../../backend/model.js' {
  interface Policy {
    /** The first one that has the request's host applies. */
    loginRedirects?: LoginRedirect[] | undefined;
  }
  interface FeatureSnippets {
    'backend-login-redirect': { redirects: LoginRedirect[] } & Pick<Policy, 'usesForwardedHost'>;
  }
}

declare module '../../common/cells.js' {
  interface PlanningCells {
    /** It has one key while some object may redirect before a login. Only then do the frontends note a claim to HTTPS. */
    'login-redirect': true;
  }
}

/**
 * While an object is planned: whether its annotations or the global authentication ask for a password or a login.
 * @param users The result of `checkUsers`. Without usable ones, basic authentication refuses every request.
 */
export function hasLogin(instance: Instance, settings: LoginSettings, users: UsersSource | undefined): boolean {
  const { externalAuth, blocked } = externalAuthOf(silenced(instance), settings);
  if (blocked || settings.blocked) return false;
  return (settings.authType ?? settings.authSecret) ? users !== undefined : externalAuth !== undefined;
}

/** Part of planning an object. */
export function announceLoginRedirect({ shared }: Pick<Instance, 'shared'>): void {
  shared.publish('login-redirect', 'any', true);
}

/** Whether a route, Gateway or ListenerSet has `ssl-redirect: "false"`. No other value has an effect on those. */
export function keepsPlainHttp({ item }: Pick<Instance, 'item'>): boolean {
  return item.metadata.annotations?.[SSL_REDIRECT] === 'false';
}

/** A client sends a token without being asked for it, so a redirect would not protect that. */
export function asksForLogin({ blocked, basicAuth, externalAuth, furtherAuth }: Policy): boolean {
  if (blocked) return false;
  // Without its Secret, basic authentication refuses every request.
  if (basicAuth) return basicAuth.userlist !== undefined;
  return externalAuth !== undefined || Boolean(furtherAuth?.length);
}

export function loginRedirectActions(redirects: LoginRedirect[] = []): TrafficAction[] {
  return redirects.map(({ hosts, port, code = 308 }) => ({
    description: `redirect to HTTPS${port ? ` on port ${port}` : ''}`,
    status: code,
    scheme: 'http',
    except: '^\\S+ /[.]well-known/acme-challenge/',
    requestHosts: hosts,
  }));
}

/** @param isGrpc Its clients do not follow redirects. */
export function reportLoginRedirect(instance: Instance, isGrpc: boolean): void {
  reportNewDefault(instance, {
    effect: 'plain HTTP is now redirected to HTTPS before the password or login',
    step: `if clients need plain HTTP, set ${SSL_REDIRECT} to "false"`,
    closes: isGrpc,
  });
}
