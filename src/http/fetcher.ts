import type { Dispatcher } from 'undici';
import type { HttpSettings } from '../config/render-config.js';
import { type ApiServerReader, fetchClusterKeys, isClusterKeys } from './cluster-keys.js';
import { Credentials } from './credentials.js';
import { FetchError, fetchText } from './fetch-text.js';
import { CONCURRENT_REQUESTS, type FetchResult, OriginQueue } from './origin-queue.js';
import type { WatchedUrl } from './watched-url.js';

export interface FetcherOptions {
  readonly settings: HttpSettings;
  /** Directory of the files that `spec.http.origins` names. */
  readonly credentials: string;
  /** Undefined outside a cluster. */
  readonly apiServer?: ApiServerReader | undefined;
  /** Has the variables of an egress proxy. The default is that of the process. */
  readonly env?: NodeJS.ProcessEnv | undefined;
}

/** The share of the request timeout that connecting may take. */
const CONNECT_SHARE = 0.75;

/** Sends the requests of `http.fetch`, each in its origin's queue and with its origin's credentials. */
export class Fetcher {
  /** Created on first use: most configurations fetch nothing, and loading undici takes a fifth of the startup time. */
  #agent: Promise<Dispatcher> | undefined;
  readonly #queues = new Map<string, OriginQueue>();
  readonly #credentials: Credentials;
  readonly #closing = new AbortController();

  constructor(private readonly options: FetcherOptions) {
    this.#credentials = new Credentials(options.credentials, options.settings);
  }

  fetch(url: WatchedUrl, isUrgent: boolean): Promise<FetchResult> {
    const { origin } = new URL(url.need.url);
    return this.#queueOf(origin).ask(() => this.#send(url, origin), isUrgent);
  }

  async close(): Promise<void> {
    this.#closing.abort();
    const agent = await this.#agent?.catch(() => undefined);
    await agent?.destroy();
  }

  #queueOf(origin: string): OriginQueue {
    return this.#queues.getOrInsertComputed(origin, () => new OriginQueue());
  }

  async #send(url: WatchedUrl, origin: string): Promise<FetchResult> {
    const { settings, apiServer } = this.options;
    const { signal } = this.#closing;
    if (apiServer !== undefined && isClusterKeys(url.need.url, settings))
      return { fetched: await fetchClusterKeys(apiServer, settings, signal), authority: '' };
    try {
      const authority = this.#credentials.digest(origin);
      const agent = await (this.#agent ??= this.#openAgent());
      const fetched = await fetchText(agent, settings, {
        url: url.need.url,
        headers: url.need.headers,
        validators: url.validatorsFor(authority),
        authorization: (hop) => this.#credentials.of(hop),
        signal,
      });
      return { fetched, authority };
    } catch (error) {
      if (!(error instanceof FetchError)) throw error;
      return { fetched: { kind: 'failed', why: error.message }, authority: '' };
    }
  }

  async #openAgent(): Promise<Dispatcher> {
    const { egressAgent } = await import('./egress-agent.js');
    const { env = process.env, settings } = this.options;
    return egressAgent({
      env,
      connections: CONCURRENT_REQUESTS,
      connectMs: settings.timeoutMs * CONNECT_SHARE,
      onConnectFailure: (origin) => this.#queueOf(origin).connectFailed(),
    });
  }
}
