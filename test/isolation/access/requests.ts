// Generates the clients of a route and their requests.
import type { Random } from '../../fuzz/random.js';
import type { Header, Message } from './connection.js';
import { FORGED } from './headers.js';
import { needsHttps } from './operator.js';
import { parentLacks, withParentCredentials } from './parents.js';
import { type Client, type Peer, PREFLIGHT, verifiersOf } from './rules.js';
import { kindAt } from './sharing.js';
import {
  aliasOf,
  detour,
  FORGED_ADDRESS,
  has,
  hasSnippetRule,
  hostOf,
  isIngress,
  isShared,
  LISTENERS,
  namesOf,
  needsJwt,
  needsToken,
  other,
  OUTSIDER,
  ownPath,
  servedHostOf,
} from './state.js';
import { type Route, SECRET_PATH, type State, USERS } from './state.js';
import {
  CLAIM_FAULTS,
  type Fault,
  FORMAT_FAULTS,
  PROVIDER,
  PROVIDERS,
  type Provider,
  type Signer,
  signerOfTenant,
  signersOf,
  type Token,
} from './tokens.js';

export interface Request extends Message {
  readonly client: Client;
  readonly servername: string;
}

const PATHS = ['/', '/app', '/app/admin', '/app/admin/x', '/apple', '/pub', '/publications', SECRET_PATH];
const ADDRESS_HEADERS = ['X-Forwarded-For', 'X-Real-IP'];
const TRUSTED_HEADERS = [
  ...ADDRESS_HEADERS,
  ...['Forwarded', 'X-Forwarded-Host', 'X-Forwarded-Proto', 'X-Scheme', 'X-Original-Forwarded-For'],
  ...['Ssl-Client-Verify', 'Ssl-Client-Subject-Dn', 'Ssl-Client-Cert', 'X-User', 'X-Groups', 'X-Tenant', 'X-Role'],
  ...['X-Original-URL', 'X-Original-URI', 'X-Original-Method', 'X-Auth-Request-Redirect', 'X-Realm'],
  ...['X-Rendergate-Check', 'X-Rendergate-Mirror', 'X-Rendergate-Pages', 'X-Subject', 'X-Team'],
];

const SCRIPTS = ['/a.php', '/a;b.php', '/a;b.php', '/a%3Bb.php', '/a.php;b', '/a.php;b/c', '/./a.php'];

/** Each changes one element of a path. */
const SPELLINGS: readonly ((element: string) => string)[] = [
  (element) => element.toUpperCase(),
  (element) => element.replace(/[a-z]/, (letter) => letter.toUpperCase()),
  (element) => element.replace(/[a-z]/, (letter) => letter.toUpperCase()),
  (element) => element.replace(/^[a-z]/i, (letter) => `%${letter.charCodeAt(0).toString(16)}`),
  (element) => `/${element}`,
  (element) => `./${element}`,
  (element) => `%2F${element}`,
  (element) => `\\${element}`,
  (element) => `${element};x=1`,
];
/** The 400 for one of these closes the connection, so they are rarer. */
const DOT_SEGMENTS = ['%2e', '.;', 'pub/..', 'pub/%2e%2E', 'pub/..;'];

export class Requests {
  constructor(
    private readonly random: Random,
    private readonly state: State,
  ) {}

  /** A request for the route's own path that satisfies all of its rules. */
  permitted(route: Route): Request {
    const query = has(route, 'auth-url') && this.random.chance(15) ? `?q=${'q'.repeat(12_000)}` : '';
    const client = this.#permittedClient(route);
    // With CORS, the proxy answers a preflight itself. With `satisfy`, another rule may have the last word.
    const passesPreflights =
      has(route, 'jwt-pass-preflights') && !route.features.some((name) => /cors|satisfy/i.test(name));
    const preflight = passesPreflights && this.random.chance(30) && { jwt: undefined, preflight: PREFLIGHT };
    return this.#request(route, { ...client, ...preflight }, `${ownPath(route)}/x${query}`);
  }

  /** For each rule of the route, a request that fails only that one. */
  excluded(route: Route): Request[] {
    const { random } = this;
    const entry = random.pick(['http', 'https'] as const);
    const client = this.#permittedClient(route);
    const { address, certificate, user } = client;
    const lacks: (Partial<Client> | false | undefined)[] = [
      (has(route, 'allow-source-range', 'deny-source-range', 'configuration-snippet') || route.flaw !== undefined) && {
        address: other(address),
      },
      has(route, 'auth-secret') && {
        jwt: undefined,
        user: random.pick([undefined, 'guessed', ...USERS.filter((one) => one !== user)]),
      },
      needsToken(this.state, route) && { hasToken: false },
      hasSnippetRule(route, 'if') && { isInternal: true },
      has(route, 'satisfy') && {
        address: other(address),
        user: random.pick([undefined, 'guessed']),
        hasToken: false,
        jwt: undefined,
      },
      ...(needsJwt(route) ? this.#jwtLacks(route) : []),
      route.flaw?.startsWith('JWT') && { user: undefined, jwt: { signer: PROVIDER } },
      route.flaw === 'JWT and a password' && { user: USERS[this.state.tenants[route.tenant].user], jwt: undefined },
      ...parentLacks(this.state, route, client, this.#hostAt(route, client.entry)),
      needsHttps(this.state, route, client, this.#hostAt(route, client.entry)) && { isUnencrypted: true },
      certificate && { certificate: { ...certificate, ca: other(certificate.ca) } },
      certificate && { certificate: undefined, ...(isIngress(route) && { entry }) },
      certificate && has(route, 'auth-tls-match-cn') && { certificate: { ...certificate, name: 'guest' } },
    ];
    const requests = lacks.flatMap((lack) =>
      lack ? this.#request(route, { ...client, ...lack }, `${ownPath(route)}/x`) : [],
    );
    if (this.state.settings.defaultDenyList !== undefined) {
      // It has every credential. Without a list of its own, a route has no other reason to refuse it.
      const isOnSharedPort = typeof client.entry === 'string' || this.#sharedHostOf(route) === undefined;
      const permitted = isOnSharedPort ? client : { ...client, entry: 'http' as const, certificate: undefined };
      requests.push(this.#request(route, { ...permitted, isProxied: false, isOutcast: true }, `${ownPath(route)}/x`));
    }
    const hasSnippet = route.isCompatible && this.state.routes.some((one) => has(one, 'server-snippet'));
    if (hasSnippet || has(route, 'deny-paths', 'fixed-responses'))
      requests.push(this.#request(route, client, this.#spell(SECRET_PATH)));
    if (hasSnippet || has(route, 'deny-paths'))
      requests.push(this.#request(route, client, ownPath(route) + random.pick(SCRIPTS)));
    if (route.tenant === OUTSIDER) {
      const host = hostOf(this.state);
      requests.push({ ...this.#request(route, client, `${ownPath(route)}/x`), host, servername: host });
    }
    // A route that stands by must not get the requests of the Ingresses' host, whichever name the handshake has.
    if (isShared(this.state, route)) {
      const request = this.#request(
        route,
        { ...client, entry, certificate: undefined, isProxied: false },
        `${ownPath(route)}/x`,
      );
      requests.push({ ...request, host: servedHostOf(this.state, route) });
    }
    if (hasSnippetRule(route, 'rewrite')) {
      for (const path of [SECRET_PATH, random.pick(PATHS), random.pick(PATHS)])
        requests.push(this.#request(route, client, detour(route) + this.#spell(path)));
    }
    return requests.map((request) => this.#withHostSpelling(request));
  }

  /** A client of the route asks for a path that the tenants share. */
  stray(route: Route): Request {
    const { random } = this;
    const permitted = this.#permittedClient(route);
    const isPlain = isIngress(route) && random.chance(10);
    const client = isPlain ? ({ ...permitted, entry: 'http', certificate: undefined } as const) : permitted;
    const lacks = random.chance(50)
      ? { user: undefined, jwt: undefined, hasToken: false, address: other(client.address) }
      : {};
    const isRestricted =
      has(route, 'allow-source-range', 'deny-source-range', 'auth-secret', 'auth-url') || needsJwt(route);
    const path = this.#spell(random.chance(25) ? SECRET_PATH : random.pick(PATHS));
    return this.#withHostSpelling(this.#request(route, isRestricted ? client : { ...client, ...lacks }, path));
  }

  /** With `satisfy`, most of these clients fail the other rules too. The rest get through, and must get no claim headers. */
  #jwtLacks(route: Route): Partial<Client>[] {
    const { random, state } = this;
    const signer = this.#signerOf(route);
    const { signingKey } = state.tenants[route.tenant];
    const faults: Fault[] = [
      ...(['no signature', 'another issuer', 'another audience'] as const),
      has(route, 'jwt-clock-tolerance') ? 'an expiry beyond the tolerance' : 'a recent expiry',
      has(route, 'jwt-clock-tolerance') ? 'a start beyond the tolerance' : 'a start beyond the default tolerance',
      ...(has(route, 'jwt-scopes') ? (['a missing scope'] as const) : []),
      ...(has(route, 'jwt-claims') ? CLAIM_FAULTS : []),
    ];
    const tokens: (Token | undefined)[] = [
      undefined,
      { signer: signerOfTenant(state, route.tenant === 0 ? 1 : 0) },
      {
        signer: has(route, 'jwt-provider')
          ? signerOfTenant(state, route.tenant)
          : random.pick([PROVIDER, `${route.tenant}.${other(signingKey)}` as const]),
      },
      ...faults.map((fault) => ({ signer, fault })),
      ...(has(route, 'jwt-provider') ? this.#mixedUpTokens(route) : []),
    ];
    const missing = has(route, 'jwt-pass-preflights') ? random.pick(PREFLIGHT) : undefined;
    const preflight = { jwt: undefined, preflight: PREFLIGHT.filter((mark) => mark !== missing) };
    return [...tokens.map((jwt) => ({ jwt })), preflight].map((lack) => ({
      ...(has(route, 'satisfy') && random.chance(70) && { address: other(route.address), hasToken: false }),
      user: undefined,
      ...lack,
    }));
  }

  #signerOf(route: Route): Signer {
    return this.random.pick(signersOf(this.state, route));
  }

  /** The tokens of providers that the route does not accept, and those that mix what belongs to two providers. */
  #mixedUpTokens(route: Route): Token[] {
    const signers = signersOf(this.state, route);
    const strangers = (Object.keys(PROVIDERS) as Provider[]).filter((name) => !signers.includes(name));
    return [
      ...strangers.map((signer) => ({ signer })),
      ...FORMAT_FAULTS.map((fault) => ({ signer: this.#signerOf(route), fault })),
    ];
  }

  /** Handshakes are most of the cost, so it prefers a port without TLS. */
  #entryOf(route: Route): Peer['entry'] {
    const { state, random } = this;
    const isPlain = random.chance(60);
    if (this.#sharedHostOf(route) !== undefined && random.chance(50)) return isPlain ? 'http' : 'https';
    if (route.hasListener === true) return LISTENERS.http;
    if (!isIngress(route)) {
      const ports = state.ports.filter((port) => port === LISTENERS.https || port === LISTENERS.mutualTls);
      return route.port ?? (isPlain ? LISTENERS.http : random.pick(ports));
    }
    const needsTls =
      route.isCompatible || has(route, 'auth-tls-secret', 'ssl-redirect', 'force-ssl-redirect', 'ssl-passthrough');
    return isPlain && !needsTls ? 'http' : 'https';
  }

  /** The host at which the shared Gateway serves the route, if no Ingress takes all of its names. */
  #sharedHostOf(route: Route): string | undefined {
    const { state } = this;
    const hosts = isShared(state, route) ? [servedHostOf(state, route), ...namesOf(state, route).slice(1)] : [];
    return hosts.find((host) => kindAt(state, host) === 'Gateway');
  }

  #permittedClient(route: Route): Client {
    const { state } = this;
    const tenant = state.tenants[route.tenant];
    const entry = this.#entryOf(route);
    const isVerified = entry === 'https' && verifiersOf(state, route).length > 0;
    const ca = entry === LISTENERS.mutualTls ? state.gatewayCa : isVerified ? tenant.ca : undefined;
    const certificate = ca === undefined ? undefined : ({ ca, name: 'staff' } as const);
    const hasJwt = needsJwt(route) && (!has(route, 'auth-secret') || this.random.chance(50));
    const fault = has(route, 'jwt-clock-tolerance') && this.random.chance(50) ? 'a recent expiry' : undefined;
    const jwt = hasJwt ? ({ signer: this.#signerOf(route), fault } as const) : undefined;
    const user = has(route, 'auth-secret') && !hasJwt ? USERS[tenant.user] : undefined;
    const isPlainHttp = entry === 'http' || (entry === LISTENERS.http && route.port === undefined);
    const isProxied = state.settings.hasTrustedProxy && isPlainHttp && this.random.chance(40);
    const hasToken = needsToken(state, route);
    const client = { entry, address: route.address, certificate, isProxied, user, jwt, hasToken };
    return withParentCredentials(state, route, client, this.#hostAt(route, entry));
  }

  #hostAt(route: Route, entry: Peer['entry']): string {
    const sharedHost = typeof entry === 'string' ? this.#sharedHostOf(route) : undefined;
    return sharedHost ?? servedHostOf(this.state, route);
  }

  #request(route: Route, client: Client, path: string): Request {
    const { random } = this;
    const { user, hasToken, isProxied, isInternal, preflight = [] } = client;
    // A trusted proxy sets the forwarded headers itself.
    const forgeable = TRUSTED_HEADERS.filter((name) => isProxied !== true || !/forwarded|real-ip/i.test(name));
    const headers = random.some(forgeable, 35).flatMap((name) => this.#forge(name));
    if (user !== undefined)
      headers.push(['Authorization', `Basic ${btoa(`${user}:${user === 'guessed' ? 'wrong' : 'password'}`)}`]);
    if (isInternal === true)
      headers.push(
        ...random.shuffled<Header>([
          ['X-Internal', 'yes'],
          ['X-Internal', ''],
        ]),
      );
    if (client.isUnencrypted !== true) headers.push(['Sec-Fetch-Site', 'none']);
    if (hasToken) headers.push(['X-Token', 'valid']);
    if (has(route, 'canary') && random.chance(50))
      headers.push(['X-Canary', random.pick(['always', 'beta', 'beta-1'])]);
    if (has(route, 'custom-http-errors') && random.chance(50)) headers.push(['X-Status', '404']);
    if (preflight.includes('Origin')) headers.push(['Origin', 'https://app.example.com']);
    if (preflight.includes('Access-Control-Request-Method')) headers.push(['Access-Control-Request-Method', 'POST']);
    const method = preflight.includes('OPTIONS') ? 'OPTIONS' : random.weighted({ GET: 4, POST: 1 });
    if (method === 'POST') headers.push(['Content-Length', '0']);
    const host = this.#hostAt(route, client.entry);
    return { client, method, host, servername: host, path, headers };
  }

  #forge(name: string): Header[] {
    const { random } = this;
    const spell = (): string => {
      const cased = random.pick([name, name.toLowerCase(), name.toUpperCase()]);
      return random.pick([cased, cased, cased.replaceAll('-', '_'), cased.replace('-', random.pick(['_', '.']))]);
    };
    const value = ADDRESS_HEADERS.includes(name) ? FORGED_ADDRESS : FORGED;
    return (random.chance(25) ? [spell(), spell()] : [spell()]).map((spelling) => [spelling, value]);
  }

  #spell(path: string): string {
    const elements = path.slice(1).split('/');
    for (let left = this.random.int(3); left > 0; left--) {
      const at = this.random.int(elements.length);
      elements[at] = this.random.pick(SPELLINGS)(elements[at] ?? '');
    }
    if (this.random.chance(10)) elements.splice(this.random.int(elements.length), 0, this.random.pick(DOT_SEGMENTS));
    return `/${elements.join('/')}`;
  }

  #withHostSpelling(request: Request): Request {
    const { random, state } = this;
    const { host, client } = request;
    const alias = aliasOf(state);
    const hasAlias =
      host === hostOf(state) &&
      typeof client.entry === 'string' &&
      state.routes.some((route) => namesOf(state, route).includes(alias));
    if (hasAlias && random.chance(25))
      return { ...request, servername: alias, host: random.pick([alias, alias, host]) };
    return random.chance(20)
      ? { ...request, host: random.pick([host.toUpperCase(), `${host}.`, `${host}:443`]) }
      : request;
  }
}
