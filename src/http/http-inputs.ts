import { setTimeout as delay } from 'node:timers/promises';
import type { Logger } from 'pino';
import { LogDeduplicator } from '../util/log-deduplicator.js';
import { unlessAborted } from '../util/limited-signal.js';
import {
  type ContentVerdicts,
  describeNeed,
  type HttpAnswer,
  type HttpNeed,
  type HttpVersion,
} from '../render/protocol/need.js';
import { NO_CONTENT } from '../store/http-store.js';
import type { Fetched } from './fetch-text.js';
import { Fetcher, type FetcherOptions } from './fetcher.js';
import { PersistentContents, type PersistentStore } from './persistent-contents.js';
import { pauseMs, skipsTurn, withJitter } from './poll-times.js';
import { WatchedUrl } from './watched-url.js';

export interface HttpInputsOptions extends FetcherOptions {
  /** Passes changed contents to the render thread and requests a render. */
  readonly onChange: (answers: readonly HttpAnswer[]) => void;
  /** Whether any render still reads the content. If not, the render thread has dropped it. */
  readonly holds: (key: string) => Promise<boolean>;
  readonly log: Logger;
  readonly onFetch?: ((result: Fetched['kind']) => void) | undefined;
  readonly bounds?: Partial<UrlBounds> | undefined;
  /** Without it, a render waits for a persistent URL as for any other. */
  readonly store?: PersistentStore | undefined;
}

export interface UrlBounds {
  /** The limit on fetched URLs. Readers of further ones fail until there is room. */
  readonly most: number;
  /** The total text length above which no new URL is fetched. Known URLs may still grow, so that they stay current. */
  readonly mostText: number;
  /** The longest interval between checks of whether a URL is still read. */
  readonly pollMs: number;
  /** How often a persistent content is tried while it is refused. Its cause can be elsewhere, and it may not change for months. */
  readonly retryRefusedMs: number;
  /** How long the first render waits for a store that cannot be read. */
  readonly storeWaitMs: number;
}

const MIB = 1024 * 1024;
/** The render thread holds a copy too. Together that is an eighth of an installed server's 2 GiB. */
const BOUNDS: UrlBounds = {
  most: 10_000,
  mostText: 128 * MIB,
  pollMs: 20_000,
  retryRefusedMs: 60_000,
  storeWaitMs: 10_000,
};
/** The render thread remembers dropped URLs until its next render, so one is requested after this many. */
const DROPS_PER_RENDER = 1_000;
/** The log topic for reaching the limits. No URL has this key. */
const NO_ROOM = '';
const NOT_FOUND: Fetched = { kind: 'failed', why: 'it returned HTTP 404 or 410' };
/** How long a render waits for a persistent URL that no process has read before. */
const NEW_URL_WAIT_MS = 1_000;

/**
 * The main thread's side of `http.fetch` (docs/internals/architecture.md#stores). It fetches a URL when a render first
 * needs it, and again at its origin's interval as long as it is read. After a failure, the last content stays. A URL
 * that only reviews have read is dropped soon after them.
 */
export class HttpInputs {
  readonly #urls = new Map<string, WatchedUrl>();
  /** The URLs that are not fetched because of the limits. */
  readonly #overLimit = new Set<WatchedUrl>();
  /** The total length of all retained texts. */
  #textLength = 0;
  #forgotten = 0;
  #hasSettled = false;
  /** The URLs whose newest content the render thread does not have yet, or has refused and may retry. */
  readonly #behind = new Set<WatchedUrl>();
  readonly #timers = new Map<WatchedUrl, NodeJS.Timeout>();
  readonly #first = new Map<WatchedUrl, Promise<void>>();
  readonly #logged = new LogDeduplicator();
  readonly #fetcher: Fetcher;
  readonly #closing = new AbortController();
  #lastVersion = NO_CONTENT.version;
  readonly #bounds: UrlBounds;
  readonly #persistent: PersistentContents | undefined;
  #loading: Promise<unknown> | undefined;

  constructor(private readonly options: HttpInputsOptions) {
    this.#bounds = { ...BOUNDS, ...options.bounds };
    this.#fetcher = new Fetcher(options);
    this.#persistent = options.store && new PersistentContents(options.store);
  }

  /**
   * The contents of these URLs, or undefined if the signal aborts first. The requests then continue, so that the next
   * caller need not wait. Never rejects.
   */
  async provide(needs: readonly HttpNeed[], signal: AbortSignal): Promise<readonly HttpAnswer[] | undefined> {
    const loading = needs.some(({ isPersistent }) => isPersistent) ? (this.#loading ??= this.#load()) : undefined;
    if (loading !== undefined && !(await unlessAborted(loading, signal))) return undefined;
    const urls = needs.map((need) => this.#urlOf(need));
    for (const url of urls) url.waiting++;
    const isComplete = await unlessAborted(Promise.all(urls.flatMap((url) => this.#first.get(url) ?? [])), signal);
    for (const url of urls) url.waiting--;
    return isComplete ? urls.map((url) => this.#answer(url)) : undefined;
  }

  /** Resolves when the store has been read, or after `storeWaitMs`. Its texts then come into use as soon as it can be read. */
  #load(): Promise<unknown> | undefined {
    const loaded = this.#persistent?.load(this.#closing.signal).then(() => {
      if (this.#closing.signal.aborted) return;
      const restored = this.#persistentUrls().filter((url) => url.accepted?.text === undefined && this.#restore(url));
      if (restored.length > 0) this.options.onChange(restored.map((url) => this.#answer(url)));
    });
    return loaded && Promise.race([loaded, delay(this.#bounds.storeWaitMs, undefined, { ref: false })]);
  }

  /** Returns whether there is a stored text. */
  #restore(url: WatchedUrl): boolean {
    const text = this.#persistent?.textOf(url.need);
    if (text !== undefined) this.#change(url, () => url.restore(text, ++this.#lastVersion));
    return text !== undefined;
  }

  #urlOf(need: HttpNeed): WatchedUrl {
    const known = this.#urls.get(need.key);
    if (known !== undefined) return known;
    const url = new WatchedUrl(need);
    const hasRoom = this.#hasRoom || need.isVital === true;
    this.#urls.set(need.key, url);
    if (hasRoom) {
      this.#begin(url);
    } else {
      this.#rejectOverLimit(url);
      this.#schedulePoll(url);
    }
    return url;
  }

  get #hasRoom(): boolean {
    return this.#urls.size - this.#overLimit.size < this.#bounds.most && !this.#isFull;
  }

  get #isFull(): boolean {
    return this.#textLength >= this.#bounds.mostText;
  }

  #begin(url: WatchedUrl): void {
    const persistent = url.need.isPersistent === true ? this.#persistent : undefined;
    const isKnown = persistent !== undefined && (this.#restore(url) || persistent.knows(url.need));
    const asked = this.#refresh(url, true).then(() => {
      this.#first.delete(url);
      this.#offer(url);
      this.#schedulePoll(url);
    });
    if (persistent === undefined) this.#first.set(url, asked);
    else if (!isKnown) this.#first.set(url, Promise.race([asked, delay(NEW_URL_WAIT_MS)]));
  }

  /** The seconds for which each persistent URL has been out of date, by its label. */
  staleSeconds(): ReadonlyMap<string, number> {
    return new Map(this.#persistentUrls().map((url) => [describeNeed(url.need), Math.round(url.staleMs / 1000)]));
  }

  #persistentUrls(): readonly WatchedUrl[] {
    return [...this.#urls.values()].filter(({ need }) => need.isPersistent);
  }

  /** Before a render is accepted, some of the stored URLs may not have been read yet. */
  #save(): void {
    if (this.#hasSettled && this.#loading !== undefined) this.#persistent?.save(this.#persistentUrls());
  }

  #rejectOverLimit(url: WatchedUrl): void {
    this.#overLimit.add(url);
    const problem = this.#noRoom;
    const effect = 'objects that need another URL are denied, or quarantined until usage is below the limit';
    const fix = 'check which templates build URLs from object fields, and which objects use the most';
    if (this.#logged.isNew(NO_ROOM, problem)) this.options.log.warn({ problem, effect, fix }, 'too many URLs are read');
  }

  get #noRoom(): string {
    const { most, mostText } = this.#bounds;
    const taken = `${most} URLs are read already, or ${mostText / MIB} MiB of text`;
    return `${taken}; it can be read when one of them is not needed any more`;
  }

  #answer(url: WatchedUrl): HttpAnswer {
    url.isWanted = true;
    const content = this.#overLimit.has(url) ? { ...NO_CONTENT, problem: this.#noRoom } : (url.content ?? NO_CONTENT);
    url.give(content);
    if (url.untried !== undefined) this.#behind.add(url);
    const wasAccepted = url.need.isPersistent === true && content === url.accepted;
    return { kind: 'http', key: url.need.key, content: wasAccepted ? { ...content, wasAccepted } : content };
  }

  /**
   * Call this when a render is accepted. Then one untried content is offered, alone, so that a failure can be
   * attributed.
   */
  settled({ accepted, refused }: ContentVerdicts): void {
    for (const { key, version } of accepted) this.#change(this.#urls.get(key), (url) => url.accept(version));
    for (const one of refused) this.#refuse(this.#urls.get(one.key), one);
    this.#hasSettled = true;
    this.#save();
    for (const url of this.#behind) {
      this.#behind.delete(url);
      if (this.#offer(url)) return;
    }
  }

  /** Applies a change to a URL, and updates the total text length. */
  #change(url: WatchedUrl | undefined, change: (url: WatchedUrl) => void): void {
    if (url === undefined) return;
    const before = url.textLength;
    change(url);
    this.#textLength += url.textLength - before;
  }

  #refuse(url: WatchedUrl | undefined, { version, cause }: HttpVersion): void {
    if (url === undefined) return;
    url.refuse(version);
    this.#behind.add(url);
    const about = { url: describeNeed(url.need), cause, effect: 'the last accepted content stays in use' };
    this.options.log.warn(about, 'the new content of a URL was rejected: it does not produce a valid configuration');
  }

  #offer(url: WatchedUrl): boolean {
    const content = url.untried;
    if (content === undefined) return false;
    this.options.onChange([{ kind: 'http', key: url.need.key, content: url.give(content) }]);
    return true;
  }

  async close(): Promise<void> {
    this.#closing.abort();
    for (const timer of this.#timers.values()) clearTimeout(timer);
    await this.#fetcher.close();
  }

  #schedulePoll(url: WatchedUrl): void {
    if (this.#closing.signal.aborted) return;
    const delayMs = Math.min(withJitter(this.#bounds.pollMs), url.dueAt - performance.now());
    this.#timers.set(url, setTimeout(() => void this.#poll(url), Math.max(0, delayMs)).unref());
  }

  async #poll(url: WatchedUrl): Promise<void> {
    if (!(await this.#isRead(url))) return this.#forget(url);
    if (this.#overLimit.has(url) && this.#hasRoom) {
      this.#clearOverLimit(url);
      return this.#begin(url);
    }
    if (url.dueAt <= performance.now()) await this.#takeTurn(url);
    // A trial can end without another render.
    if (url.need.isPersistent === true) this.#save();
    this.#schedulePoll(url);
  }

  async #takeTurn(url: WatchedUrl): Promise<void> {
    if (skipsTurn(url, () => this.#persistentUrls())) {
      url.dueAt = performance.now() + pauseMs(this.options.settings, url);
      return;
    }
    await this.#refresh(url);
    if (url.need.isPersistent === true) url.forgive(this.#bounds.retryRefusedMs);
    this.#offer(url);
  }

  /**
   * A render that got the content since the last check, or gets it during this one, may not be visible to `holds` yet.
   */
  async #isRead(url: WatchedUrl): Promise<boolean> {
    const wasWanted = url.isWanted;
    url.isWanted = false;
    return wasWanted || url.waiting > 0 || (await this.options.holds(url.need.key)) || url.isWanted || url.waiting > 0;
  }

  #forget(url: WatchedUrl): void {
    this.#urls.delete(url.need.key);
    this.#textLength -= url.textLength;
    this.#clearOverLimit(url);
    this.#timers.delete(url);
    this.#behind.delete(url);
    this.#logged.clear(url.need.key);
    if (++this.#forgotten % DROPS_PER_RENDER === 0) this.options.onChange([]);
  }

  #clearOverLimit(url: WatchedUrl): void {
    if (this.#overLimit.delete(url) && this.#overLimit.size === 0) this.#logged.clear(NO_ROOM);
  }

  async #refresh(url: WatchedUrl, isFirst = false): Promise<void> {
    const { fetched: answer, authority } = await this.#fetcher.fetch(url, isFirst);
    // A proxy in front of the origin can answer 404 during an outage.
    const fetched = answer.kind === 'none' && url.need.isPersistent === true ? NOT_FOUND : answer;
    // Other responses may have reached the text limit in the meantime.
    if (isFirst && this.#isFull && url.need.isVital !== true) return this.#rejectOverLimit(url);
    this.#change(url, () => url.take(fetched, authority, ++this.#lastVersion));
    this.#report(url, fetched);
    url.dueAt = performance.now() + pauseMs(this.options.settings, url, fetched);
  }

  #report({ need, content, untried }: WatchedUrl, fetched: Fetched): void {
    const { log, onFetch } = this.options;
    if (this.#closing.signal.aborted) return;
    onFetch?.(fetched.kind);
    const url = describeNeed(need);
    if (fetched.kind !== 'failed') {
      if (this.#logged.clear(need.key)) log.info({ url }, 'a URL is reachable again');
      return;
    }
    const effect =
      (untried ?? content)?.text === undefined
        ? 'http.fetch() returns undefined for it'
        : 'its last content stays in use';
    if (this.#logged.isNew(need.key, fetched.why))
      log.warn({ url, problem: fetched.why, effect }, 'cannot fetch a URL');
  }
}
