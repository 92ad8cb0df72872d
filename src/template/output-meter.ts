import { SizeFault } from './faults.js';
import { type SafeText, textOf } from './safe-text.js';

/** Most runs write far less than this share of the limit, and so keep no record of their values. */
const SAMPLED_FROM = 1 / 8;

/** Counts what one run of a template writes, and throws a SizeFault when that exceeds the limit. */
export class OutputMeter {
  #written = 0;
  /** The length of all text from `separately`, which has a limit of its own. */
  #separate = 0;
  #isSeparate = false;
  /** Text from `separately` that is not written yet. */
  #counted: Set<unknown> | undefined;
  #values: string[] | undefined;

  constructor(private readonly limit: number) {}

  /** Counts the text of an escaping tag. */
  value(text: string): string {
    if (this.#written + text.length > this.limit * SAMPLED_FROM) (this.#values ??= []).push(text);
    return this.#count(text);
  }

  /** Counts the text of a raw tag. */
  raw(value: unknown, text: string): string {
    return this.#counted?.delete(value) === true ? text : this.#count(text);
  }

  /** Runs a snippet or `capture`. Under the separate limit, its text counts only where it is written. */
  nested(run: () => string): string {
    if (!this.#isSeparate) return run();
    const before = this.#written;
    const text = run();
    this.#written = before;
    return text;
  }

  /** Charges the text that `make` returns to the separate limit. */
  separately(make: () => SafeText): SafeText {
    if (this.#isSeparate) return make();
    const before = this.#written;
    this.#written = 0;
    this.#isSeparate = true;
    try {
      const made = make();
      this.#separate += textOf(made)?.length ?? 0;
      if (this.#separate > this.limit) this.#refuse();
      (this.#counted ??= new Set()).add(made);
      return made;
    } finally {
      this.#written = before;
      this.#isSeparate = false;
    }
  }

  /** Checks the result of the run, which includes the template's literal text. */
  finish(text: string): void {
    if (text.length > this.limit + Math.min(this.#separate, this.limit)) this.#refuse();
  }

  #count(text: string): string {
    this.#written += text.length;
    if (this.#written > this.limit) this.#refuse();
    return text;
  }

  #refuse(): never {
    throw new SizeFault('writes', this.limit, this.#values ?? []);
  }
}
