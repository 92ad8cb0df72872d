import type { AccessRule, SafeText, TrafficAction, TrafficFailure } from 'rendergate';
import type { LogFormat, Policy, Rule } from '../backend/model.js';
import type { Rank } from '../common/cells.js';
import type { Instance } from '../common/instance.js';
import type { Annotation, SettingsOf } from '../values/annotation.js';
import type { Filter, Filters } from './filter.js';

/** One backend of an Ingress. */
export interface BackendContext {
  instance: Instance;
  name: string;
  /** Turns a result of `parseVariables` into a log format. */
  format: (parts: string[]) => LogFormat;
  /** The paths that lead to the backend. */
  paths: () => string[];
  /** One for each of `Policy.paths`. */
  routes: { regex?: string | undefined }[];
}

/** What features add to the plan of an Ingress. */
export type IngressFacts = {
  /** It asks for a password or a login, and no annotation decides about a redirect to HTTPS. */
  hasLogin?: true;
  /** `proxy-next-upstream` has `non_idempotent`. */
  repeatsAnyMethod?: true;
  /** The name of its affinity cookie. */
  sessionCookie?: string;
  /** The Secret of its basic authentication, if that has usable users. */
  users?: { secret: string; format: string };
};

/** An Ingress whose rules are read, while it is planned. */
export interface PlannedIngress {
  instance: Instance;
  rank: Rank;
  /** No annotation applies to a `solver`, which answers ACME challenges. */
  backends: { service: string; solver?: true }[];
}

/** What the rules of a backend need besides its policy. */
export interface RuleContext {
  /** The text of the extension point `extra-backend`. */
  extra: SafeText;
  /** The internal proxy's backend for HTTPS. */
  tlsBackend: string | undefined;
}

/** Why an object's requests are refused, for the status of a route. The feature has recorded an Event. */
export interface Unresolved {
  field: string;
  message: string;
}

/**
 * An entry of the table of features. The front ends call every function for every object or backend, so each must
 * return undefined at once if its feature is not in use.
 */
export interface Feature {
  /** By the key of the setting. */
  annotations?: Record<string, Annotation>;
  /** By type. */
  filters?: Record<string, Filter>;

  /** While an Ingress or a route is planned: publishes the scripts and files that its rules need. */
  publish?(settings: SettingsOf<object>, instance: Instance): Unresolved | undefined;
  /** While an Ingress that is no canary is planned: publishes its claims, and returns what other components need to know. */
  planIngress?(settings: SettingsOf<object>, ingress: PlannedIngress): IngressFacts | undefined;
  /** Translates annotations for all backends of an Ingress or a route. */
  objectPolicy?(settings: SettingsOf<object>, instance: Instance): Policy | undefined;
  /** Translates annotations for one backend of an Ingress. */
  backendPolicy?(settings: SettingsOf<object>, backend: BackendContext): Policy | undefined;
  /** Translates the filters of one backend of a route. */
  filterPolicy?(filters: Filters): Policy | undefined;
  /** The bytes that the filters add to each message. They must fit in HAProxy's buffer. */
  addedBytes?(filters: Filters): { request?: number; response?: number } | undefined;

  /** The annotations and filters that can cause the rules, for the comment in a profile. */
  origin?: string;
  /** The `reason` in the access log of a request that the rules end. */
  reason?: string;
  /** The lines of the backend, or of its profile. */
  rules?(policy: Policy, context: RuleContext): Rule[] | undefined;
  /**
   * No change of the rules can keep a client from a Pod, so new Pods need not wait for their reload. Limits on rates and
   * sizes protect capacity, and are neutral too.
   */
  isAccessNeutral?: true;
  /** Whether the rules have something that a `defaults` section cannot hold, so that no profile can be used. */
  needsOwnSection?(policy: Policy): boolean;

  // These four declare the backend's behaviour, for traffic impacts and `explain --url`.
  accessRules?(policy: Policy): AccessRule[] | undefined;
  actions?(policy: Policy): TrafficAction[] | undefined;
  /** Why every request fails. */
  failure?(policy: Policy): TrafficFailure | undefined;
  /** Whether the proxy answers every request itself, so that the backend needs no servers. */
  answersAll?(policy: Policy): boolean | undefined;
}
