import { type IncomingMessage, type OutgoingHttpHeaders, request as httpRequest, type RequestOptions } from 'node:http';
import { Readable } from 'node:stream';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Logger } from 'pino';
import type { CheckSettings } from '../../config/render-config.js';
import type { CheckPool } from '../check-pools.js';
import {
  type Answer,
  decodeAnswer,
  encodeFiles,
  MOST_ANSWER_BYTES,
  POOL_HEADER,
  TIMEOUT_HEADER,
  transferLimits,
} from './check-protocol.js';
import { largestMemoryMiB } from '../local/memory-limit.js';
import type { CheckEnd, CheckRunner, Trouble } from '../check-runner.js';
import { type CheckFile, NO_TIMEOUT } from '../checker.js';
import { type HaproxyChecker, LanedChecker } from '../laned-checker.js';
import { RemoteWatch } from './remote-watch.js';
import { errorCode } from '../local/run-program.js';
import { orTimeout } from '../../util/limited-signal.js';

export interface RemoteCheckerOptions {
  readonly settings: CheckSettings;
  /** Unix socket of `rendergate checker`. */
  readonly socket: string;
  readonly log: Pick<Logger, 'info' | 'warn'>;
  /** Allowed beyond the time limit of a run, milliseconds. */
  readonly graceMs?: number;
}

/** Time to write the files, kill a run that times out, and transfer the request and the answer. */
const GRACE_MS = 5_000;

/**
 * A checker behind a Unix socket (docs/internals/architecture.md#admission). Lanes, verdicts and message filtering stay in this
 * process. While the checker is disconnected there are no verdicts, and the client keeps reconnecting.
 */
export function createRemoteChecker(options: RemoteCheckerOptions): HaproxyChecker {
  const watch = new RemoteWatch(options.socket, options.settings, options.log);
  const runner = new RemoteRunner(options, watch);
  return new LanedChecker(runner, options.settings, (message, fields) => options.log.warn(fields, message));
}

class RemoteRunner implements CheckRunner {
  readonly hindrance = undefined;

  constructor(
    private readonly options: RemoteCheckerOptions,
    private readonly watch: RemoteWatch,
  ) {}

  get identity(): string {
    return this.watch.identity;
  }

  get problem(): string | undefined {
    return this.watch.problem;
  }

  probeVersion(): Promise<string | undefined> {
    return this.watch.version();
  }

  async run(
    files: readonly CheckFile[],
    signal: AbortSignal,
    timeoutMs?: number,
    pool: CheckPool = 'regular',
  ): Promise<CheckEnd> {
    if (signal.aborted) return { kind: 'aborted' };
    const { parts, bytes } = encodeFiles(files);
    const { settings, graceMs = GRACE_MS } = this.options;
    const limits = transferLimits(largestMemoryMiB(settings));
    if (bytes > limits.bytes) return none('failed', tooLarge(`${bytes} bytes`, limits.bytes));
    if (files.length > limits.files) return none('failed', tooLarge(`${files.length} files`, limits.files));
    const withinMs = Math.min((timeoutMs ?? settings.timeoutMs) + graceMs, NO_TIMEOUT);
    const call = orTimeout(signal, withinMs);
    try {
      const headers = {
        'content-length': bytes,
        [POOL_HEADER]: pool,
        ...(timeoutMs !== undefined && { [TIMEOUT_HEADER]: timeoutMs }),
      };
      return this.understood(await this.post(parts, headers, call));
    } catch (error) {
      if (signal.aborted) return { kind: 'aborted' };
      return call.aborted ? none('timeout', late(withinMs)) : this.lost(error);
    }
  }

  close(): Promise<void> {
    this.watch.close();
    return Promise.resolve();
  }

  /** Resolves with the answer's status and body, whose length is bounded. */
  private post(parts: Iterable<Buffer>, headers: OutgoingHttpHeaders, signal: AbortSignal): Promise<Reply> {
    const options: RequestOptions = {
      socketPath: this.options.socket,
      path: '/check',
      method: 'POST',
      signal,
      // A connection of its own for each check: ending it ends the run, and none goes stale when the checker restarts.
      agent: false,
      headers: { ...headers, 'content-type': 'application/octet-stream' },
    };
    return new Promise((resolve, reject) => {
      const req = httpRequest(options, (res) => {
        readReply(res).then((reply) => {
          resolve(reply);
          // The checker may refuse the request before the body is sent.
          req.destroy();
        }, reject);
      });
      req.on('error', reject);
      Readable.from(inBatches(parts)).pipe(req);
    });
  }

  private understood({ status, body }: Reply): CheckEnd {
    if (status === 503) return none('failed', BUSY);
    const answer = status === 200 ? decodeAnswer(body) : undefined;
    if (answer === undefined) return none('failed', nonsense(status));
    this.watch.heard(answer.identity);
    return this.endOf(answer);
  }

  private endOf({ end }: Answer): CheckEnd {
    if (end.kind === 'missing') return none('missing', NO_PROGRAM);
    if (end.kind === 'failed') return none('failed', NOT_RUN);
    // The checker aborted the run because it is shutting down. The caller did not.
    if (end.kind === 'aborted') return none('missing', away(this.options.socket, 'it is shutting down'));
    return end;
  }

  private lost(error: unknown): CheckEnd {
    const code = errorCode(error);
    if (error instanceof OversizeError) return none('failed', nonsense(200));
    return none('missing', away(this.options.socket, REASONS.get(code) ?? code));
  }
}

const BATCH_FILES = 64;

/** One write for each batch, and a turn of the event loop between batches. */
async function* inBatches(parts: Iterable<Buffer>): AsyncGenerator<Buffer> {
  const batch: Buffer[] = [];
  for (const part of parts) {
    if (batch.push(part) < BATCH_FILES) continue;
    yield Buffer.concat(batch.splice(0));
    await nextTurn();
  }
  yield Buffer.concat(batch);
}

interface Reply {
  readonly status: number;
  readonly body: Buffer;
}

class OversizeError extends Error {}

function readReply(res: IncomingMessage): Promise<Reply> {
  return new Promise((resolve, reject) => {
    const chunks: Buffer[] = [];
    let size = 0;
    res.on('data', (chunk: Buffer) => {
      size += chunk.length;
      chunks.push(chunk);
      if (size > MOST_ANSWER_BYTES) res.destroy(new OversizeError('the answer is too long'));
    });
    res.on('error', reject);
    res.on('end', () => resolve({ status: res.statusCode ?? 0, body: Buffer.concat(chunks) }));
  });
}

const REASONS: ReadonlyMap<string, string> = new Map([
  ['ENOENT', 'there is no such socket'],
  ['ECONNREFUSED', 'connection refused'],
  ['ECONNRESET', 'it disconnected during the check'],
  ['EPIPE', 'it disconnected during the check'],
  ['EACCES', 'permission denied'],
]);

const LOOK = 'check the log and restart count of the checker container';
export const BUSY = 'the checker has too many checks waiting; try again';
const NO_PROGRAM = `the checker cannot run: its program is missing in the checker's container; bring it with the value server.checkerProgram, or correct check.command (${LOOK})`;
const NOT_RUN = `the checker cannot run in its container: ${LOOK}`;

function away(socket: string, why: string): string {
  return `the checker is unavailable (${socket}: ${why}); rendergate reconnects automatically; if it persists, ${LOOK}`;
}

function nonsense(status: number): string {
  return `the checker sent an invalid response (HTTP ${status}): both containers must run the same version of rendergate; ${LOOK}`;
}

function late(ms: number): string {
  return `the checker did not answer within ${ms} ms; ${LOOK}`;
}

function tooLarge(size: string, limit: number): string {
  return `the configuration cannot be checked: it has ${size}, and the limit with --checker-socket is ${limit}; raise check.memory`;
}

function none(reason: Trouble['reason'], message: string): CheckEnd {
  return { kind: 'none', trouble: { reason, message } };
}
