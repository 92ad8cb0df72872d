import { type AST, RegExpParser } from '@eslint-community/regexpp';

/** Like HAProxy's match limit: an expression that needs more steps does not match. */
const MAX_STEPS = 3_000;

/** Matches from a position, and then calls what follows. */
type Matcher = (at: number, next: (at: number) => boolean) => boolean;

class TooManySteps extends Error {}

/**
 * Tests the start of a text, in any case. A tenant's expression can take exponential time in V8's engine, which would
 * block the render thread, and engines with linear time have no lookaheads.
 */
export class BoundedRegex {
  /** The steps of the last test. */
  steps = 0;
  readonly #matcher: Matcher;
  #text = '';

  /** An expression that JavaScript cannot parse matches nothing. */
  constructor(source: string) {
    try {
      this.#matcher = this.#either(new RegExpParser().parsePattern(source.replaceAll('(?i)', '')));
    } catch {
      this.#matcher = () => false;
    }
  }

  test(text: string): boolean {
    [this.#text, this.steps] = [text, 0];
    try {
      return this.#matcher(0, () => true);
    } catch (error) {
      if (error instanceof TooManySteps || error instanceof RangeError) return false;
      throw error;
    }
  }

  #step(): true {
    if (++this.steps > MAX_STEPS) throw new TooManySteps();
    return true;
  }

  #either({ alternatives }: { readonly alternatives: readonly AST.Alternative[] }): Matcher {
    const sequences = alternatives.map(({ elements }) =>
      elements
        .map((element) => this.#element(element))
        .reduceRight<Matcher>(
          (rest, one) => (at, next) => one(at, (end) => rest(end, next)),
          (at, next) => next(at),
        ),
    );
    return (at, next) => sequences.some((sequence) => this.#step() && sequence(at, next));
  }

  #element(element: AST.Element): Matcher {
    if (element.type === 'Group' || element.type === 'CapturingGroup') return this.#either(element);
    if (element.type === 'Quantifier') return this.#repeat(element);
    if (element.type === 'Assertion' && element.kind === 'lookahead') {
      const ahead = this.#either(element);
      return (at, next) => ahead(at, () => true) !== element.negate && next(at);
    }
    if (element.type === 'Assertion' && element.kind === 'lookbehind') throw new SyntaxError('not supported');
    const width = element.type === 'Assertion' ? 0 : 1;
    const matches = this.#single(element.raw);
    return (at, next) => matches(at) && next(at + width);
  }

  /** For a character, a class or an anchor, which take constant time. */
  #single(source: string): (at: number) => boolean {
    const regex = new RegExp(source, 'isy');
    return (at) => {
      regex.lastIndex = at;
      return regex.test(this.#text);
    };
  }

  /** Only whether there is a match counts, so a lazy quantifier is like a greedy one. */
  #repeat({ element, min, max }: AST.Quantifier): Matcher {
    if (element.type.startsWith('Character')) {
      const matches = this.#single(element.raw);
      return (at, next) => {
        let count = 0;
        while (count < max && matches(at + count)) count++;
        this.steps += count >> 3;
        for (; count >= min; count--) if (this.#step() && next(at + count)) return true;
        return false;
      };
    }
    const once = this.#element(element);
    const from = (count: number, at: number, next: (at: number) => boolean): boolean =>
      this.#step() &&
      ((count < max && once(at, (end) => (end > at || count < min) && from(count + 1, end, next))) ||
        (count >= min && next(at)));
    return (at, next) => from(0, at, next);
  }
}
