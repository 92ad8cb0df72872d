// Declares what a backend does to requests, for traffic impacts and `explain --url`.
import type { AccessRule, Traffic, TrafficAction, TrafficFailure } from 'rendergate';
import { pathTitle } from '../common/path-match.js';
import { denialsAfterRewrite } from '../features/fixed-responses/denials.js';
import { answersEverything, deniedPathRules, fixedResponseActions } from '../features/fixed-responses/model.js';
import type { Backend, Policy, Redirect, Rewrite, Target } from '../backend/model.js';

/** The variables of a redirect's URL, as annotations spell them. */
const VARIABLES: Record<string, string> = {
  pathq: '$request_uri',
  path: '$uri',
  query: '$args',
  'query,regsub(.+,?)': '$is_args',
  'var(txn.host)': '$host',
  'req.hdr(host)': '$host',
  'req.hdr(x-forwarded-proto)': '$scheme',
};
const HTTPS_REDIRECT: TrafficAction = {
  description: 'redirect to HTTPS',
  status: 308,
  scheme: 'http',
  except: '^\\S+ /[.]well-known/acme-challenge/',
};
const ONLY_CHALLENGES: TrafficAction = {
  description: 'an ACME solver takes only GET and HEAD for the plain path, without a query',
  status: 403,
  except: '^(GET|HEAD) /[.]well-known/acme-challenge/[\\w-]+$',
};
const REFUSING_ACTION = /\b(auth|deny|reject|silent-drop|tarpit)\b/;

export function declareBackends(traffic: Traffic, backends: Backend[]): void {
  for (const backend of backends) {
    const { name, policy, upstream } = backend;
    const [access, actions]: [AccessRule[], TrafficAction[]] = policy.blocked
      ? [[], []]
      : [accessOf(policy), actionsOf(policy)];
    access.push(...deniedPathRules(policy.fixedResponses));
    actions.unshift(...fixedResponseActions(policy.fixedResponses, !policy.clientCertificates?.length));
    actions.push(...upstreamActions(upstream));
    traffic.backend({
      name,
      service: upstream && serviceTitle(upstream.target),
      access: access.length > 0 ? access : undefined,
      actions: actions.length > 0 ? actions : undefined,
      failure: failureOf(backend),
    });
  }
}

export function upstreamActions(upstream: Backend['upstream']): TrafficAction[] {
  return upstream?.verifiedName ? [{ description: `TLS to the Service, verified as ${upstream.verifiedName}` }] : [];
}

export function serviceTitle({ namespace, service, port }: Target): string {
  return `${namespace}/${service}:${port}`;
}

function failureOf({ policy, upstream }: Backend): TrafficFailure | undefined {
  if (policy.blocked) return { status: 403, cause: 'an access rule cannot be enforced; see the Events' };
  if (policy.basicAuth && !policy.basicAuth.userlist)
    return { status: 403, cause: 'basic authentication has no usable Secret' };
  if (policy.redirects?.some(({ onlyRoot }) => !onlyRoot)) return undefined;
  if (answersEverything(policy.fixedResponses)) return undefined;
  if (!upstream) return { status: 500, cause: 'no valid backend' };
  return upstream.problem === undefined ? undefined : { status: 503, cause: upstream.problem };
}

function accessOf(policy: Policy): AccessRule[] {
  const { clientCertificates = [], sourceRanges, basicAuth, externalAuth, furtherAuth, rawLines } = policy;
  const rules: AccessRule[] = clientCertificates
    .filter(({ verify, subject }) => verify === 'on' || subject)
    .map(({ site }) => ({ type: 'client certificate', status: 400, hosts: site === undefined ? undefined : [site] }));
  rules.push(...sourceRules(sourceRanges).map((rule) => ({ ...rule, status: 403 })));
  if (basicAuth) rules.push({ type: 'basic authentication', status: 401 });
  if (externalAuth) rules.push({ type: 'external authentication', status: externalAuth.signin ? 302 : 401 });
  if (furtherAuth) rules.push({ type: 'ExternalAuth filter', status: 401 });
  if (rawLines && REFUSING_ACTION.test(rawLines.toString()))
    rules.push({ type: 'rule in config-backend', status: 403 });
  return rules;
}

export function sourceRules(sourceRanges: Policy['sourceRanges']): AccessRule[] {
  const rules: AccessRule[] = [];
  const { allow, deny } = sourceRanges ?? {};
  // A list with all addresses of both families refuses nobody.
  if (allow && !(allow.includes('0.0.0.0/0') && allow.includes('::/0')))
    rules.push({ type: 'allow list', values: allow, sources: 'allow' });
  if (deny) rules.push({ type: 'deny list', values: deny, sources: 'deny' });
  return rules;
}

function actionsOf(policy: Policy): TrafficAction[] {
  const { https, redirects = [], rewrites = [], mirroring } = policy;
  const hosts = Array.isArray(https?.redirect) ? https.redirect : undefined;
  return [
    ...(https?.acmeOnly ? [ONLY_CHALLENGES] : []),
    ...(https?.redirect ? [{ ...HTTPS_REDIRECT, hosts }] : []),
    ...redirects.map(redirectAction),
    ...rewrites.flatMap(rewriteActions),
    // The engine does not compute the rewritten path, so these have no status.
    ...denialsAfterRewrite(policy).map(({ path, hosts }) => ({
      description: `denial if the rewritten path matches ${pathTitle(path)}`,
      hosts,
    })),
    ...(mirroring?.mirrors ?? []).map(({ target, numerator, denominator }) => ({
      description: `mirror of ${numerator} in ${denominator} requests to ${serviceTitle(target)}`,
    })),
  ];
}

/** A rewrite to a URL is a redirect. Captures belong to paths, so they leave the requests of a default backend alone. */
function rewriteActions(rewrite: Rewrite): TrafficAction[] {
  const redirect = rewrite.type === 'captures' && rewrite.captures.find((one) => one.redirect)?.redirect;
  const skipsDefaultRoute = rewrite.type === 'captures' || undefined;
  if (redirect) return [{ description: `302 redirect to ${redirect.target}`, status: 302, skipsDefaultRoute }];
  return rewriteTitles(rewrite).map((title) => ({ description: `rewrite of ${title}`, skipsDefaultRoute }));
}

function redirectAction({ code, url, onlyRoot, change }: Redirect): TrafficAction {
  const description = `${code} redirect to `;
  if (url) {
    const unquoted = url.toString().replace(/'\\''|'/g, (quote) => (quote === "'" ? '' : "'"));
    const location = unquoted.replace(/%%|%\[([^\]]*)\]/g, (all, name?: string) =>
      name ? (VARIABLES[name] ?? all) : '%',
    );
    return { description: description + location, status: code, path: onlyRoot && '/' };
  }
  const { scheme = '$scheme', hostname = '$host', port, path } = change;
  const rest = path ? ` with ${rewriteTitles(path).join()}` : '$request_uri';
  return { description: `${description}${scheme}://${hostname}${port ? `:${port}` : ''}${rest}`, status: code };
}

function rewriteTitles(rewrite: Rewrite): string[] {
  if (rewrite.type === 'full') return [`the path as ${rewrite.value}`];
  if (rewrite.type === 'prefix') return [`the matched prefix as ${rewrite.value || '/'}`];
  if (rewrite.type === 'regex') return [`${rewrite.regex} as ${rewrite.replacement}`];
  const targets = rewrite.captures.flatMap(({ target }) => target?.replacement ?? []);
  return [...new Set(targets)].map((target) => `the path as ${target.replace(/\\(\d)/g, '$$$1')}`);
}
