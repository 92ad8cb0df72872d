import { setMaxListeners } from 'node:events';
import type { Logger } from 'pino';
import { Agent } from 'undici';
import { orTimeout, within, withTimeout } from '../../util/limited-signal.js';
import type { ApiClient } from '../client/api-client.js';
import { endpointSlices, originOf } from '../client/endpoint-slices.js';
import { messageOf } from '../../util/system-error.js';

export interface SiblingOptions {
  readonly client: Pick<ApiClient, 'json'>;
  readonly namespace: string;
  /** The Service that selects all replicas. */
  readonly service: string;
  /** The IP address of this replica. Without it the replica also probes itself, which is harmless. */
  readonly ownAddress: string | undefined;
  /** The name to verify in a sibling's certificate: `<service>.<namespace>.svc`. */
  readonly serverName: string;
  /** The current CAs as PEM. Empty means the system's CAs. Undefined means that no sibling can be verified. */
  readonly ca: () => string | undefined;
  /** HTTPS port of every replica; 8443 by default. */
  readonly port?: number;
  readonly log: Pick<Logger, 'debug' | 'warn'>;
  /** The timeout for all probes together. The default of 700 ms fits into the 900 ms of a /readyz entry. */
  readonly limitMs?: number;
}

/**
 * `graph`: a Ready sibling has completed its first render. `none`: no sibling is Ready, or none has a graph. `unknown`:
 * no sibling reported a graph, but at least one could not be probed.
 */
export interface SiblingReport {
  readonly kind: 'graph' | 'none' | 'unknown';
  /** One line for /readyz. */
  readonly reason: string;
}

const HTTPS_PORT = 8443;
/** `own` stops the sibling from probing its own siblings, which would make two cold replicas wait for each other. */
const GRAPH_PATH = '/readyz/render-graph?own';
const VERIFIED_PATH = '/readyz/checker?own';
const LIMIT_MS = 700;
/** No probe waits for that answer. */
const VERIFIED_LIMIT_MS = 5_000;
/** How long a report is cached. */
const CACHE_MS = 1_000;
/** At most this many siblings are probed, all at once. */
const MAX_SIBLINGS = 32;
const MAX_BODY_BYTES = 512;
const MAX_REASON = 200;

/**
 * Lets a cold replica ask its Ready siblings whether one has a render graph, over TLS verified against the Service's
 * name. The answer `ok` means a graph. `ok: <note>` or a failed check means none. Anything else, including a connection
 * or certificate error, means unknown. This cannot deadlock, because a render never waits for readiness. Replicas that
 * start together see no Ready sibling, so each reports Ready with a note, which the others read as none. A killed
 * replica counts as unknown until its endpoint is removed: at once if its container exits, or after about 50 s if its
 * node is lost.
 */
export class Siblings {
  #last: { readonly at: number; readonly report: SiblingReport } | undefined;
  #probing: Promise<SiblingReport> | undefined;
  readonly #closing = new AbortController();
  readonly #limitMs: number;

  constructor(private readonly options: SiblingOptions) {
    this.#limitMs = options.limitMs ?? LIMIT_MS;
  }

  /** Never rejects, and resolves within the timeout. */
  ask(): Promise<SiblingReport> {
    const { at, report } = this.#last ?? {};
    if (at !== undefined && report !== undefined && performance.now() - at < CACHE_MS) return Promise.resolve(report);
    return (this.#probing ??= this.#probe().finally(() => (this.#probing = undefined)));
  }

  /** Whether a Ready sibling names this output as the last that has passed a full check. False if that is unknown. */
  async hasVerified(output: string): Promise<boolean> {
    const ca = this.options.ca();
    if (ca === undefined) return false;
    const signal = orTimeout(this.#closing.signal, VERIFIED_LIMIT_MS);
    const agent = this.#agent(ca, VERIFIED_LIMIT_MS);
    try {
      const origins = (await this.#readyOrigins(signal)).slice(0, MAX_SIBLINGS);
      const asked = origins.map((origin) => answerOf(agent, origin, VERIFIED_PATH, signal).catch(() => ''));
      return (await Promise.all(asked)).includes(`200 ok: ${output}`);
    } catch {
      return false;
    } finally {
      void agent.destroy();
    }
  }

  /** Aborts the running probes. */
  close(): void {
    this.#closing.abort(new Error('this replica is shutting down'));
  }

  async #probe(): Promise<SiblingReport> {
    const report = await withTimeout(this.#limitMs, (limit) => {
      const signal = AbortSignal.any([this.#closing.signal, limit]);
      // Each probe adds a listener, and Node warns of a leak above ten.
      setMaxListeners(0, signal);
      return this.#report(signal);
    });
    this.#logReport(report);
    this.#last = { at: performance.now(), report };
    return report;
  }

  async #report(signal: AbortSignal): Promise<SiblingReport> {
    try {
      const origins = await this.#readyOrigins(signal);
      return origins.length === 0
        ? { kind: 'none', reason: 'no other replica is Ready' }
        : await this.#reportOf(origins, signal);
    } catch (error) {
      return unknown(`the EndpointSlices of Service ${this.options.service} cannot be read: ${textOf(error)}`);
    }
  }

  /** The origins of the other Ready replicas. Throws if the list fails or an address is not an IP address. */
  async #readyOrigins(signal: AbortSignal): Promise<readonly string[]> {
    const { client, namespace, service, ownAddress, port = HTTPS_PORT } = this.options;
    const slices = await endpointSlices(client, { namespace, name: service }, signal);
    const endpoints = slices.flatMap((slice) => slice.endpoints ?? []);
    // In the EndpointSlice API, a missing `ready` means ready, and an endpoint's addresses are interchangeable.
    const ready = endpoints.filter(({ conditions }) => conditions?.ready !== false);
    const addresses = ready.flatMap(({ addresses: [first] = [] }) => first ?? []);
    const origins = new Set(addresses.map((address) => originOf('https', address, port)));
    if (ownAddress !== undefined) origins.delete(originOf('https', ownAddress, port));
    return [...origins];
  }

  async #reportOf(origins: readonly string[], signal: AbortSignal): Promise<SiblingReport> {
    const ca = this.options.ca();
    if (ca === undefined) return unknown('there is no CA to verify other replicas with');
    const agent = this.#agent(ca, this.#limitMs);
    try {
      const asked = origins.slice(0, MAX_SIBLINGS).map((origin) => probeOne(agent, origin, signal));
      const graph = await Promise.any(asked.map(withGraph)).catch(() => undefined);
      return graph ?? summary(await Promise.all(asked), origins.length);
    } finally {
      void agent.destroy();
    }
  }

  /** A new pool each time leaves no connection open and picks up a replaced CA. */
  #agent(ca: string, timeout: number): Agent {
    return new Agent({
      allowH2: false,
      connect: { ...(ca === '' ? {} : { ca }), servername: this.options.serverName, rejectUnauthorized: true, timeout },
      maxResponseSize: MAX_BODY_BYTES,
    });
  }

  /** Warns when probing starts to fail, because a missing permission or a wrong certificate needs an operator. */
  #logReport({ kind, reason }: SiblingReport): void {
    const { log, namespace, service, port = HTTPS_PORT } = this.options;
    const effect = 'this replica is not Ready until its own first render has ended';
    const fix = `if it persists, let the service account list endpointslices in ${namespace}, let the replicas reach each other on port ${port}, and give them certificates from the same CA`;
    const isNews = this.#last?.report.kind !== kind && !this.#closing.signal.aborted;
    if (kind !== 'unknown') log.debug({ service, namespace, kind, reason }, 'probed other replicas');
    else if (isNews) log.warn({ service, namespace, reason, effect, fix }, 'cannot probe other replicas');
  }
}

/** Never rejects. */
async function probeOne(agent: Agent, origin: string, signal: AbortSignal): Promise<SiblingReport> {
  const name = origin.replace('https://', '');
  try {
    return parseAnswer(name, await answerOf(agent, origin, GRAPH_PATH, signal));
  } catch (error) {
    return unknown(`${name} cannot be probed: ${textOf(error)}`);
  }
}

/** The status and the body, with a space between them. */
function answerOf(agent: Agent, origin: string, path: string, signal: AbortSignal): Promise<string> {
  const headers = { 'user-agent': 'rendergate' };
  const text = async (): Promise<string> => {
    const { statusCode, body } = await agent.request({ origin, path, method: 'GET', headers, signal });
    return `${statusCode} ${await body.text()}`;
  };
  return within(signal, text());
}

function parseAnswer(name: string, answer: string): SiblingReport {
  if (answer === '200 ok') return { kind: 'graph', reason: `${name} can validate` };
  if (answer.startsWith('200 ok: ') || answer.startsWith('500 internal server error: '))
    return { kind: 'none', reason: `${name} cannot validate yet` };
  return unknown(`${name} sent an unexpected response (status ${answer.slice(0, 3)})`);
}

async function withGraph(asked: Promise<SiblingReport>): Promise<SiblingReport> {
  const report = await asked;
  if (report.kind !== 'graph') throw new Error(report.reason);
  return report;
}

function summary(answers: readonly SiblingReport[], siblings: number): SiblingReport {
  const unreachable = answers.find(({ kind }) => kind === 'unknown');
  if (unreachable !== undefined) return unreachable;
  if (siblings > answers.length)
    return unknown(`only ${answers.length} of ${siblings} other Ready replicas were probed`);
  return { kind: 'none', reason: `none of the ${siblings} other Ready replicas has completed a render` };
}

function unknown(reason: string): SiblingReport {
  return { kind: 'unknown', reason };
}

function textOf(error: unknown): string {
  const text = messageOf(error);
  return text.slice(0, MAX_REASON);
}
