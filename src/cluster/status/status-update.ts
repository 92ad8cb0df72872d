import { hash } from 'node:crypto';
import type { StatusLists } from '../../config/render-config.js';
import type { ApiError } from '../client/api-error.js';
import { isRecord } from '../../util/is-record.js';
import { withKeptFields } from './kept-fields.js';
import type { LiveStatus } from './live-statuses.js';
import { SharedLists } from './shared-lists.js';
import { withoutStaleEntries } from './stale-entries.js';
import { type Fields, containsFields, ownsExactly, withTransitionTimes } from './status-fields.js';

/** Digests of what we wanted and of what the API server stored for it, which may differ by defaults. */
export interface Written {
  readonly wanted: string;
  readonly stored: string;
}

/** Compares the wanted status of one object with its live status, and gives the fields to apply. */
export class StatusUpdate {
  readonly #shared: SharedLists;
  readonly #current: Fields;
  readonly #owned: Fields;
  readonly #wanted: Fields | undefined;
  readonly #wantedWithTimes: Fields;

  /** Without `wanted`, the update releases what we own. */
  constructor(
    readonly live: LiveStatus,
    wanted: Fields | undefined,
    lists: StatusLists = {},
  ) {
    const current: unknown = JSON.parse(live.text);
    this.#shared = new SharedLists(lists);
    this.#current = isRecord(current) ? current : {};
    this.#owned = JSON.parse(live.owned ?? '{}') as Fields;
    this.#wanted = wanted && withKeptFields(wanted, this.#current, this.#owned);
    this.#wantedWithTimes = withTransitionTimes(this.#wanted ?? {}, this.#current, timestamp(), lists);
  }

  /** `last` is this term's last write to the object. Without one, managedFields tell whether old fields remain. */
  isNeeded(last: Written | undefined): boolean {
    if (this.pruned !== undefined) return true;
    const isRepeated = last !== undefined && last.wanted === this.#wantedDigest;
    if (isRepeated && last.stored === digest(this.live.text)) return false;
    const exclusive = this.#shared.omit(this.#wantedWithTimes);
    if (!this.#shared.match(this.#wantedWithTimes, this.#current) || !containsFields(this.#current, exclusive))
      return true;
    if (last !== undefined && Object.keys(exclusive).length > 0) return !isRepeated;
    return !ownsExactly(this.#shared.omit(this.#owned, 'f:'), exclusive);
  }

  /** A merge patch that has to come before the apply. After a release, the entries belong to the next controller. */
  get pruned(): Fields | undefined {
    if (!this.live.hasOtherOwner || this.#wanted === undefined) return undefined;
    return withoutStaleEntries(this.#shared.omit(this.#current), this.#wanted, this.#owned);
  }

  /** The status to apply. Undefined releases every field. */
  get status(): Fields | undefined {
    const status = { ...this.#wantedWithTimes, ...this.#shared.merge(this.#wantedWithTimes, this.#current) };
    return this.#wanted === undefined && Object.keys(status).length === 0 ? undefined : status;
  }

  /**
   * A shared list belongs to its last writer, so forcing is routine. The resourceVersion protects the others' entries.
   */
  get hasOnlySharedLists(): boolean {
    const names = Object.keys(this.status ?? {});
    return names.length > 0 && names.every((name) => this.#shared.has(name));
  }

  /** Whether an apply conflict is only about shared lists, or about the defaults that the object was created with. */
  expects({ fields }: ApiError): boolean {
    if (!this.live.wasWritten) return true;
    return fields.length > 0 && fields.every((field) => this.#shared.has(field.replace(/^\.status\./, '')));
  }

  /** Uses the response to the write, since the watch may already show another client's later change. */
  written(answer: unknown): Written {
    const status = isRecord(answer) ? answer['status'] : undefined;
    return { wanted: this.#wantedDigest, stored: digest(JSON.stringify(status ?? {})) };
  }

  get #wantedDigest(): string {
    return digest(JSON.stringify(this.#wanted ?? null));
  }
}

function digest(text: string): string {
  return hash('sha256', text, 'base64');
}

/** Kubernetes timestamps have no fractions of a second. */
function timestamp(): string {
  return new Date().toISOString().replace(/\.\d+Z$/, 'Z');
}
