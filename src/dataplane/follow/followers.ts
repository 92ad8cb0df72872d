import { Agent } from 'undici';
import * as z from 'zod';
import { printableText } from '../../check/messages/checker-messages.js';
import { orTimeout, within } from '../../util/limited-signal.js';
import type { ApiClient } from '../../cluster/client/api-client.js';
import { type EndpointSlice, endpointSlices, originOf } from '../../cluster/client/endpoint-slices.js';
import { inPool } from '../../util/pool.js';
import { messageOf } from '../../util/system-error.js';
import { type Position, positionSchema } from '../publish/published-occurrence.js';

/** What `rendergate follow` says on the stream and at `/occurrence`. That is plain HTTP, so it must contain no secrets. */
export interface FollowerReport {
  /** The last one received, even if HAProxy refused it. Undefined before the first, and while one is being applied. */
  readonly occurrence?: string | undefined;
  /** The digest of that occurrence's index. */
  readonly digest?: string | undefined;
  /** Replaces `digest` while a newer occurrence is being applied. */
  readonly previous?: string | undefined;
  /** Of the last one that was written. Only at `/occurrence`. */
  readonly position?: Position | undefined;
  /** A reload for that newer occurrence is scheduled or under way. */
  readonly reloading?: boolean | undefined;
  /** Why HAProxy does not run it, if so. */
  readonly problem?: string | undefined;
  /** HAProxy's version. It is known only if HAProxy is reloaded through its socket. */
  readonly version?: string | undefined;
}

export interface FollowersOptions {
  readonly client: Pick<ApiClient, 'json'>;
  readonly namespace: string;
  /** The Service whose EndpointSlices give the addresses and the port of `rendergate follow`. */
  readonly service: string;
  /** Those EndpointSlices, from a watch. They are listed while it returns undefined. */
  readonly watched?: () => readonly EndpointSlice[] | undefined;
  /** Followers that are connected report by themselves. The others are asked. */
  readonly stream?: { reportOf(follower: FollowerIdentity): FollowerReport | undefined };
  /** The timeout of each request, 2 s by default. */
  readonly limitMs?: number;
}

/**
 * Whether one HAProxy runs the awaited occurrence, has refused it, is reloading, has yet to fetch it, or is
 * unreachable.
 */
export interface FollowerState {
  readonly kind: 'runs' | 'refuses' | 'reloads' | 'takes' | 'silent';
  /** For `runs`: the index of its digest among the awaited ones. */
  readonly position?: number;
  /** One line with the Pod, the cause, the effect and the fix. Empty for `runs`. */
  readonly problem: string;
  /** Of that HAProxy, where it is known. */
  readonly running?: { readonly pod: string; readonly version: string } | undefined;
}

/** The digests of the acceptable occurrences, oldest first. More may be published during a request. */
type AwaitedDigests = () => readonly (string | undefined)[];

export interface FollowerIdentity {
  /** The Pod's name, or else its address. */
  readonly name: string | undefined;
  readonly address: string | undefined;
  /** Its health port. */
  readonly port: number | undefined;
}

interface Follower extends FollowerIdentity {
  readonly name: string;
  readonly origin: string;
  readonly isServing: boolean;
  /** What it has reported on the stream. */
  readonly report?: FollowerReport | undefined;
}

const LIMIT_MS = 2_000;
const CONCURRENT_REQUESTS = 32;
/** Room for 300 characters from HAProxy (message-filter.ts), plus the Pod, the effect and the fix. */
const MAX_CHARACTERS = 700;
const MAX_BODY_BYTES = 8 * 1024;

const reportSchema = z.object({
  digest: z.string().optional(),
  previous: z.string().optional(),
  position: positionSchema.optional(),
  reloading: z.boolean().optional(),
  problem: z.string().optional(),
  version: z.string().optional(),
});

/**
 * Asks the followers whether their HAProxies run what is published. Only Pods that are Ready and not terminating count.
 * So a Pod that cannot start blocks nothing, and a dead node blocks only until the control plane notices, after about
 * 50 s. If no Pod is Ready, those that answer count, so that they can report why HAProxy does not start.
 */
export class Followers {
  constructor(private readonly options: FollowersOptions) {}

  /** Pods that start or terminate count too, because they would read the Secrets. */
  get areAllConnected(): boolean {
    const { watched, stream } = this.options;
    const all = (watched?.() ?? []).flatMap(identitiesIn);
    return all.length > 0 && all.every((follower) => stream?.reportOf(follower) !== undefined);
  }

  /** Never rejects, and returns early when the signal aborts. The list is empty if there are no followers. */
  async ask(awaited: AwaitedDigests, signal: AbortSignal): Promise<readonly FollowerState[]> {
    const { namespace, service, limitMs = LIMIT_MS } = this.options;
    const limit = orTimeout(signal, limitMs);
    try {
      const all = await this.#followers(limit);
      const serving = all.filter(({ isServing }) => isServing);
      if (serving.length > 0) return await statesOf(serving, awaited, limitMs, signal);
      return (await statesOf(all, awaited, limitMs, signal)).filter(({ kind }) => kind !== 'silent');
    } catch (error) {
      const fix = `let the service account list endpointslices in ${namespace}`;
      return [silent(`the EndpointSlices of Service ${service} cannot be read: ${textOf(error, limit)}`, fix)];
    }
  }

  async #followers(signal: AbortSignal): Promise<readonly Follower[]> {
    const { client, namespace, service: name, watched, stream } = this.options;
    const slices = watched?.() ?? (await endpointSlices(client, { namespace, name }, signal));
    return slices.flatMap(followersIn).map((follower) => ({ ...follower, report: stream?.reportOf(follower) }));
  }
}

function identitiesIn({ ports, endpoints }: EndpointSlice): readonly FollowerIdentity[] {
  const port = ports?.[0]?.port;
  return (endpoints ?? []).map(({ addresses, targetRef }) => ({
    name: targetRef?.name,
    address: addresses?.[0],
    port,
  }));
}

function followersIn({ ports, endpoints }: EndpointSlice): readonly Follower[] {
  const port = ports?.[0]?.port;
  if (port === undefined) return [];
  return (endpoints ?? []).flatMap(({ addresses: [address] = [], conditions = {}, targetRef }) => {
    if (address === undefined || conditions.terminating === true) return [];
    const origin = originOf('http', address, port);
    // Unlike `ready`, `serving` is accurate even if the Service has `publishNotReadyAddresses`.
    const isServing = (conditions.serving ?? conditions.ready) !== false;
    return [{ name: targetRef?.name ?? new URL(origin).host, address, port, origin, isServing }];
  });
}

async function statesOf(
  followers: readonly Follower[],
  awaited: AwaitedDigests,
  limitMs: number,
  signal: AbortSignal,
): Promise<readonly FollowerState[]> {
  // A new pool each time leaves no connection open.
  const agent = new Agent({ maxResponseSize: MAX_BODY_BYTES });
  const states: FollowerState[] = [];
  try {
    await inPool([...followers.entries()], CONCURRENT_REQUESTS, async ([at, follower]) => {
      states[at] = await stateOf(agent, follower, awaited, orTimeout(signal, limitMs));
    });
    return states;
  } finally {
    void agent.destroy();
  }
}

async function stateOf(
  agent: Agent,
  { name, origin, report: streamed }: Follower,
  awaited: AwaitedDigests,
  signal: AbortSignal,
): Promise<FollowerState> {
  try {
    const report = streamed ?? (await within(signal, reportOf(agent, origin, signal)));
    const { problem, reloading, version } = report;
    const position = positionOf(report, awaited());
    const running = version === undefined ? undefined : { pod: name, version };
    if (position < 0)
      return { kind: reloading === true ? 'reloads' : 'takes', problem: shown(`${name}: ${NOT_TAKEN}`), running };
    if (problem === undefined) return { kind: 'runs', position, problem: '', running };
    return { kind: 'refuses', problem: shown(`${name}: ${problem}`), running };
  } catch (error) {
    const fix = `let this server reach ${origin}, and run \`rendergate follow\` of the same version there`;
    return silent(`${name} does not report which configuration its HAProxy runs: ${textOf(error, signal)}`, fix);
  }
}

/** A digest recurs when a change is undone. A follower that is moving on from it has not reached the newest occurrence. */
function positionOf({ digest, previous }: FollowerReport, awaited: ReturnType<AwaitedDigests>): number {
  if (digest !== undefined) return awaited.lastIndexOf(digest);
  return previous === undefined ? -1 : awaited.slice(0, -1).indexOf(previous);
}

async function reportOf(agent: Agent, origin: string, signal: AbortSignal): Promise<FollowerReport> {
  const headers = { 'user-agent': 'rendergate' };
  const { statusCode, body } = await agent.request({ origin, path: '/occurrence', method: 'GET', headers, signal });
  const text = await body.text();
  if (statusCode !== 200) throw new Error(`it answers with status ${statusCode}`);
  const report = parseFollowerReport(text);
  if (report === undefined) throw new Error('its response is not a valid report');
  return report;
}

export function parseFollowerReport(text: string): FollowerReport | undefined {
  try {
    return reportSchema.parse(JSON.parse(text));
  } catch {
    return undefined;
  }
}

const NOT_TAKEN =
  'it has not loaded the published configuration yet; HAProxy still runs an earlier one; see the log of `rendergate follow` in that Pod';

function silent(cause: string, fix: string): FollowerState {
  return { kind: 'silent', problem: shown(`${cause}; HAProxy may still run the previous configuration; ${fix}`) };
}

function textOf(error: unknown, limit: AbortSignal): string {
  if (limit.aborted) return 'no answer in time';
  return messageOf(error);
}

/** The response is untrusted and goes into logs, statuses and Events, so it is reduced to one printable line. */
function shown(text: string): string {
  return printableText(Buffer.from(text)).replace(/\s+/g, ' ').trim().slice(0, MAX_CHARACTERS);
}
