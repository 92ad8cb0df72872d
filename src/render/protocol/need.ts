import type { HttpContent } from '../../store/http-store.js';
import { objectLabel, urlLabel } from './keys.js';
import type { ObjectChange, ObjectRef } from './objects.js';

/**
 * What a read has to know and the render thread has not (docs/architecture.md#threads). The render is suspended until the main thread has
 * answered; each kind has its own answer.
 */
export type Need = HttpNeed | ObjectNeed;
export type Answer = HttpAnswer | ObjectAnswer;

/** An object of which the store has a reference only. */
export interface ObjectNeed extends ObjectRef {
  readonly kind: 'object';
  readonly key: string;
}

/** The object as it is now; without text it is gone. */
export interface ObjectAnswer extends ObjectChange {
  readonly kind: 'object';
  readonly key: string;
}

export interface HttpNeed {
  readonly kind: 'http';
  /** Graph input of the read. */
  readonly key: string;
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
  /** An output needs it, without which there is no configuration: it is read however many others are. */
  readonly isVital?: boolean;
}

export interface HttpAnswer {
  readonly kind: 'http';
  readonly key: string;
  readonly content: HttpContent;
}

/** One content that was read, as whoever asked for it knows it. */
export interface HttpVersion {
  readonly key: string;
  readonly version: number;
}

/** What has become of contents since the acceptance before. */
export interface ContentVerdicts {
  /** In the accepted root. */
  readonly accepted: readonly HttpVersion[];
  /** No render with them was accepted: what was accepted before stands in their place. */
  readonly refused: readonly HttpVersion[];
}

/** A read, or all reads of a render, that can't go on without answers. Nothing is wrong: the same session goes on with them. */
export class RenderSuspended extends Error {
  override readonly name = 'RenderSuspended';
  readonly code = 'RENDER_SUSPENDED';

  constructor(readonly needs: readonly Need[]) {
    super(`waits for ${needs.map(describeNeed).join(', ')}`);
  }
}

// A template can catch one: what hangs on the class would outlive the call.
Object.freeze(RenderSuspended);
Object.freeze(RenderSuspended.prototype);

/** A need for people. */
export function describeNeed(need: Need): string {
  return need.kind === 'object' ? objectLabel(need.alias, need.namespace, need.name) : urlLabel(need.url);
}

/** Each need once, however many have it. */
export function distinct(needs: readonly Need[]): readonly Need[] {
  return [...new Map(needs.map((need) => [need.key, need])).values()];
}
