import { portions } from '../render/host/portions.js';
import type { RenderHost } from '../render/host/render-host.js';
import { refKey } from '../render/protocol/keys.js';
import type { BacklogUpdate } from '../render/protocol/messages.js';
import { isIn, type ListedPart, type ObjectChange } from '../render/protocol/objects.js';
import { unlessAborted } from '../util/limited-signal.js';
import { setLast } from '../util/set-last.js';

/**
 * The changes that the watch has delivered and the accepted root lacks (docs/internals/architecture.md#admission). The render
 * thread gets them only when a review arrives, so a replica without reviews pays nothing.
 */
export class Backlog {
  /** The newest update of each object and of each list, oldest first. */
  readonly #unsent = new Map<string, BacklogUpdate>();
  readonly #waiters = new Set<{ readonly revision: number; readonly wake: () => void }>();
  /** The newest revision of the watch, and that of the accepted root. The backlog is what lies between them. */
  #delivered = 0;
  #accepted = 0;
  /** The newest revision that the render thread has got. */
  #sent = 0;

  constructor(private readonly host: Pick<RenderHost, 'tell' | 'request' | 'renderBacklog'>) {}

  /** The revision of the newest change, or undefined if the accepted root has it. */
  get revision(): number | undefined {
    return this.#delivered > this.#accepted ? this.#delivered : undefined;
  }

  /** With `relist`, the changes are the complete list of that part. */
  add(changes: readonly ObjectChange[], revision: number, relist?: ListedPart): void {
    this.#delivered = revision;
    if (relist === undefined) {
      for (const change of changes) setLast(this.#unsent, refKey(change), { changes: [change], revision });
      return;
    }
    for (const [key, older] of this.#unsent)
      if (older.changes.some((one) => isIn(relist, one))) this.#unsent.delete(key);
    setLast(this.#unsent, JSON.stringify([relist.alias, relist.namespace]), { changes, revision, relist });
  }

  accepted(revision: number): void {
    if (this.#sent > this.#accepted) this.host.tell('backlogAccepted', { revision });
    this.#accepted = revision;
    for (const [key, update] of this.#unsent) if (update.revision <= revision) this.#unsent.delete(key);
    for (const waiter of this.#waiters) if (waiter.revision <= revision) waiter.wake();
  }

  /** Has the render thread render the backlog. Returns false if the signal aborts first. Throws ThreadLost. */
  render(timeoutMs: number, signal: AbortSignal): Promise<boolean> {
    const updates = [...this.#unsent.values()];
    const send = (changes: readonly ObjectChange[], relist?: ListedPart): void =>
      // A lost thread fails the request below too.
      void this.host.request('backlog', { changes, relist, revision: this.#delivered }).catch(() => undefined);
    // A list is sent as the removal of its part, followed by its objects.
    for (const { relist } of updates) if (relist) send([], relist);
    for (const portion of portions(updates.flatMap(({ changes }) => changes))) send(portion);
    this.#unsent.clear();
    this.#sent = this.#delivered;
    return this.host.renderBacklog(timeoutMs, signal);
  }

  /** Waits until the accepted root has this revision. Returns false if the signal aborts first. */
  async waitFor(revision: number, signal: AbortSignal): Promise<boolean> {
    if (this.#accepted >= revision) return true;
    const waiter = { revision, wake: (): void => undefined };
    this.#waiters.add(waiter);
    try {
      return await unlessAborted(new Promise<void>((resolve) => (waiter.wake = resolve)), signal);
    } finally {
      this.#waiters.delete(waiter);
    }
  }
}
