// Adds header changes and fixed responses to the backends of an Ingress, from its annotations and its hosts' snippets.
import { text, toJson, unique } from 'rendergate';
import { annotationField, type Settings } from '../annotations/table.js';
import type { Backend, HeaderChange, Policy, Target } from '../backend/model.js';
import { filterSpace } from '../common/buffers.js';
import { ownerOf } from '../common/claims.js';
import { rejectAccessRule, SAME_IN_NGINX, warn } from '../common/instance.js';
import { isDenial, withRouteCase } from '../features/fixed-responses/denials.js';
import { type FixedResponse, isRefusal } from '../features/fixed-responses/model.js';
import type { Snippet } from '../features/nginx-snippets/directives.js';
import { formatterOf, headerChanges, type MessageRules, messageRulesOf } from '../policy/message-rules.js';
import { byteLength } from '../values/headers.js';
import { routeMatch, shadowing } from './locations.js';
import { warnAboutOpenPaths } from './open-paths.js';
import { prefixesOf, usesRegex } from './route-patterns.js';
import { claimOf, digestOf, hostsOf, snippetOf, unroutedBackend, unroutedHosts } from './server-snippets.js';
import { reportDifferences } from './snippet-differences.js';
import { type HostSnippets, snippetRules } from './snippet-rules.js';
import type { IngressInstance, IngressPlan } from './types.js';

/** The server-snippet that applies to the paths of the Ingress, by host. Equal snippets have the same id. */
type ServerSnippets = Map<string, { id: string; snippet: Snippet }>;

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
  const changed = backends.map((backend, index): Backend => {
    const { policy, upstream } = backend;
    if (problem || !upstream || policy.blocked || !isApplication(plan, index)) return backend;
    const groups = hostGroups(instance, plan, index, servers, settings);
    const rules = rulesOf(instance, settings, groups, upstream.target);
    const responses = [...rules.fixedResponses, ...denialsWithoutSlash(rules.fixedResponses, prefixes)];
    rules.fixedResponses = withRouteCase(responses, expressions.length > 0);
    if (isTooLarge(rules)) problem = TOO_LARGE;
    if (headerBytes(rules) > space) problem = `the annotations and snippets add more than ${space} bytes of headers`;
    return { ...backend, policy: merged(policy, rules) };
  });
  const policies = changed.map(({ policy }) => policy);
  if (instance.extraContext.migrationReport) reportDifferences(instance, plan, settings, servers, policies);
  if (problem) rejectMessageRules(instance, settings, problem);
  const served = problem
    ? backends.map((one, index) => (isApplication(plan, index) ? { ...one, policy: { blocked: true } } : one))
    : changed;
  return [...served, ...unrouted(instance, plan, settings)];
}

/** The caller must close the backends. Without an annotation, the rules come from another Ingress's server-snippet. */
export function rejectMessageRules(instance: IngressInstance, settings: Settings, reason = TOO_LARGE): void {
  const setting = SETTINGS.find((name) => settings[name]);
  const field = setting ? annotationField(instance, setting) : 'spec.rules';
  rejectAccessRule(instance, field, reason, { fix: 'shorten them, or move some paths to another Ingress' });
}

/** Returns a function that adds up rules, and tells whether they exceed a limit. */
function ruleCounter(): (rules: Partial<MessageRules>) => boolean {
  let [count, length] = [0, 0];
  return ({ fixedResponses = [], requestHeaders = [], responseHeaders = [] }) => {
    const values = [
      ...fixedResponses.map(({ body, location }) => body ?? location),
      ...[...requestHeaders, ...responseHeaders].map(({ value }) => value),
    ];
    count += values.length;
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
    servers.set(host, { id: `${claim.digest} and own`, snippet: { ...reply, ...snippet, locations } });
    const differs = denied.length > 0 || reply.reply !== undefined;
    const effect = differs ? 'only the denials of this one apply' : 'this one is skipped';
    ignored ??= { message: `${host} has the server-snippet of ${ownerOf(claim.rank)}, so ${effect}`, differs };
  }
  if (closed) warn(instance, 'ServerSnippetUnsupported', `${closed}; correct or remove that snippet`);
  if (ignored) warn(instance, 'ServerSnippetIgnored', ignored.message, { differs: ignored.differs });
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
): (HostSnippets & { hosts: string[] })[] {
  if (servers.size === 0) return [{ server: undefined, configuration, paths: [], hosts: [] }];
  const groups = new Map<string, HostSnippets & { hosts: string[] }>();
  for (const { host, routes } of plan.hosts.length > 0 ? plan.hosts : [{ host: '*', routes: [] }]) {
    const own = routes.filter(({ backend }) => backend === index);
    if (own.length === 0 && plan.fallback !== index) continue;
    const { id = '', snippet: server } = servers.get(host) ?? {};
    const locations = server?.locations ?? [];
    const isRegex = locations.length > 0 && usesRegex(instance, plan.rank, host);
    const paths = own
      .map((route) => routeMatch(route, isRegex))
      .filter((path) => locations.some((location) => shadowing(location.path, [path]).length > 0));
    const key = id + toJson(paths);
    const group = groups.get(key) ?? { server, configuration, paths, hosts: [] };
    group.hosts.push(host);
    groups.set(key, group);
  }
  return [...groups.values()];
}

function rulesOf(
  { renderSubject }: IngressInstance,
  settings: Settings,
  groups: (HostSnippets & { hosts: string[] })[],
  target: Target,
): MessageRules {
  const format = formatterOf(renderSubject, target);
  const own = messageRulesOf(settings, format);
  const { proxy = [], grpc = [] } = settings.configurationSnippet ?? {};
  const requestHeaders = headerChanges(settings.backendProtocol?.startsWith('h2') ? grpc : proxy, format);
  const rules: MessageRules = { fixedResponses: own.fixedResponses, requestHeaders, responseHeaders: [] };
  const isTooLarge = ruleCounter();
  for (const group of groups) {
    // Without host names, backends can share a profile.
    const hosts = groups.length > 1 ? group.hosts : undefined;
    const added = snippetRules(group, format, rules.fixedResponses.length);
    rules.fixedResponses.push(...added.fixedResponses.map((response) => ({ ...response, hosts })));
    rules.responseHeaders.push(...added.responseHeaders.map((change) => ({ ...change, hosts })));
    // The caller then finds them too large as well.
    if (isTooLarge(added)) break;
  }
  rules.requestHeaders.push(...own.requestHeaders);
  rules.responseHeaders.push(...own.responseHeaders);
  return rules;
}

function merged(policy: Policy, { fixedResponses, requestHeaders, responseHeaders }: MessageRules): Policy {
  return {
    ...policy,
    fixedResponses,
    requestHeaders: [...(policy.requestHeaders ?? []), ...requestHeaders],
    responseHeaders: [...(policy.responseHeaders ?? []), ...responseHeaders],
  };
}

/** The backend for the requests that match no path, if the server-snippet answers some of them. */
function unrouted(instance: IngressInstance, plan: IngressPlan, { serverSnippet: server }: Settings): Backend[] {
  if (!server || unroutedHosts(instance, plan).length === 0) return [];
  const format = formatterOf(instance.renderSubject);
  const policy = snippetRules({ server, configuration: undefined, paths: [] }, format, 0);
  if (!server.reply) policy.fixedResponses.push({ status: 404, body: text`'no route'` });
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
