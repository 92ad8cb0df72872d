import PQueue from 'p-queue';
import type { Logger } from 'pino';
import { messageOf } from '../../util/system-error.js';
import type { MasterTarget } from '../reload/master-socket.js';
import { deleteBackend, deleteDrained, isDeletable, type Session } from './cleanup.js';
import { type ReloadCause, ReloadRequired } from './command.js';
import { initialState, type LiveState, readerOf } from './live-state.js';
import { type Change, planUpdate, type UpdatePlan } from './plan-update.js';
import { checkpointOf, resume, type Resumed } from './resume.js';
import { WorkerClient } from './worker-client.js';

export interface UpdateResult {
  /** The number of commands that succeeded. */
  readonly commands: number;
  /** Undefined when HAProxy now matches the files. */
  readonly reloadReason: string | undefined;
  readonly reloadCause: ReloadCause | undefined;
}

export interface RuntimeUpdaterOptions {
  readonly sweepIntervalMs?: number | undefined;
  /** Called before that worker can get another backend of the same name. */
  readonly onBackendDeleted?: (workerPid: number, name: string) => void;
}

/**
 * A server is deleted one interval after its removal at the earliest. Until then, a request that waits to retry
 * its connection can still refer to it.
 */
const SWEEP_INTERVAL_MS = 2000;
/** Long connections can keep servers of many backends draining for hours. This bounds the rate of repeated attempts. */
const BACKENDS_PER_INTERVAL = 20;

/** Keeps a running HAProxy in step with the published files. Calls run one at a time and never reject. */
export class RuntimeUpdater {
  readonly #queue = new PQueue({ concurrency: 1 });
  readonly #closed = new AbortController();
  /** Or the reason why the state of the worker is unknown. */
  #session: Session | ReloadRequired = new ReloadRequired('unknown-state', 'the running configuration is unknown');
  /** The identity of the worker of the last session. */
  #lastWorker: string | undefined;
  #sweepTimer: NodeJS.Timeout | undefined;

  constructor(
    private readonly target: MasterTarget,
    private readonly log: Logger,
    private readonly options: RuntimeUpdaterOptions = {},
  ) {}

  /** Records that the current worker has just loaded this release. */
  loaded(releasePath: string): Promise<void> {
    return this.#queue.add(async () => {
      try {
        const worker = await WorkerClient.connect(this.target.socket, this.#closed.signal);
        this.#lastWorker = worker.identity;
        this.#session = this.#sessionWith(worker, initialState(readerOf(releasePath), worker.version, worker.maxconn));
        await worker.writeCheckpoint(checkpointOf(releasePath, this.#session.state), this.#closed.signal);
      } catch (error) {
        this.#invalidate(error);
      }
    });
  }

  /**
   * Takes over a worker that has just started, or that an earlier process kept up to date. Resolves with the changes for
   * the next `update`, or with undefined if the worker's state is unknown or it has been taken over before.
   */
  resume(signal: AbortSignal): Promise<(Resumed & { version: string }) | undefined> {
    return this.#queue.add(async () => {
      try {
        const worker = await WorkerClient.connect(this.target.socket, signal);
        if (worker.identity === this.#lastWorker) return undefined;
        const { state, ...resumed } = await resume(worker, this.target.directory, signal);
        this.#lastWorker = worker.identity;
        this.#session = this.#sessionWith(worker, state);
        return { ...resumed, version: worker.version };
      } catch (error) {
        this.log.debug({ reason: messageOf(error) }, 'the running configuration is unknown');
        return undefined;
      }
    });
  }

  /**
   * Applies the changes since the previous call, as far as possible. Every call reports a reload reason for as long as
   * HAProxy differs from the files. `changes` is undefined if they are unknown.
   */
  update(changes: readonly Change[] | undefined, signal: AbortSignal): Promise<UpdateResult> {
    return this.#queue.add(async () => {
      const session = this.#session;
      if (session instanceof ReloadRequired) return resultOf(0, session);
      let commands = 0;
      try {
        if (changes === undefined) throw new ReloadRequired('unknown-state', 'the changes to the files are unknown');
        await session.worker.assertCurrent(signal);
        const plan = await this.#plan(session, changes, signal);
        if (plan.commands.length > 0) await session.worker.writeCheckpoint('', signal);
        for (const command of plan.commands) {
          await session.worker.run(command, signal);
          this.log.debug({ command: command.verb, subject: command.subject }, 'Runtime API command succeeded');
          commands++;
        }
        if (plan.reload === undefined)
          await session.worker.writeCheckpoint(checkpointOf(this.target.directory, plan.state), signal);
        if (commands > 0) await session.worker.assertCurrent(signal);
        session.state = plan.state;
        this.#scheduleSweep();
        return resultOf(commands, plan.reload);
      } catch (error) {
        return resultOf(commands, this.#invalidate(error));
      }
    });
  }

  /** Stops deleting drained servers and backends. They take no traffic, and the next reload removes them. */
  close(): void {
    this.#closed.abort();
    clearTimeout(this.#sweepTimer);
  }

  #sessionWith(worker: WorkerClient, state: LiveState): Session {
    return { worker, state, onBackendDeleted: (name) => this.options.onBackendDeleted?.(worker.pid, name) };
  }

  /** A removed backend is deleted early if a new one needs its name. */
  async #plan(session: Session, changes: readonly Change[], signal: AbortSignal): Promise<UpdatePlan> {
    const read = readerOf(this.target.directory);
    const plan = planUpdate(session.state, changes, read);
    if (plan.conflicts.length === 0) return plan;
    for (const title of plan.conflicts) await deleteBackend(session, title, signal);
    return planUpdate(session.state, changes, read);
  }

  #invalidate(error: unknown): ReloadRequired {
    if (error instanceof ReloadRequired) return (this.#session = error);
    this.log.warn({ err: error }, 'runtime updates are suspended until the next reload');
    return (this.#session = new ReloadRequired('unknown-state', 'the running configuration is unknown'));
  }

  /** @param tried The jobs of the last sweep. Only those that remain delay the next one. */
  #scheduleSweep(tried: ReadonlySet<string> = new Set()): void {
    const session = this.#session;
    if (session instanceof ReloadRequired || this.#sweepTimer !== undefined || this.#closed.signal.aborted) return;
    const { draining, retained, unpublished } = session.state;
    if (draining.isEmpty() && unpublished.isEmpty()) return;
    const { signal } = this.#closed;
    const jobs = new Map<string, () => Promise<void>>();
    for (const [backend, servers] of draining) {
      if (isDeletable(session.state, `backend ${backend}`)) continue;
      const due = new Map([...servers].filter(([name]) => !retained.has(`${backend}/${name}`)));
      jobs.set(backend, () => deleteDrained(session, backend, due, signal));
    }
    for (const title of unpublished)
      if (isDeletable(session.state, title)) jobs.set(title, () => deleteBackend(session, title, signal));
    if (jobs.size === 0) return;
    const sweep = async (): Promise<void> => {
      // One job for each backend, so that an update does not wait for the whole sweep.
      for (const job of jobs.values()) await this.#queue.add(() => this.#cleanUp(session, job));
      this.#sweepTimer = undefined;
      this.#scheduleSweep(new Set(jobs.keys()));
    };
    const repeated = [...jobs.keys()].filter((key) => tried.has(key)).length;
    const { sweepIntervalMs = SWEEP_INTERVAL_MS } = this.options;
    const delayMs = sweepIntervalMs * Math.max(1, Math.ceil(repeated / BACKENDS_PER_INTERVAL));
    this.#sweepTimer = setTimeout(() => void sweep(), delayMs).unref();
  }

  async #cleanUp(session: Session, job: () => Promise<void>): Promise<void> {
    if (this.#session !== session) return;
    try {
      await session.worker.assertCurrent(this.#closed.signal);
      await job();
    } catch (error) {
      // A master that is reloading does not answer. If that reload fails, this worker remains.
      if (error instanceof ReloadRequired && error.kind === 'command-failed')
        this.log.debug({ reason: error.message }, 'drained servers or backends were not deleted');
      else this.#invalidate(error);
    }
  }
}

function resultOf(commands: number, reload: ReloadRequired | undefined): UpdateResult {
  return { commands, reloadReason: reload?.message, reloadCause: reload?.kind };
}
