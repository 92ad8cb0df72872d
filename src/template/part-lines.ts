import { type SafeText, textOf } from './safe-text.js';

/** The pieces of the text of a snippet with parts. Each part ends its last line, and one that writes nothing is left out. */
export function partLines(texts: readonly SafeText[], separator: unknown): unknown[] {
  return texts
    .filter((text) => textOf(text)?.trim() !== '')
    .flatMap((text, at) => [at === 0 ? '' : separator, text, textOf(text)?.endsWith('\n') ? '' : '\n']);
}
