import { readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { BACKEND_ROUTE, CANARY_BACKEND, INGRESS_PATH, ROUTE_NAMES_FILE } from '../../config/shipped-contract.js';

/** A change of a route can rename its backend. The old one may finish requests for this long. */
const RENAMED_MS = 10 * 60_000;

export interface NamesChange {
  readonly routes: ReadonlySet<string>;
  /** A route that still exists has lost a backend. */
  readonly hasRenamed: boolean;
}

export interface IngressPath {
  /** `exact`, `elements`, `prefix` or `regex`. */
  readonly type: string;
  readonly value: string;
}

/** The route of each backend in the published output. */
export class BackendNames {
  #version = '';
  #backends = new Map<string, { readonly route: string; readonly expires?: number }>();
  /** By backend and site. */
  #paths = new Map<string, IngressPath[]>();

  constructor(private readonly directory: string) {}

  routeOf(backend: string): string | undefined {
    return this.#backends.get(backend)?.route;
  }

  pathsOf(backend: string, site: string): readonly IngressPath[] {
    return this.#paths.get(`${backend.replace(CANARY_BACKEND, '')} ${site}`) ?? [];
  }

  /** Undefined if the file is unchanged or cannot be read. */
  async refresh(): Promise<NamesChange | undefined> {
    const text = await this.#readChanged().catch(() => undefined);
    if (text === undefined) return undefined;
    this.#paths = pathsIn(text);
    const lines = text.matchAll(BACKEND_ROUTE);
    const [before, now] = [this.#backends, performance.now()];
    this.#backends = new Map([...lines].map(([, backend = '', route = '']) => [backend, { route }]));
    const routes = new Set([...this.#backends.values()].map(({ route }) => route));
    let hasRenamed = false;
    for (const [backend, { route, expires }] of before) {
      if (this.#backends.has(backend) || !routes.has(route) || (expires ?? now) < now) continue;
      this.#backends.set(backend, { route, expires: expires ?? now + RENAMED_MS });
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

function pathsIn(text: string): Map<string, IngressPath[]> {
  const paths = new Map<string, IngressPath[]>();
  for (const [, backend, site, type = '', value = ''] of text.matchAll(INGRESS_PATH)) {
    const own = paths.get(`${backend} ${site}`) ?? [];
    paths.set(`${backend} ${site}`, own);
    own.push({ type, value });
  }
  return paths;
}
