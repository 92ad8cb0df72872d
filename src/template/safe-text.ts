/** What `<%~ %>` accepts: text that a template wrote, so every value in it has been through safe interpolation. */
export interface SafeText {
  /** For joining inside templates; the text itself. */
  toString(): string;
}

/** The mark is a private field, because a WeakMap with this many short-lived keys slows the garbage collector. */
class MarkedText implements SafeText {
  readonly #text: string;

  constructor(text: string) {
    this.#text = text;
    Object.freeze(this);
  }

  static textOf(value: object): string | undefined {
    return #text in value ? value.#text : undefined;
  }

  toString(): string {
    return this.#text;
  }
}

// Templates reach the prototype. It must not lead to the constructor or hold state.
Reflect.deleteProperty(MarkedText.prototype, 'constructor');
Object.freeze(Reflect.get(MarkedText.prototype, 'toString'));
Object.freeze(Object.setPrototypeOf(MarkedText.prototype, null));

export function safeText(text: string): SafeText {
  return new MarkedText(text);
}

/** The text, or undefined for anything that is no SafeText. */
export function textOf(value: unknown): string | undefined {
  return typeof value === 'object' && value !== null ? MarkedText.textOf(value) : undefined;
}
