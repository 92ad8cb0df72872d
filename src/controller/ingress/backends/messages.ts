// Adds header changes and fixed responses to the backends of an Ingress, from its annotations and its hosts' snippets.
import { text, toJson, unique } from 'rendergate';
import { annotationField, type Settings } from '../../annotations/table.js';
import type { Backend, HeaderChange, Policy, Target } from '../../backend/model.js';
import { filterSpace } from '../../common/buffers.js';
import { ownerOf } from '../../common/claims.js';
import { rejectAccessRule, SAME_IN_NGINX, warn } from '../../common/instance.js';
import { isDenial, withRouteCase } from '../../features/fixed-responses/denials.js';
import { answersEverything, type FixedResponse, isRefusal, NO_RESPONSE } from '../../features/fixed-responses/model.js';
import { rewritesIn, type RewriteStep, type Snippet } from '../../features/nginx-snippets/model.js';
import { isSet, withOwnVariables } from '../../features/nginx-snippets/steps.js';
import type { AddressRule } from '../../features/source-ranges/feature.js';
import { formatterOf, headerChanges, type MessageRules, messageRulesOf } from '../../policy/message-rules.js';
import { byteLength } from '../../values/headers.js';
import { routeMatch, shadowing } from '../snippets/locations.js';
import { warnAboutOpenPaths } from '../paths/open-paths.js';
import { type RewriteRouter, rewriteRouter } from '../paths/rewrite-routes.js';
import { prefixesOf, usesRegex } from '../paths/route-patterns.js';
import {
  claimOf,
  digestOf,
  hostsOf,
  refusesClients,
  snippetOf,
  unroutedBackend,
  unroutedHosts,
} from '../snippets/server-snippets.js';
import { reportDifferences } from '../snippets/differences.js';
import { type HostSnippets, snippetRules } from '../snippets/rules.js';
import { withSnippetSettings } from '../snippets/settings.js';
import type { IngressInstance, IngressPlan } from '../types.js';

/** The server-snippet that applies to the paths of the Ingress, by host. Equal snippets have the same id. */
type ServerSnippets = Map<string, { id: string; snippet: Snippet }>;

type HostGroup = HostSnippets & { hosts: string[] };
type SnippetPolicy = MessageRules & { addressRules: AddressRule[] };

const SETTINGS = [
  'configurationSnippet',
  'serverSnippet',
  'requestHeaders',
  'responseHeaders',
  'denyPaths',
  'fixedResponses',
] as const;
// For all backends of an Ingress. These bound the work before the rules are printed and measured.
const MAX_RULES = 2500;
const MAX_VALUES_LENGTH = 1000000;
const TOO_LARGE = 'the header changes and fixed responses are too large for so many Services';

/** @param backends They start with those of `plan.backends`. */
export function withMessageRules(
  instance: IngressInstance,
  plan: IngressPlan,
  settings: Settings,
  backends: Backend[],
): Backend[] {
  warnAboutOpenPaths(instance, plan, settings);
  const servers = serverSnippetsOf(instance, plan, settings);
  if (!SETTINGS.some((name) => settings[name]) && servers.size === 0) return backends;

  const expressions = plan.hosts
    .filter(({ host }) => usesRegex(instance, plan.rank, host))
    .flatMap(({ routes }) => routes.filter(({ regex }) => regex !== undefined));
  const prefixes = settings.rewriteTarget ? unique(expressions.flatMap((route) => prefixesOf(route) ?? [])) : [];
  const space = filterSpace(instance.extraContext);
  let problem: string | undefined;
  const isTooLarge = ruleCounter();
  const refused: RewriteStep[] = [];
  const router = rewriteRouter(instance, plan, (step) => refused.push(step));
  const changed = backends.map((backend, index): Backend => {
    const { policy, upstream } = backend;
    if (problem || !upstream || policy.blocked || !isApplication(plan, index)) return backend;
    const groups = hostGroups(instance, plan, index, servers, settings, router);
    const rules = rulesOf(instance, settings, groups, upstream.target);
    const responses = [...rules.fixedResponses, ...denialsWithoutSlash(rules.fixedResponses, prefixes)];
    rules.fixedResponses = withRouteCase(responses, expressions.length > 0);
    if (isTooLarge(rules)) problem = TOO_LARGE;
    if (headerBytes(rules) > space) problem = `the annotations and snippets add more than ${space} bytes of headers`;
    const ofServers = groups.reduce((all, { server }) => ({ ...all, ...server?.settings }), {});
    const given = { ...ofServers, ...settings.configurationSnippet?.settings };
    return withSnippetSettings(instance, plan.backends[index], settings, given, {
      ...backend,
      policy: merged(withAuthVariables(policy, settings.configurationSnippet), rules),
    });
  });
  const policies = changed.map(({ policy }) => policy);
  if (instance.extraContext.migrationReport) reportDifferences(instance, plan, settings, servers, policies);
  if (problem) rejectMessageRules(instance, settings, problem);
  const served = problem
    ? backends.map((one, index) => (isApplication(plan, index) ? { ...one, policy: { blocked: true } } : one))
    : changed;
  const others = unrouted(instance, plan, settings, router);
  if (refused[0]) {
    const message = `a rewrite to ${refused[0].target} gets a 403 if the new path belongs to another Ingress or Service, or to none`;
    warn(instance, 'RewriteLeavesRoute', `${message}; use a redirect, or "break" in a configuration-snippet`);
  }
  return [...served, ...others];
}

/** The caller must close the backends. Without an annotation, the rules come from another Ingress's server-snippet. */
export function rejectMessageRules(instance: IngressInstance, settings: Settings, reason = TOO_LARGE): void {
  const setting = SETTINGS.find((name) => settings[name]);
  const field = setting ? annotationField(instance, setting) : 'spec.rules';
  rejectAccessRule(instance, field, reason, { fix: 'shorten them, or move some paths to another Ingress' });
}

/** Returns a function that adds up rules, and tells whether they exceed a limit. */
function ruleCounter(): (rules: Partial<SnippetPolicy>) => boolean {
  let count = 0;
  let length = 0;
  return ({ fixedResponses = [], requestHeaders = [], responseHeaders = [], addressRules = [] }) => {
    const values = [
      ...fixedResponses.map(({ body, location }) => body ?? location),
      ...[...requestHeaders, ...responseHeaders].map(({ value }) => value),
    ];
    count += values.length + addressRules.length;
    length += values.join('').length;
    return count > MAX_RULES || length > MAX_VALUES_LENGTH;
  };
}

/**
 * The paths /app(.*) and /app/?(.*) take /appadmin, and rewrite it as they rewrite /app/admin.
 * @param prefixes Those of the paths with a rewrite-target, in lowercase.
 */
function denialsWithoutSlash(responses: FixedResponse[], prefixes: string[]): FixedResponse[] {
  return responses.filter(isDenial).flatMap(({ status, path, hosts }) => {
    const [, anchor = '', value = ''] = /^(\^?)(.*)$/s.exec(path.value) ?? [];
    return prefixes
      .filter(
        (prefix) => value.toLowerCase().startsWith(`${prefix}/`) && /^\/[\w.~%-]/.test(value.slice(prefix.length)),
      )
      .map((prefix) => anchor + value.slice(0, prefix.length) + value.slice(prefix.length + 1))
      .map((joined) => ({ status, hosts, path: { ...path, value: joined } }));
  });
}

function isApplication({ backends }: IngressPlan, index: number): boolean {
  return index < backends.length && !backends[index]?.solver;
}

function serverSnippetsOf(instance: IngressInstance, plan: IngressPlan, settings: Settings): ServerSnippets {
  const own = settings.serverSnippet;
  const ownDigest = own && digestOf(own);
  const servers: ServerSnippets = new Map();
  let ignored: { message: string; differs: boolean } | undefined;
  let closed: string | undefined;
  for (const host of plan.nginx ? hostsOf(plan) : []) {
    const claim = claimOf(instance, host);
    if (!claim) continue;
    const snippet = snippetOf(instance, claim);
    if (claim.isUnknown && claim.rank !== plan.rank)
      closed ??= `the server-snippet of ${ownerOf(claim.rank)} is not supported, so requests for ${host} get a 403`;
    if (!own || claim.digest === ownDigest) {
      servers.set(host, { id: claim.digest, snippet });
      continue;
    }
    // ingress-nginx would drop the denied locations too.
    const denied = own.locations.filter(({ reply }) => isRefusal(reply));
    const reply = own.reply && isRefusal(own.reply) ? { reply: own.reply } : {};
    const locations = [...denied, ...snippet.locations];
    // Its conditions and address rules cannot be combined with those of another snippet.
    const closing = refusesClients(own) ? { steps: [], reply: { status: 403 } } : undefined;
    servers.set(host, { id: `${claim.digest} and own`, snippet: { ...reply, ...snippet, locations, ...closing } });
    const differs = denied.length > 0 || reply.reply !== undefined || closing !== undefined;
    const partial = closing
      ? "this snippet's access rules cannot be added, and the paths of this Ingress get a 403"
      : 'only the denials of this snippet apply';
    const effect = differs ? partial : 'this snippet is skipped';
    ignored ??= { message: `${host} has the server-snippet of ${ownerOf(claim.rank)}, so ${effect}`, differs };
  }
  if (closed) warn(instance, 'ServerSnippetUnsupported', `${closed}; correct or remove that snippet`);
  if (ignored) warn(instance, 'ServerSnippetIgnored', ignored.message, { differs: ignored.differs });
  const snippets = [settings.configurationSnippet, ...unique([...servers.values()].map(({ snippet }) => snippet))];
  const applied = (server: Snippet | undefined): AddressRule[] =>
    addressRulesOf({ server, configuration: snippets[0] }, settings);
  if (snippets.some((one) => one?.access.length && applied(one) !== one.access)) {
    const message =
      'as in ingress-nginx, the source ranges of this Ingress replace the allow and deny rules of a snippet';
    warn(instance, 'AnnotationIgnored', message, SAME_IN_NGINX);
  }
  if (own && own.proxy.length + own.grpc.length > 0) {
    const message = 'as in ingress-nginx, a server-snippet sets no request headers; use configuration-snippet';
    warn(instance, 'AnnotationIgnored', message, SAME_IN_NGINX);
  }
  return servers;
}

/** The hosts that lead to a backend, grouped by the snippets that apply to them. */
function hostGroups(
  instance: IngressInstance,
  plan: IngressPlan,
  index: number,
  servers: ServerSnippets,
  { configurationSnippet: configuration }: Settings,
  router: RewriteRouter,
): HostGroup[] {
  if (servers.size + relocations(configuration).length === 0)
    return [{ server: undefined, configuration, paths: [], routes: {}, hosts: [] }];
  const groups = new Map<string, HostGroup>();
  for (const { host, routes } of plan.hosts.length > 0 ? plan.hosts : [{ host: '*', routes: [] }]) {
    const own = routes.filter(({ backend }) => backend === index);
    if (own.length === 0 && plan.fallback !== index) continue;
    const { id = '', snippet: server } = servers.get(host) ?? {};
    const locations = server?.locations ?? [];
    const isRegex = locations.length > 0 && usesRegex(instance, plan.rank, host);
    const paths = own
      .map((route) => routeMatch(route, isRegex))
      .filter((path) => locations.some((location) => shadowing(location.path, [path]).length > 0));
    const choices = Object.fromEntries(
      [...relocations(server), ...relocations(configuration)].map((step) => [step.target, router(host, index, step)]),
    );
    const key = id + toJson([paths, choices]);
    groups
      .getOrInsertComputed(key, () => ({ server, configuration, paths, routes: choices, hosts: [] }))
      .hosts.push(host);
  }
  return [...groups.values()];
}

function relocations(snippet: Snippet | undefined): RewriteStep[] {
  return rewritesIn(snippet).filter(({ relocates }) => relocates);
}

/** ingress-nginx writes the annotations first, and a location inherits `allow` and `deny` only if it has none. */
function addressRulesOf(
  { server, configuration }: Pick<HostSnippets, 'server' | 'configuration'>,
  settings: Settings,
): AddressRule[] {
  if (settings.allowSourceRange) return [];
  return (configuration?.access.length || settings.denySourceRange ? configuration : server)?.access ?? [];
}

function rulesOf(
  { renderSubject }: IngressInstance,
  settings: Settings,
  groups: HostGroup[],
  target: Target,
): SnippetPolicy {
  const format = formatterOf(renderSubject, target);
  const own = messageRulesOf(settings, format);
  const { proxy = [], grpc = [] } = settings.configurationSnippet ?? {};
  const requestHeaders = headerChanges(
    settings.backendProtocol?.startsWith('h2') ? grpc : proxy,
    withOwnVariables(format),
  );
  const rules: SnippetPolicy = {
    fixedResponses: [...own.fixedResponses],
    requestHeaders,
    responseHeaders: [],
    addressRules: [],
  };
  const isTooLarge = ruleCounter();
  for (const group of groups) {
    // Without host names, backends can share a profile.
    const hosts = groups.length > 1 ? group.hosts : undefined;
    const added = snippetRules(group, format, rules.fixedResponses.length, hosts);
    const addressRules = addressRulesOf(group, settings).map((rule) => ({ ...rule, hosts }));
    rules.addressRules.push(...addressRules);
    // Only a fixed response or a header change defines the ACL for the hosts.
    if (hosts && addressRules.length > 0) added.fixedResponses.push({ status: NO_RESPONSE });
    rules.fixedResponses.push(...added.fixedResponses.map((response) => ({ ...response, hosts })));
    rules.responseHeaders.push(...added.responseHeaders.map((change) => ({ ...change, hosts })));
    // The caller then finds them too large as well.
    if (isTooLarge({ ...added, addressRules })) break;
  }
  // Like locations, the annotations' responses apply to a new path.
  if (rules.fixedResponses.some(({ newPath }) => newPath?.relocates))
    rules.fixedResponses.push(
      ...own.fixedResponses.map((response) => ({
        ...response,
        condition: isSet('relocated_target'),
        spelledPath: text`var(txn.relocated_target),field(1,?)`,
      })),
    );
  rules.requestHeaders.push(...own.requestHeaders);
  rules.responseHeaders.push(...own.responseHeaders);
  return rules;
}

/** As in NGINX, the variables stay empty without an authentication service. */
function withAuthVariables(policy: Policy, snippet: Snippet | undefined): Policy {
  const { externalAuth } = policy;
  const variables = snippet?.authVariables;
  return externalAuth && variables ? { ...policy, externalAuth: { ...externalAuth, variables } } : policy;
}

function merged(
  policy: Policy,
  { fixedResponses, requestHeaders, responseHeaders, addressRules }: SnippetPolicy,
): Policy {
  return {
    ...policy,
    addressRules,
    fixedResponses,
    requestHeaders: [...(policy.requestHeaders ?? []), ...requestHeaders],
    responseHeaders: [...(policy.responseHeaders ?? []), ...responseHeaders],
  };
}

/** The backend for the requests that match no path, if the server-snippet answers some of them. */
function unrouted(
  instance: IngressInstance,
  plan: IngressPlan,
  { serverSnippet: server }: Settings,
  router: RewriteRouter,
): Backend[] {
  const hosts = server ? unroutedHosts(instance, plan) : [];
  if (!server || hosts.length === 0) return [];
  // This backend has no route, so it refuses every new path. The router reports that.
  for (const host of hosts) for (const step of relocations(server)) router(host, undefined, step);
  const format = formatterOf(instance.renderSubject);
  const policy = snippetRules({ server, configuration: undefined, paths: [], routes: {} }, format, 0);
  if (!answersEverything(policy.fixedResponses)) policy.fixedResponses.push({ status: 404, body: text`'no route'` });
  return [{ name: unroutedBackend(plan.rank), policy }];
}

/** The most that the rules add to one message. */
function headerBytes({ requestHeaders, responseHeaders }: MessageRules): number {
  const bytesOf = (changes: HeaderChange[]): number =>
    changes.reduce((sum, { name, value }) => sum + (typeof value === 'string' ? byteLength(name + value) : 0), 0);
  const forwarded = responseHeaders.filter(({ fixedResponses }) => !fixedResponses || fixedResponses.isExcluded);
  const byHosts = new Map<string[] | undefined, number>();
  for (const change of forwarded) byHosts.set(change.hosts, (byHosts.get(change.hosts) ?? 0) + bytesOf([change]));
  const common = byHosts.get(undefined) ?? 0;
  byHosts.set(undefined, 0);
  return Math.max(bytesOf(requestHeaders), common + Math.max(...byHosts.values()));
}
