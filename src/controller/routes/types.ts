import type { ClientIdentity, ServiceRef } from '../backend/model.js';
import type { Rank } from '../common/cells.js';
import type { HttpRoute, ParentReference } from '../common/gateway-api.js';
import type { Instance } from '../common/instance.js';
import type { RouteProblem } from '../common/problems.js';
import type { UsersSource } from '../features/basic-auth/userlists.js';
import type { Filters } from '../features/filter.js';
import type { LoginRedirect } from '../features/https/login.js';
import type { ParentAccess } from '../gateway/access/types.js';
import type { ListenerSource } from '../gateway/index/lookup.js';
import type { Listener, ParentPlan } from '../gateway/types.js';
import type { Copy } from './copies.js';
import type { Expression } from './regex/expression.js';

export type RouteInstance = Instance<HttpRoute>;

/** A validated HTTPRoute. If a programmed listener serves it, the component `httproute` publishes it in two parts. */
export type RoutePlan = {
  /** As `routeRank` returns it. Among equal matches, the smallest rank wins. */
  rank: Rank;
  sites: RouteSite[];
  /** In the order of `spec.rules`. */
  rules: RouteRule[];
  /** Sorted by name. */
  backends: RouteBackend[];
  /** The only backend answers 403. */
  blocked?: true;
  users?: UsersSource;
  /** The extra class whose default access rules it gets. */
  defaultsOf?: string;
  /** It is an ACME solver that the rules of its parents and the default rules leave out, so it takes only challenges. */
  isExemptSolver?: true;
  /** Set if it may ask for a password or a login over plain HTTP: the different redirects of its Gateways. `null` turns them off. */
  loginRedirects?: (LoginRedirect[] | null)[];
};

/** The part of a plan that the backends need. It has no listeners, so a new one does not run them. */
export type BackendsPlan = Pick<
  RoutePlan,
  'rank' | 'backends' | 'blocked' | 'users' | 'defaultsOf' | 'isExemptSolver' | 'loginRedirects'
> & {
  /** One for each copy of the backends. */
  sites: Copy[];
  /** An expression for a path ignores case. */
  ignoresCase?: true;
};

/** `listener` is a listener's id. `hostname` is what the route and the listener have in common; `*` is any host. */
export type RouteSite = Copy & {
  listener: string;
  hostname: string;
  /** Set if `hostname` is the listener's own: the route's hostname that includes it, which decides the precedence. */
  routeHostname?: string;
  /** The listener requires a client certificate. Only `requiredProtection` needs to know. */
  verifiesClients?: true;
};

/** `field` is the rule's place in the route. Neither list is empty. */
export type RouteRule = { field: string; matches: RouteMatch[]; targets: RouteTarget[] };

export type RouteMatch = {
  /** As `pathKey` returns it. A prefix ends in "/", so that it matches whole path elements. */
  path: string;
  exact: boolean;
  /** The whole path has to match it. `path` is then a prefix of all such paths. */
  regex?: Expression;
  /** With `regex`: it counts like a prefix of this length, instead of coming before all prefixes. */
  precedence?: number;
  method?: string;
  /** Unique lowercase names, sorted. Values are compared exactly, and have no control character other than a tab. */
  headers?: NameValue[];
  /** Unique names, sorted. Values are as the route has them, not percent-encoded. */
  query?: NameValue[];
};

/** With `regex`, `value` is its source. */
export type NameValue = { name: string; value: string; regex?: Expression };

/** `backend` is an index in `RoutePlan.backends`, unique in its rule. `weight` is 0 only for one that keeps its sessions. */
export type RouteTarget = { backend: number; weight: number };

/** It has the fields of `Copy` only in the result of `backendCopies`. */
export type RouteBackend = Copy & {
  name: string;
  /** The route may use this Service, and it exists. Without it, the backend redirects or answers 500. */
  service?: ServiceRef;
  /** The Services that it stands in for, because they are missing or not granted. */
  missing?: ServiceRef[];
  /** What `readFilters` returned. */
  filters?: Filters;
};

export type RouteFindings = {
  /** Why no rule is served. Unless `isHeld`, no parent accepts the route. */
  rejection: RouteProblem[];
  /** The route keeps its matches and refuses their requests, because it restricts access. */
  isHeld?: boolean;
  /** Its annotations refuse all requests. */
  isBlocked?: boolean;
  /** The names or fields of the invalid rules. */
  dropped: string[];
  /** Why they are invalid. */
  invalid: RouteProblem[];
  unresolved: RouteProblem[];
  /** The fields without which a rule is served. */
  ignored: RouteProblem[];
};

/** An entry of `spec.parentRefs`, with the namespace, the listeners and the Gateway of the object that it names. */
export type ServedParent = ParentPlan & { field: string; parentRef: ParentReference; source: ListenerSource<Listener> };

/** `listeners` are those of `listenersForRoute`. */
export type RouteParent = ServedParent & { listeners: Listener[] };

/** The listeners of one parent that accept the route, or why none does. */
export type Attachment = {
  parentRef: ParentReference;
  listeners: {
    id: string;
    programmed: boolean;
    hostnames: string[];
    identity?: ClientIdentity;
    access?: ParentAccess[];
    /** Set if it belongs to a shared Gateway, or to a ListenerSet of one: the class whose address it has. */
    sharedWith?: { extraClass: string | undefined };
  }[];
  refusal?: RouteProblem;
  /** Names the listeners or hostnames on which the route is accepted but not served. */
  omission?: string | undefined;
};
