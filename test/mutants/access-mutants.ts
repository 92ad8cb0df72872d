import type { Edit, Mutant } from './mutants.js';

export interface AccessMutant extends Mutant {
  /** The violation that the access scenario has to report. Any other does not count. */
  readonly message: RegExp;
}

const SHIPPED = 'deploy/haproxy';
const HEADERS = `${SHIPPED}/backend/trusted-headers.ts`;
const OWNERSHIP = `${SHIPPED}/features/host-ownership`;
const JWT = `${SHIPPED}/features/jwt`;
const REMOVED = `${SHIPPED}/policy/removed-headers.ts`;

/** A server without an address and port gets those that the client connected to. */
const PUBLIC_HANDOVER: Edit = {
  file: `${SHIPPED}/sockets/private-sockets.ts`,
  find: 'return privateServerLine(extraContext, socket, name, tls);',
  replace: 'return text`  server ${name} 0.0.0.0${tls}`;',
};

/** Each mutant reverts one fix, or removes one check, that makes access rules hold where features meet. */
export const ACCESS_MUTANTS: readonly AccessMutant[] = [
  {
    what: 'access: sockets: an old worker hands a request to a port that has become a TLS or TCP listener',
    ...PUBLIC_HANDOVER,
    message: /its route did not exist/,
    seed: 63,
  },
  {
    what: 'access: sockets: a handover key travels on the public port',
    file: `${SHIPPED}/proxy/frontend-handover.eta`,
    find: '  http-request allow if',
    replace:
      '  http-request set-header x-rendergate-key secret if { var(txn.handover) -m found }\n  http-request allow if',
    also: [PUBLIC_HANDOVER],
    message: /the header x-rendergate-key/,
    seed: 132,
  },
  {
    what: "access: sockets: a change of passthrough redirects other hosts' idle connections",
    file: `${SHIPPED}/proxy/frontend-ingresses.eta`,
    find: "ingressSocket(context, 'https')",
    replace: "ingressSocket(context, 'inner')",
    also: [
      { file: `${SHIPPED}/proxy/frontend-passthrough.eta`, find: "'https'), 'http')", replace: "'inner'), 'http')" },
    ],
    message: /"status":307/,
    // The batch needs a host that stays passed through (153), and connections that are idle from the start (131, 143).
    seed: 127,
  },
  {
    what: 'access: reloads: a new Pod is served before its rules',
    file: 'dataplane/runtime/plan-update.js',
    find: 'heldBackends(this.state)',
    replace: 'new Set()',
    message: /#[1-9] got a request that is excluded/,
    seed: 43,
  },
  {
    what: 'access: reloads: open connections outlast a change of the client CA',
    file: 'dataplane/runtime/plan-update.js',
    find: '[...plan.added, ...plan.removed].some(verifiesClients)',
    replace: 'false',
    message: /#0 got .*client certificates/,
  },
  {
    what: "access: paths: another namespace's expressions change how a path matches",
    file: `${SHIPPED}/ingress/paths/route-patterns.ts`,
    find: "'regex-host', `${namespaceOf(rank)} ${host}`)",
    replace: "'regex-host', host)",
    message: /none of its paths matches|the path belongs to/,
    seed: 84,
  },
  {
    what: 'access: paths: a route ignores case and its denial does not',
    file: `${SHIPPED}/ingress/backends/messages.ts`,
    find: 'withRouteCase(responses, expressions.length > 0)',
    replace: 'responses',
    message: /a denied path|a fixed response/,
    seed: 304,
  },
  {
    what: 'access: paths: a server-snippet that is not understood leaves its siblings open',
    file: `${SHIPPED}/ingress/snippets/server-snippets.ts`,
    find: 'return isRejected ?',
    replace: 'return false ?',
    message: /a sibling's server-snippet/,
    seed: 4,
  },
  {
    what: "access: paths: another namespace's client CA replaces an inherited one",
    file: `${SHIPPED}/ingress/tls/client-auth.ts`,
    find: 'ruleOf(instance, own.policy,',
    replace: 'ruleOf(instance, requested.policy,',
    message: /inherited client certificates/,
    seed: 37,
  },
  {
    what: 'access: paths: a denial does not see what follows a semicolon',
    file: `${SHIPPED}/features/fixed-responses/backend-fixed-responses.eta`,
    find: 'hasOtherReadings(response) ?',
    replace: 'false ?',
    message: /a denied extension/,
  },
  {
    what: 'access: addresses: an IPv6 range admits IPv4 clients',
    file: `${SHIPPED}/common/ip-address.ts`,
    find: 'return includesMappedIpv4(network) ?',
    replace: 'return false ?',
    message: /excluded by source ranges/,
  },
  {
    what: 'access: ownership: a wildcard serves a host of another namespace',
    file: `${OWNERSHIP}/frontend-reserved-hosts.eta`,
    find: 'if is_reserved !may_serve_host',
    replace: 'if FALSE',
    message: /not that of its wildcard/,
  },
  {
    what: "access: ownership: a wildcard listener takes a host from its owner's routes",
    file: `${SHIPPED}/gateway/hosts/kept-hosts.ts`,
    find: 'if (!holder) continue;',
    replace: 'if (true) continue;',
    message: /a permitted client/,
    seed: 5,
  },
  {
    what: 'access: ownership: a delegate serves paths that are not delegated',
    file: `${OWNERSHIP}/permission.ts`,
    find: 'path.toLowerCase().startsWith(prefix)',
    replace: 'true',
    message: /the path is not delegated|asks for more than is delegated/,
    seed: 21,
  },
  {
    what: 'access: headers: an empty copy hides a header from a condition',
    file: `${SHIPPED}/features/nginx-snippets/backend-snippet-test.eta`,
    find: '(?!host$)',
    replace: '(?!)',
    also: [
      {
        file: `${SHIPPED}/features/nginx-snippets/backend-snippet-test.eta`,
        find: 'decidesAccess && copies',
        replace: 'false',
      },
    ],
    message: /a condition on a header/,
    seed: 131,
  },
  {
    what: "access: headers: a variable has the client's ssl-client-subject-dn",
    file: `${SHIPPED}/features/headers/saved-values.ts`,
    find: "name.startsWith('ssl-client-') || ",
    replace: '',
    also: [{ file: HEADERS, find: "RESERVED = ['ssl-client-', ", replace: 'RESERVED = [' }],
    message: /forged x-copy-of-ssl-client-subject-dn/,
    seed: 45,
  },
  {
    what: 'access: headers: a copy with underscores reaches the authentication service',
    file: HEADERS,
    find: 'const pattern = hint.replace(',
    replace: 'const pattern = name.toLowerCase() || hint.replace(',
    message: /auth#0 got the forged \S*_/,
    seed: 5,
  },
  {
    what: 'access: headers: a compatible class keeps names with underscores',
    file: REMOVED,
    find: 'headerNames ? [INVALID[headerNames]] : []',
    replace: '[]',
    message: /app#\d got the forged \S*_/,
  },
  {
    what: "access: headers: the client's X-Original-Forwarded-For is kept",
    file: REMOVED,
    find: "'x-original-forwarded-for', ",
    replace: '',
    message: /forged x-original-forwarded-for/,
  },
  {
    what: 'access: headers: a long URL does not fit in an authentication check',
    file: `${SHIPPED}/features/external-auth/request.ts`,
    find: 'return uri !== undefined &&',
    replace: 'return false &&',
    message: /"status":(414|500)/,
  },
  {
    what: 'access: jwt: a signature need not verify',
    file: `${JWT}/backend-jwt.eta`,
    find: '{ var(req.jwt_result) -m int 1 }',
    replace: '{ var(req.jwt_result) -m found }',
    message: /JWT authentication, for another key/,
  },
  {
    what: 'access: jwt: a token with the algorithm none needs no signature',
    file: `${JWT}/backend-jwt.eta`,
    find: '  # jwt_verify returns',
    replace:
      '  http-request set-var(req.jwt_result) int(1) if { var(req.jwt_alg) -m str none }\n  # jwt_verify returns',
    also: [{ file: `${JWT}/places.ts`, find: "]+';", replace: "]*';" }],
    message: /JWT authentication, for no signature/,
  },
  {
    what: 'access: jwt: the audience is not checked',
    file: `${JWT}/jwt.lua`,
    find: 'if not has_audience(claims, policy.audiences) then',
    replace: 'if false then',
    message: /for another audience/,
  },
  {
    what: 'access: jwt: the issuer is not checked',
    file: `${JWT}/jwt.lua`,
    find: 'claims.iss ~= policy.issuer',
    replace: 'false',
    message: /for another issuer/,
  },
  {
    what: 'access: jwt: the expiry is not checked',
    file: `${JWT}/jwt.lua`,
    find: 'outcome.expiry <= now - tolerance',
    replace: 'false',
    message: /for (a recent|an) expiry/,
  },
  {
    what: 'access: jwt: scopes are not checked',
    file: `${JWT}/jwt.lua`,
    find: 'if not has_scopes(claims, policy.scopes) then',
    replace: 'if false then',
    message: /for a missing scope/,
    seed: 41,
  },
  {
    what: 'access: jwt: the value of a claim is not checked',
    file: `${JWT}/jwt.lua`,
    find: 'not has_any(value, required.values)',
    replace: 'false',
    message: /for another value of a claim/,
    seed: 48,
  },
  {
    what: 'access: jwt: a prefix may be anywhere in a claim',
    file: `${JWT}/jwt.lua`,
    find: 'sub(text, 1, #prefix) == prefix',
    replace: 'find(text, prefix, 1, true)',
    message: /for another start of a claim/,
    seed: 62,
  },
  {
    what: "access: jwt: one provider's key verifies the tokens of the next",
    file: `${JWT}/backend-jwt.eta`,
    find: "'jwt_result', ",
    replace: '',
    message: /for another provider's/,
  },
  {
    what: 'access: jwt: every OPTIONS request with an Origin counts as a preflight',
    file: `${JWT}/backend-jwt.eta`,
    find: ' { req.fhdr(access-control-request-method) -m found }',
    replace: '',
    message: /JWT authentication, for no token/,
    seed: 81,
  },
  {
    what: 'access: jwt: namespaces share the keys of Secrets with one name',
    file: `${JWT}/trust.ts`,
    find: '[renderSubject.namespace, jwtSecret,',
    replace: '[jwtSecret,',
    message: /JWT authentication, for another key/,
    seed: 5,
  },
  {
    what: 'access: jwt: an option without keys leaves the route open',
    file: `${JWT}/trust.ts`,
    find: 'OPTIONS.some((option)',
    replace: 'OPTIONS.slice(0, 2).some((option)',
    message: /a rule that cannot be enforced/,
    seed: 2,
  },
  {
    what: "access: jwt: the client's claim header is kept",
    file: `${JWT}/backend-jwt.eta`,
    find: '  http-request del-header <%= name %>\n',
    replace: '',
    also: [{ file: `${JWT}/feature.ts`, find: ', verifiedHeaders: jwt.headers.map(({ name }) => name)', replace: '' }],
    message: /forged x-(subject|team)/,
    seed: 5,
  },
  {
    what: 'access: jwt: a copy of a claim header with underscores is kept',
    file: `${JWT}/feature.ts`,
    find: ', verifiedHeaders: jwt.headers.map(({ name }) => name)',
    replace: '',
    message: /forged x_(subject|team)/,
    seed: 31,
  },
];
