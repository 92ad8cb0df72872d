import type { HttpNeed } from '../render/protocol/need.js';
import { type HttpContent, NO_CONTENT, sameHttpContent } from '../store/http-store.js';
import type { Fetched, Validators } from './fetch-text.js';
import { SteadyList } from './steady-list.js';
import { isReordered } from './unordered-json.js';

/** A content is retried because something else may have caused its refusal. After this many, it has to change first. */
const MAX_REFUSALS = 3;
/** How many recent versions are kept, because a render of any of them may still be accepted. */
const MAX_KNOWN = 4;
const NO_VALIDATORS: Validators = {};

/** The state of one URL: its newest content, the accepted one, and the one that the render thread has. */
export class WatchedUrl {
  /** Consecutive failed requests. */
  failures = 0;
  /** Consecutive answers with the status 429. */
  throttles = 0;
  /** The `performance.now()` time at which the last request ended. */
  fetchedAt = Number.NEGATIVE_INFINITY;
  /** The `performance.now()` time of the next request. */
  dueAt = Number.POSITIVE_INFINITY;
  /** The number of renders that wait for its first response. */
  waiting = 0;
  /** Whether a render has requested it since the last check for readers. */
  isWanted = true;
  #validators = NO_VALIDATORS;
  #authority = '';
  #newest: HttpContent | undefined;
  #accepted: HttpContent | undefined;
  #given: HttpContent | undefined;
  #refusals = 0;
  #refusedAt = 0;
  #known: readonly HttpContent[] = [];
  /** When the accepted content was last known to be the newest, or else when the URL was first read. */
  #currentAt = performance.now();
  readonly #steady: SteadyList | undefined;
  /** The last text of a steady list, as the origin sent it. */
  #sent: (Fetched & { readonly kind: 'text' }) | undefined;

  constructor(readonly need: HttpNeed) {
    this.#steady = need.steady && new SteadyList(need.steady);
  }

  /** Starts from a text that was accepted in an earlier process, or at an earlier URL. A fetched text stays the newest. */
  restore(text: string, version: number): void {
    this.#accepted = { text, authority: '', version };
    if (this.#newest?.text === undefined) {
      this.#steady?.take(text, performance.now());
      this.#newest = this.#accepted;
      this.#refusals = 0;
    }
    this.#known = [this.#accepted, ...this.#known.filter((content) => content.text !== undefined)];
  }

  get accepted(): HttpContent | undefined {
    return this.#accepted;
  }

  /** For how long its requests have failed, or its new content has been refused. */
  get staleMs(): number {
    return this.isCurrent ? 0 : performance.now() - this.#currentAt;
  }

  get isCurrent(): boolean {
    return this.failures === 0 && this.#accepted !== undefined && sameHttpContent(this.#accepted, this.#newest);
  }

  /**
   * The content for a render: the accepted one, or else the newest unless it was refused. Undefined before any
   * response.
   */
  get content(): HttpContent | undefined {
    if (this.#accepted !== undefined || this.#newest === undefined) return this.#accepted;
    return this.#refusals === 0 ? this.#newest : NO_CONTENT;
  }

  give(content: HttpContent): HttpContent {
    this.#given = content;
    return content;
  }

  /** Validators apply only to the same credentials, because others may get a different text for the same version. */
  validatorsFor(authority: string): Validators {
    return authority === this.#authority ? this.#validators : NO_VALIDATORS;
  }

  /** Records a result. Most failures keep the current content, and an equal text is not a new version. */
  take(answer: Fetched, authority: string, version: number): void {
    const fetched = this.#steadied(answer);
    this.fetchedAt = performance.now();
    if (this.isCurrent) this.#currentAt = performance.now();
    this.failures = fetched.kind === 'failed' ? this.failures + 1 : 0;
    this.throttles = fetched.kind === 'failed' && fetched.isThrottled === true ? this.throttles + 1 : 0;
    if (fetched.kind === 'unchanged' || (fetched.kind === 'failed' && this.#keepsContent(fetched, authority))) return;
    this.#validators = fetched.kind === 'text' ? fetched.validators : NO_VALIDATORS;
    this.#authority = authority;
    const text = fetched.kind === 'text' ? { text: fetched.text } : {};
    // A persistent text outlasts its credentials, as it outlasts the process that has their digest.
    const content = { ...text, authority: this.need.isPersistent === true ? '' : authority, version };
    if (sameHttpContent(content, this.#newest) || this.#isReordered(content)) return;
    this.#newest = content;
    this.#refusals = 0;
    this.#known = [...this.#known.slice(1 - MAX_KNOWN), content];
  }

  /** A 304 repeats the last text, so that held items expire. */
  #steadied(answer: Fetched): Fetched {
    const sent = answer.kind === 'unchanged' ? this.#sent : answer;
    if (this.#steady === undefined || sent?.kind !== 'text') return answer;
    this.#sent = sent;
    return { ...sent, text: this.#steady.take(sent.text, performance.now()) };
  }

  #isReordered({ text, authority }: HttpContent): boolean {
    const newest = this.#newest;
    if (this.need.isUnordered !== true || text === undefined || newest?.text === undefined) return false;
    return authority === newest.authority && isReordered(text, newest.text);
  }

  /** If new credentials are denied, the content that the old ones fetched is dropped, unless it is persistent. */
  #keepsContent({ isDenied = false }: Fetched & { readonly kind: 'failed' }, authority: string): boolean {
    if (this.#newest === undefined) return false;
    return !isDenied || authority === this.#authority || this.need.isPersistent === true;
  }

  /** Also drops the older versions, which can no longer be accepted. */
  accept(version: number): void {
    const accepted = this.#known.find((content) => content.version === version);
    if (accepted === undefined) return;
    this.#accepted = accepted;
    this.#known = this.#known.slice(this.#known.indexOf(accepted));
  }

  /** The total length of its retained texts. */
  get textLength(): number {
    const kept = new Set([this.#accepted, ...this.#known]);
    return [...kept].reduce((sum, content) => sum + (content?.text?.length ?? 0), 0);
  }

  refuse(version: number): void {
    if (this.#newest?.version !== version) return;
    this.#steady?.release();
    this.#refusals++;
    this.#refusedAt = performance.now();
    this.#given = this.#accepted ?? NO_CONTENT;
  }

  /** Allows another attempt, if the last refusal is at least this old. */
  forgive(afterMs: number): void {
    if (performance.now() - this.#refusedAt >= afterMs) this.#refusals = Math.min(this.#refusals, MAX_REFUSALS - 1);
  }

  /** The newest content, if the render thread has another and this one has not been refused too often. */
  get untried(): HttpContent | undefined {
    const isPending = this.#given !== undefined && this.#given !== this.#newest;
    return isPending && this.#refusals < MAX_REFUSALS ? this.#newest : undefined;
  }
}
