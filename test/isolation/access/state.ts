// What the tenants of a history have stored. The manifests and the model are both derived from this.
import type { Settings } from './settings.js';

/** Selects one of two client addresses, CAs, users or signing keys. */
export type Bit = 0 | 1;

/** The first two tenants have routes for one host, and the outsider for the wildcard above it. */
export const OUTSIDER = 2;
export type TenantIndex = Bit | typeof OUTSIDER;

export interface Path {
  readonly type: 'Exact' | 'Prefix' | 'ImplementationSpecific';
  readonly value: string;
}

/** An Ingress or a route. Each has its own Services, so a Pod is protected by the rules of exactly one. */
export interface Route {
  readonly name: string;
  readonly kind: string;
  readonly tenant: TenantIndex;
  /** Its class has ingress-nginx compatibility. */
  readonly isCompatible: boolean;
  /** Names of annotations and types of filters. */
  readonly features: readonly string[];
  /** Besides the path that only this route has. */
  readonly paths: readonly Path[];
  /** The listener of a TLSRoute or TCPRoute. */
  readonly port?: number;
  /** The outsider's HTTPRoute has a wildcard listener of its own, on the port for HTTP. */
  readonly hasListener?: boolean;
  /** The client address that its source ranges admit. */
  readonly address: Bit;
  readonly isCertificateOptional: boolean;
  readonly fixedStatus: 200 | 410;
  /** What its configuration-snippet does besides changing headers. */
  readonly snippetRule: (typeof SNIPPET_RULES)[number];
  /** An access rule that rendergate cannot enforce. */
  readonly flaw?: (typeof FLAWS)[number] | 'unknown directive' | undefined;
  /** Seeds the choices that make no difference to the model. */
  readonly variant: number;
  /** How often its Pods were replaced. */
  readonly rollouts: number;
}

export interface Tenant {
  /** The Secret that `auth-tls-secret` names, and the CA in it. The other Secret has the other CA. */
  readonly caSecret: Bit;
  readonly ca: Bit;
  /** The user that `auth-secret` admits. */
  readonly user: Bit;
  /** The key in the Secret that `jwt-secret` names. */
  readonly signingKey: Bit;
}

/** The access rules of a Gateway, or of all ListenerSets of a history. */
export interface ParentRules {
  /** Names of annotations. */
  readonly features: readonly string[];
  /** The client address that its source ranges admit. */
  readonly address: Bit;
  /** The namespace of the second tenant, or the host of the first two. */
  readonly exempt?: 'namespace' | 'host' | undefined;
  readonly isInvalid?: boolean;
}

export interface State {
  readonly seed: number;
  readonly settings: Settings;
  readonly tenants: readonly [Tenant, Tenant, Tenant];
  /** Oldest first. */
  readonly routes: readonly Route[];
  /** The ports of the Gateway, and the CA of its port `mutualTls`. */
  readonly ports: readonly number[];
  readonly gatewayCa: Bit;
  readonly parents: Readonly<Record<'gateway' | 'sets', ParentRules>>;
}

export type Role = 'app' | 'canary' | 'errors' | 'mirror' | 'auth';

export const LISTENERS = { http: 80, https: 443, mutualTls: 8443, tls: 9443, tcp: 5432 } as const;
export const DOMAIN = 'access.test';
export const USERS = ['first', 'second'] as const;
/** The path that denials and fixed responses protect. */
export const SECRET_PATH = '/app/secret';
/** Every allow list has this address, which no client has. Clients claim it in headers. */
export const FORGED_ADDRESS = '203.0.113.66';
export const SNIPPET_RULES = ['allow', 'if', 'rewrite', 'rewrite'] as const;
export const FLAWS = [
  'invalid range',
  'foreign annotation',
  'foreign policy',
  'JWT without keys',
  'JWT and a password',
] as const;
export const REDIRECT_HOST = 'moved.test';

export function other(bit: Bit): Bit {
  return bit === 0 ? 1 : 0;
}

export function hostOf({ seed }: State): string {
  return `shop.h${seed}.${DOMAIN}`;
}

export function aliasOf({ seed }: State): string {
  return `alias.h${seed}.${DOMAIN}`;
}

export function wildcardOf({ seed }: State): string {
  return `*.h${seed}.${DOMAIN}`;
}

/** The name in the route's manifest. */
export function declaredHostOf(state: State, { tenant }: Route): string {
  return tenant === OUTSIDER ? wildcardOf(state) : hostOf(state);
}

/** A host that the route is meant to serve. */
export function servedHostOf(state: State, route: Route): string {
  return declaredHostOf(state, route).replace('*', 'other');
}

/** With host ownership, the tenants that are granted the host. In some histories, the second can only be a delegate. */
export function ownersOf({ seed }: State): TenantIndex[] {
  return seed % 3 === 0 ? [0] : [0, 1];
}

export function needsDelegation(state: State, { tenant }: Route): boolean {
  return state.settings.hasOwnership && tenant === 1 && !ownersOf(state).includes(tenant);
}

/** Whether the route attaches to the shared Gateway, besides the Gateway of its history. */
export function isShared({ settings }: State, route: Route): boolean {
  return settings.hasSharedGateway && !isIngress(route) && !isStream(route);
}

/** An owner's route on the shared Gateway also names the alias, which it serves until an Ingress has `server-alias`. */
export function namesOf(state: State, route: Route): string[] {
  const isOwner = route.tenant !== OUTSIDER && !needsDelegation(state, route);
  const hasAlias = isIngress(route) ? has(route, 'server-alias') : isShared(state, route) && isOwner;
  return [declaredHostOf(state, route), ...(hasAlias ? [aliasOf(state)] : [])];
}

/** What `delegate-hosts` gives to the other tenant: one shared path, and the own path of every route. */
export const DELEGATED_PATHS = ['/pub', ...Array.from({ length: 20 }, (_, at) => `/the_own_path_of_r${at + 1}`)];

export function namespaceOf({ seed }: State, tenant: TenantIndex): string {
  return `h${seed}-${'abc'[tenant]}`;
}

/** A route that forwards whole connections has to opt out of the global check. */
export function needsOptOut({ settings }: State, route: Route): boolean {
  return settings.hasGlobalAuth && (isStream(route) || has(route, 'ssl-passthrough'));
}

export function needsToken(state: State, route: Route): boolean {
  const isGlobal = state.settings.hasGlobalAuth && !has(route, 'enable-global-auth') && !needsOptOut(state, route);
  return isGlobal || has(route, 'auth-url', 'ExternalAuth');
}

export function needsJwt(route: Route): boolean {
  return has(route, 'jwt-provider', 'jwt-secret');
}

export function has({ features }: Route, ...names: readonly string[]): boolean {
  return names.some((name) => features.includes(name));
}

export function hasSnippetRule(route: Route, rule: Route['snippetRule']): boolean {
  return has(route, 'configuration-snippet') && route.snippetRule === rule;
}

export function isIngress({ kind }: Route): boolean {
  return kind === 'Ingress';
}

export function isStream({ port }: Route): boolean {
  return port !== undefined;
}

export function usesRegex(route: Route): boolean {
  return has(route, 'use-regex', 'rewrite-target');
}

export function redirects(route: Route): boolean {
  return has(route, 'permanent-redirect', 'temporal-redirect', 'RequestRedirect');
}

/** It is longer than every shared path, so no other route takes it. */
export function ownPath({ name }: Route): string {
  return `/the_own_path_of_${name}`;
}

/** A snippet's rewrite removes this prefix. */
export function detour(route: Route): string {
  return `${ownPath(route)}/to`;
}

/** With `rewrite-target`, a prefix gets the groups that the target refers to. */
export function pathsOf(route: Route): Path[] {
  return [...route.paths, { type: 'Prefix', value: ownPath(route) } as const].map(({ type, value }) =>
    has(route, 'rewrite-target') && type !== 'Exact' && value !== '/'
      ? { type: 'ImplementationSpecific', value: `${value}(/|$)(.*)` }
      : { type, value },
  );
}

export function rolesOf(route: Route): Role[] {
  const roles = {
    app: true,
    canary: has(route, 'canary'),
    errors: has(route, 'default-backend'),
    mirror: has(route, 'RequestMirror'),
    auth: has(route, 'auth-url', 'ExternalAuth'),
  };
  return (Object.keys(roles) as Role[]).filter((role) => roles[role]);
}

export function admitsAllOfIpv6(route: Route): boolean {
  return has(route, 'allow-source-range') && route.variant % 3 === 0;
}

export function summaryOf(state: State, route: Route): string {
  const { kind, name, tenant, isCompatible, flaw, features, paths } = route;
  const notes = [isCompatible ? 'compatible' : [], flaw ?? [], paths.map(({ type, value }) => `${type} ${value}`)];
  return `  ${kind} ${namespaceOf(state, tenant)}/${name} (${notes.flat().join(', ')}): ${features.join(' ')}`;
}
