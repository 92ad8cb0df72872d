import { FEATURES, ROWS } from './features.js';
import { protocolOf } from './manifests.js';
import type { Peer } from './rules.js';
import type { Role, Route, State } from './state.js';

/** These count only if this Pod gets a request. All others count if the application does. */
const ROLES: readonly (readonly [RegExp, Role])[] = [
  [/^canary/, 'canary'],
  [/^(default-backend|custom-http-errors)$/, 'errors'],
  [/^RequestMirror$/, 'mirror'],
];

/** The pairs of `FEATURES` that share none of the sets. */
export function missingPairs(sets: Iterable<ReadonlySet<string>>): string[] {
  const partners = new Map(FEATURES.map((name) => [name, new Set<string>()]));
  for (const set of sets) for (const first of set) for (const second of set) partners.get(first)?.add(second);
  return FEATURES.flatMap((first, at) =>
    FEATURES.slice(at + 1).flatMap((second) => (partners.get(first)?.has(second) ? [] : `${first} + ${second}`)),
  );
}

/** Records the features of the routes that have served a request. An object that is denied or closed adds nothing. */
export class Coverage {
  /** The features that were served together, on one host in one state. */
  readonly #served = new Map<State, Set<string>>();
  readonly #onHttpRoutes = new Set<string>();

  add(state: State, route: Route, role: Role, entry: Peer['entry'], isPassedThrough: boolean): void {
    if (role === 'auth') return;
    const features = route.features.filter((name) => {
      if (isPassedThrough) return /^(ssl-passthrough|(allow|deny)-source-range)$/.test(name);
      return name !== 'ssl-passthrough' && (ROLES.find(([pattern]) => pattern.test(name))?.[1] ?? role) === role;
    });
    if (typeof entry === 'number')
      features.push(route.kind, route.kind === 'TLSRoute' ? 'TLS' : protocolOf(state, entry));
    const served = this.#served.get(state) ?? new Set();
    this.#served.set(state, served);
    for (const name of features) served.add(name);
    if (route.kind === 'HTTPRoute') for (const name of features) this.#onHttpRoutes.add(name);
  }

  unserved(): string[] {
    return FEATURES.filter((name) => this.#hosts(name) === 0);
  }

  /** The pairs that were never served together, and the annotations that no HTTPRoute was served with. */
  rareGaps(): string[] {
    const unused = [...ROWS.values()].filter(
      ({ name, appliesToRoutes, isNginxOnly }) => appliesToRoutes && !isNginxOnly && !this.#onHttpRoutes.has(name),
    );
    // Passthrough takes the host's TLS connections, and a sibling's access rule turns it off.
    const pairs = missingPairs(this.#served.values()).filter((pair) => !pair.includes('ssl-passthrough'));
    return [...pairs, ...unused.map(({ name }) => `${name} on an HTTPRoute`)];
  }

  toString(): string {
    const pairs = (FEATURES.length * (FEATURES.length - 1)) / 2;
    const served = FEATURES.length - this.unserved().length;
    return [
      `Hosts that served each feature: ${FEATURES.map((name) => `${name} ${this.#hosts(name)}`).join(', ')}`,
      `Served ${served} of ${FEATURES.length} features, and ${pairs - missingPairs(this.#served.values()).length} of ${pairs} pairs on one host`,
    ].join('\n');
  }

  #hosts(feature: string): number {
    return new Set([...this.#served].flatMap(([{ seed }, served]) => (served.has(feature) ? seed : []))).size;
  }
}
