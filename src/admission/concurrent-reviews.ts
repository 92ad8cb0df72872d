import PQueue from 'p-queue';
import type { InputAccess } from '../render/protocol/messages.js';
import { setLast } from '../util/set-last.js';

/** A review in progress. */
export interface Ticket {
  /** How many changes had been admitted when it started. */
  readonly start: number;
}

/**
 * Optimistic concurrency control for reviews. A render does not see the changes that are admitted while it waits for the
 * checker. It is stale if one of them wrote an input that it read, or read an input that it wrote.
 */
export class ConcurrentReviews {
  /** Stale reviews render again one at a time, so that they do not make each other stale again. */
  readonly rerenders = new PQueue({ concurrency: 1 });
  /** Oldest first. */
  readonly #open = new Set<Ticket>();
  /** The version at which each input was last read or written by an admitted change, oldest first. */
  readonly #readAt = new Map<string, number>();
  readonly #writtenAt = new Map<string, number>();
  /** The version of the last change that had too many inputs to list. */
  #unlistedAt = 0;
  #version = 0;

  /** The number of admitted changes. */
  get version(): number {
    return this.#version;
  }

  open(): Ticket {
    const ticket = { start: this.#version };
    this.#open.add(ticket);
    return ticket;
  }

  /** Forgets the changes that all remaining reviews have seen. */
  close(ticket: Ticket): void {
    this.#open.delete(ticket);
    const [oldest] = this.#open;
    const seen = oldest?.start ?? this.#version;
    for (const versions of [this.#readAt, this.#writtenAt]) {
      for (const [input, version] of versions) {
        if (version > seen) break;
        versions.delete(input);
      }
    }
  }

  /** Records the change of a review that is still open. */
  admit(access: InputAccess | undefined): void {
    this.#version++;
    if (this.#open.size === 1) return;
    if (access === undefined) this.#unlistedAt = this.#version;
    else {
      for (const input of access.reads) setLast(this.#readAt, input, this.#version);
      for (const input of access.writes) setLast(this.#writtenAt, input, this.#version);
    }
  }

  /** `since` is the version that the render of an open review has seen. */
  isStale(access: InputAccess | undefined, since: number): boolean {
    if (since === this.#version) return false;
    if (access === undefined || this.#unlistedAt > since) return true;
    return (
      access.reads.some((input) => (this.#writtenAt.get(input) ?? 0) > since) ||
      access.writes.some((input) => (this.#readAt.get(input) ?? 0) > since)
    );
  }
}
