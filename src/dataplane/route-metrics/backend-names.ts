import { readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import {
  BACKEND_ROUTE,
  CANARY_BACKEND,
  CANARY_NAME,
  CERTIFICATE_EXPIRY,
  EXACT_SERIES,
  INGRESS_PATH,
  MAIN_LAST_RESORT,
  ROUTE_NAMES_FILE,
  routeParts,
} from '../../config/shipped-contract.js';

/** A change of a route can rename its backend. The old one may finish requests for this long. */
const RENAMED_MS = 10 * 60_000;

export interface NamesChange {
  readonly routes: ReadonlySet<string>;
  /** A route that still exists has lost a backend. */
  readonly hasRenamed: boolean;
}

/** Whose requests those of a backend are. */
export interface Destination {
  /** NAMESPACE/KIND/NAME/SERVICE NAMESPACE/SERVICE. */
  readonly route: string;
  readonly isIngress: boolean;
  /** `name` is what ingress-nginx calls the canary. It is empty unless those series are on. */
  readonly canary?: { readonly name: string; readonly main: Destination };
}

export interface CertificateExpiry {
  readonly namespace: string;
  readonly secret: string;
  readonly host: string;
  /** In seconds since 1970. */
  readonly expires: number;
}

export interface IngressPath {
  /** `exact`, `elements`, `prefix` or `regex`. */
  readonly type: string;
  readonly value: string;
}

/** The route of each backend in the published output. */
export class BackendNames {
  /** The metrics for which HAProxy reports every request. */
  series: ReadonlySet<string> = new Set();
  certificates: readonly CertificateExpiry[] = [];
  #version = '';
  #backends = new Map<string, Destination & { readonly expires?: number }>();
  /** By backend and site. */
  #paths = new Map<string, IngressPath[]>();

  constructor(private readonly directory: string) {}

  /** A canary's backend can pass a request to the main Service, which only the name of the server shows. */
  destinationOf(backend: string, server = ''): Destination | undefined {
    const destination = this.#backends.get(backend);
    return destination?.canary && MAIN_LAST_RESORT.test(server) ? destination.canary.main : destination;
  }

  pathsOf(backend: string, site: string): readonly IngressPath[] {
    return this.#paths.get(`${backend.replace(CANARY_BACKEND, '')} ${site}`) ?? [];
  }

  /** Undefined if the file is unchanged or cannot be read. */
  async refresh(): Promise<NamesChange | undefined> {
    const text = await this.#readChanged().catch(() => undefined);
    if (text === undefined) return undefined;
    this.#paths = pathsIn(text);
    this.series = new Set(EXACT_SERIES.exec(text)?.[1]?.split(','));
    this.certificates = certificatesIn(text);
    const before = this.#backends;
    const now = performance.now();
    this.#backends = destinationsIn(text);
    const routes = new Set([...this.#backends.values()].map(({ route }) => route));
    let hasRenamed = false;
    for (const [backend, destination] of before) {
      const { route, expires } = destination;
      if (this.#backends.has(backend) || !routes.has(route) || (expires ?? now) < now) continue;
      this.#backends.set(backend, { ...destination, expires: expires ?? now + RENAMED_MS });
      hasRenamed ||= expires === undefined;
    }
    return { routes, hasRenamed };
  }

  async #readChanged(): Promise<string | undefined> {
    const path = join(this.directory, ROUTE_NAMES_FILE);
    const { ino, mtimeMs, size } = await stat(path);
    const version = `${ino} ${mtimeMs} ${size}`;
    if (version === this.#version) return undefined;
    const text = await readFile(path, 'utf8');
    this.#version = version;
    return text;
  }
}

function destinationsIn(text: string): Map<string, Destination> {
  const destinations = new Map<string, Destination>();
  for (const [, backend = '', route = ''] of text.matchAll(BACKEND_ROUTE)) {
    destinations.set(backend, { route, isIngress: routeParts(route)[1] === 'Ingress' });
  }
  const canaryNames = new Map([...text.matchAll(CANARY_NAME)].map(([, backend, name]) => [backend, name]));
  for (const [backend, destination] of destinations) {
    const main = CANARY_BACKEND.test(backend) && destinations.get(backend.replace(CANARY_BACKEND, ''));
    if (main) destinations.set(backend, { ...destination, canary: { name: canaryNames.get(backend) ?? '', main } });
  }
  return destinations;
}

function certificatesIn(text: string): CertificateExpiry[] {
  return [...text.matchAll(CERTIFICATE_EXPIRY)].map(([, namespace = '', secret = '', host = '', expires]) => ({
    namespace,
    secret,
    host,
    expires: Number(expires),
  }));
}

function pathsIn(text: string): Map<string, IngressPath[]> {
  const paths = new Map<string, IngressPath[]>();
  for (const [, backend, site, type = '', value = ''] of text.matchAll(INGRESS_PATH)) {
    const own = paths.getOrInsert(`${backend} ${site}`, []);
    own.push({ type, value });
  }
  return paths;
}
