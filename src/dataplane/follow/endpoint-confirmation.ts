import type { Logger } from 'pino';
import { type Heartbeat, HEARTBEAT_MS } from '../publish/heartbeat.js';

export interface ConfirmationOptions {
  /** What an earlier follower of the same HAProxy had decided. */
  readonly initial: boolean | undefined;
  /** Reads the heartbeat anew. Resolves to whether the API server answered, even if with a refusal. */
  readonly probe: () => Promise<boolean>;
  readonly onChange: () => void;
  readonly log: Pick<Logger, 'info' | 'warn'>;
}

/** How long a starting proxy waits for a heartbeat. */
const START_MS = HEARTBEAT_MS + 3_000;
/** Release 0.3 sends one every 15 seconds, and names no publication. */
const START_MS_WITH_0_3 = 18_000;
/** A minute, which is longer than a failover after a crash. */
const MISSED_HEARTBEATS = 12;

const EFFECT = 'requests go to the cluster IPs of Services, and Services without one answer 503';

/**
 * Decides whether the Pod addresses of the publication are current. Other Pods may have them by now, unless a leader has
 * vouched for it since this proxy started, and keeps doing so (docs/concepts/proxy-updates.md#unconfirmed-endpoints).
 */
export class EndpointConfirmation {
  #isConfirmed: boolean | undefined;
  #decide: () => void = () => undefined;
  /** Resolves when `isConfirmed` has its first value. */
  readonly decided = new Promise<void>((resolve) => (this.#decide = resolve));
  /** The digests that were received while unconfirmed, and the one that a leader has vouched for. Either can arrive first. */
  readonly #received = new Set<string>();
  #vouched: string | undefined;
  #timer: NodeJS.Timeout | undefined;
  #isClosed = false;

  constructor(private readonly options: ConfirmationOptions) {
    this.#isConfirmed = options.initial;
    if (options.initial !== undefined) this.#decide();
    if (options.initial === true) this.#awaitHeartbeat();
  }

  get isConfirmed(): boolean {
    return this.#isConfirmed === true;
  }

  get problem(): string | undefined {
    return this.#isConfirmed === false ? `no leader confirms the endpoints, so ${EFFECT}` : undefined;
  }

  received(digest: string): void {
    if (this.isConfirmed) this.#received.clear();
    this.#received.add(digest);
    if (!this.isConfirmed && digest === this.#vouched) this.#confirm();
  }

  /** @param isNew It was written after this process had read the Secret for the first time. */
  heard(heartbeat: Heartbeat | undefined, isNew: boolean): void {
    if (heartbeat !== undefined && isNew) {
      const { digest } = heartbeat;
      this.#vouched = digest;
      const holds = digest === undefined || (this.isConfirmed ? digest !== '' : this.#received.has(digest));
      if (holds) return this.#confirm();
    }
    // Releases before 0.3 send no heartbeat.
    if (heartbeat === undefined && !isNew) return this.#confirm(false);
    if (this.#isConfirmed === undefined)
      this.#timer ??= setTimeout(
        () => this.#set(false),
        heartbeat?.digest === undefined ? START_MS_WITH_0_3 : START_MS,
      );
    else if (this.isConfirmed && this.#timer === undefined) this.#awaitHeartbeat();
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    this.#decide();
  }

  #confirm(expires = true): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    this.#set(true);
    if (expires) this.#awaitHeartbeat();
  }

  /** While the API server is away, the rules for cluster IPs are as old as the publication, so that time does not count. */
  #awaitHeartbeat(missed = 0): void {
    if (this.#isClosed) return;
    const check = async (): Promise<void> => {
      const count = missed + Number(await this.options.probe());
      if (this.#timer !== timer) return;
      if (count < MISSED_HEARTBEATS) this.#awaitHeartbeat(count);
      else this.#set(false);
    };
    const timer = setTimeout(() => void check(), missed === 0 ? 2 * HEARTBEAT_MS : HEARTBEAT_MS);
    this.#timer = timer;
  }

  #set(isConfirmed: boolean): void {
    if (isConfirmed === this.#isConfirmed || this.#isClosed) return;
    const { log, onChange } = this.options;
    if (!isConfirmed) log.warn({ effect: EFFECT, fix: 'check the server Pods' }, 'no leader confirms the endpoints');
    else if (this.#isConfirmed === false) log.info('a leader has confirmed the endpoints');
    this.#isConfirmed = isConfirmed;
    this.#vouched = undefined;
    this.#decide();
    onChange();
  }
}
