import { type JsonBudget, jsonValue, setOwn } from './json-value.js';

/** Invalid JSON, or JSON that parsers interpret differently. `offset` counts from 0. */
export class StrictJsonError extends Error {
  override readonly name = 'StrictJsonError';

  constructor(
    readonly offset: number,
    message: string,
  ) {
    super(message);
  }
}

const MAX_DEPTH = 64;

/**
 * The value of a JSON text, deep-frozen with sorted keys, when every reader of JSON has the same one: no name twice in an
 * object, no number that a double can't hold, no half of a surrogate pair, at most 64 levels. Throws StrictJsonError, and
 * JsonTooLarge over the budget.
 */
export function strictJson(text: string, budget: JsonBudget): unknown {
  return jsonValue(new StrictParser(text).whole(), budget);
}

/** The engine's own parser takes the last of two equal names and tells no place of most mistakes. */
class StrictParser {
  #at = 0;

  constructor(private readonly text: string) {}

  whole(): unknown {
    const value = this.#value(0);
    if (this.#peek() !== '') this.#fail('has something behind its end');
    return value;
  }

  #value(depth: number): unknown {
    if (depth > MAX_DEPTH) this.#fail(`nests deeper than ${MAX_DEPTH} levels`);
    switch (this.#peek()) {
      case '{':
        return this.#object(depth);
      case '[':
        return this.#list(depth);
      case '"':
        return this.#string();
      default:
        return this.#scalar();
    }
  }

  #object(depth: number): unknown {
    const object: Record<string, unknown> = {};
    this.#at++;
    if (this.#took('}')) return object;
    do {
      if (this.#peek() !== '"') this.#fail('needs a name in double quotes here');
      const at = this.#at;
      const name = this.#string();
      if (Object.hasOwn(object, name)) this.#fail(`names ${shown(JSON.stringify(name))} twice in one object`, at);
      if (!this.#took(':')) this.#fail('needs a colon here');
      setOwn(object, name, this.#value(depth + 1));
    } while (this.#took(','));
    if (!this.#took('}')) this.#fail('needs a comma or "}" here');
    return object;
  }

  #list(depth: number): unknown {
    const list: unknown[] = [];
    this.#at++;
    if (this.#took(']')) return list;
    do list.push(this.#value(depth + 1));
    while (this.#took(','));
    if (!this.#took(']')) this.#fail('needs a comma or "]" here');
    return list;
  }

  #string(): string {
    const at = this.#at;
    const token = this.#match(/"(?:[^"\\\u0000-\u001f]|\\(?:["\\/bfnrt]|u[0-9a-fA-F]{4}))*"/y);
    if (token === undefined) this.#fail('has a text without end, or with a character that JSON does not allow');
    const text = JSON.parse(token) as string;
    if (!text.isWellFormed()) this.#fail('holds half a surrogate pair', at);
    return text;
  }

  #scalar(): unknown {
    const at = this.#at;
    const token = this.#match(/true|false|null|-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?/y);
    if (token === undefined) this.#fail(this.#peek() === '' ? 'ends too early' : 'needs a value here');
    const value = JSON.parse(token) as unknown;
    if (typeof value !== 'number') return value;
    const isExact = Number.isFinite(value) && !Object.is(value, -0);
    if (!isExact || (/^-?\d+$/.test(token) && !Number.isSafeInteger(value)))
      this.#fail(`holds the number ${shown(token)}, which has no exact form; write it as a text`, at);
    return value;
  }

  /** The next character that is no blank; '' at the end. */
  #peek(): string {
    this.#match(/[ \t\r\n]*/y);
    return this.text.charAt(this.#at);
  }

  #took(character: string): boolean {
    if (this.#peek() !== character) return false;
    this.#at++;
    return true;
  }

  #match(pattern: RegExp): string | undefined {
    pattern.lastIndex = this.#at;
    const found = pattern.exec(this.text)?.[0];
    this.#at += found?.length ?? 0;
    return found;
  }

  #fail(message: string, at = this.#at): never {
    throw new StrictJsonError(at, message);
  }
}

function shown(text: string): string {
  return text.length > 60 ? `${text.slice(0, 57)}...` : text;
}
