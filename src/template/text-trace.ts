import { type SafeText, textOf } from './safe-text.js';
import type { TemplateSource } from '../config/render-config.js';
import type { GivenText, TextCall, TracePiece } from './template-io.js';

/** The origin of a text: traced pieces, and strings that have only a position. */
type Writers = readonly (TracePiece | string)[];

/** `place` counts from the beginning of the template's own text. */
export function pieceAt(
  source: TemplateSource,
  place: { readonly line: number; readonly column: number; readonly code?: string },
  text: string,
): TracePiece {
  const { line, column, code = '' } = place;
  return { source, line: line + source.firstLine - 1, column, code, text };
}

/**
 * Records the origin of each piece of text in one run of a template. The result of `capture` or `snippet` can be
 * written any number of times, so it carries its own pieces. Two equal texts can come from different snippets.
 */
export class TextTrace {
  /** What the raw tag that is written next has got: the text itself, not how it reads. */
  raw: unknown;
  #pieces: TracePiece[] = [];
  readonly #writers = new Map<unknown, Writers>();
  readonly #given: Readonly<Record<TextCall, (GivenText | undefined)[]>> = {
    unique: [],
    profile: [],
    backend: [],
    publish: [],
  };

  /** What the template has written, in order. */
  get pieces(): readonly TracePiece[] {
    return this.#pieces;
  }

  /** Who wrote the text that the template gave to a call of this kind, by the number of the call, from 0. */
  given(call: TextCall, at: number): GivenText | undefined {
    return this.#given[call][at];
  }

  /** Runs what makes a text of its own. */
  making(run: () => SafeText): SafeText {
    const outer = this.#pieces;
    const own: TracePiece[] = [];
    this.#pieces = own;
    try {
      const made = run();
      this.#writers.set(made, own);
      return made;
    } finally {
      this.#pieces = outer;
    }
  }

  /** `made` was put together of these texts and strings. */
  joined(made: SafeText, parts: readonly unknown[]): void {
    if (!parts.some((part) => this.#writers.has(part))) return;
    // Line by line: only a piece of one line stays at its place wherever it is written.
    const writers = parts.flatMap((part) => this.#writers.get(part) ?? (textOf(part) ?? String(part)).split(/(?<=\n)/));
    this.#writers.set(made, writers);
  }

  /** The template writes a piece; a raw one may have writers of its own. */
  write(isRaw: boolean, piece: TracePiece): void {
    // A text can have more pieces than a call can have arguments.
    for (const one of isRaw ? this.#placed(this.raw, piece) : [piece]) this.#pieces.push(one);
  }

  /** The template has given the value to a call of ours, at this place of its text. */
  give(call: TextCall, value: unknown, place: TracePiece | undefined): void {
    this.#given[call].push(place && { call: place, pieces: this.#piecesOf(value, place) });
  }

  /** Returns a function that forgets all later calls. */
  checkpoint(): () => void {
    const lengths = Object.values(this.#given).map((calls) => [calls, calls.length] as const);
    return () => lengths.forEach(([calls, length]) => calls.splice(length));
  }

  /** Of a plain string, which publications take, only what a snippet or `capture` wrote is known. */
  #piecesOf(value: unknown, place: TracePiece): readonly TracePiece[] {
    if (typeof value !== 'string') return this.#placed(value, place);
    const made = [...this.#writers.keys()].find((text) => textOf(text) === value);
    return made === undefined ? [] : this.#placed(made, place);
  }

  #placed(value: unknown, place: TracePiece): readonly TracePiece[] {
    const writers = this.#writers.get(value);
    return writers?.map((part) => (typeof part === 'string' ? { ...place, text: part } : part)) ?? [place];
  }
}
