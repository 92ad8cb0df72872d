import type { HttpNeed } from '../render/protocol/need.js';
import { type HttpContent, NO_CONTENT, sameHttpContent } from '../store/http-store.js';
import type { Fetched, Validators } from './fetch-text.js';

/** A content that keeps a render from being accepted so often stays out until it changes: others may have been to blame. */
const MAX_REFUSALS = 3;
/** Versions that a render may still be accepted with. */
const MAX_KNOWN = 4;
const NO_VALIDATORS: Validators = {};

/** What is known of one URL: its newest content, the accepted one, and the one that the render thread has. */
export class WatchedUrl {
  /** Requests in a row that failed. */
  failures = 0;
  /** When it is to be asked again, by `performance.now()`. */
  dueAt = Number.POSITIVE_INFINITY;
  /** Renders that wait for its first answer. */
  waiting = 0;
  /** A render has asked for it since somebody looked whether it is still read: it may not have been seen yet. */
  isWanted = true;
  #validators = NO_VALIDATORS;
  #authority = '';
  #newest: HttpContent | undefined;
  #accepted: HttpContent | undefined;
  #given: HttpContent | undefined;
  #refusals = 0;
  #known: readonly HttpContent[] = [];

  constructor(readonly need: HttpNeed) {}

  /** What a render gets that needs it: rather what was accepted than what is still to be tried. Undefined: nobody has answered. */
  get content(): HttpContent | undefined {
    if (this.#accepted !== undefined || this.#newest === undefined) return this.#accepted;
    return this.#refusals === 0 ? this.#newest : NO_CONTENT;
  }

  give(content: HttpContent): HttpContent {
    this.#given = content;
    return content;
  }

  /** What may be sent along: other credentials may see another text of the same version. */
  validatorsFor(authority: string): Validators {
    return authority === this.#authority ? this.#validators : NO_VALIDATORS;
  }

  /** Takes in an answer. Most failures keep what there is; an equal text is no other content. */
  take(fetched: Fetched, authority: string, version: number): void {
    this.failures = fetched.kind === 'failed' ? this.failures + 1 : 0;
    if (fetched.kind === 'unchanged' || (fetched.kind === 'failed' && this.#outlives(fetched, authority))) return;
    this.#validators = fetched.kind === 'text' ? fetched.validators : NO_VALIDATORS;
    this.#authority = authority;
    const text = fetched.kind === 'text' ? { text: fetched.text } : {};
    const content = { ...text, authority, version };
    if (sameHttpContent(content, this.#newest)) return;
    this.#newest = content;
    this.#refusals = 0;
    this.#known = [...this.#known.slice(1 - MAX_KNOWN), content];
  }

  /** What others were given is not for credentials that are refused. */
  #outlives({ isDenied = false }: Fetched & { readonly kind: 'failed' }, authority: string): boolean {
    return this.#newest !== undefined && (!isDenied || authority === this.#authority);
  }

  /** Nothing older can be accepted after it. */
  accept(version: number): void {
    const accepted = this.#known.find((content) => content.version === version);
    if (accepted === undefined) return;
    this.#accepted = accepted;
    this.#known = this.#known.slice(this.#known.indexOf(accepted));
  }

  /** Length of all texts that are kept of it. */
  get textLength(): number {
    const kept = new Set([this.#accepted, ...this.#known]);
    return [...kept].reduce((sum, content) => sum + (content?.text?.length ?? 0), 0);
  }

  refuse(version: number): void {
    if (this.#newest?.version !== version) return;
    this.#refusals++;
    this.#given = this.#accepted ?? NO_CONTENT;
  }

  /** The newest content, where the thread has another one and it is worth a try. */
  get untried(): HttpContent | undefined {
    const isNews = this.#given !== undefined && this.#given !== this.#newest;
    return isNews && this.#refusals < MAX_REFUSALS ? this.#newest : undefined;
  }
}
