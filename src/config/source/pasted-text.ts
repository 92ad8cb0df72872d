// What comes along when YAML is copied from a web page. YAML reads it as text, so its own errors would mislead.
import { type Document, Scalar, visit } from 'yaml';

interface PasteMistake {
  readonly offset: number;
  readonly message: string;
}

/** In a plain scalar, where it stands for indentation or a separator. Between words it is text. */
const NO_BREAK_SPACE = /(?<=^[ -]*|[:,])\u00a0|\u00a0(?=#|$)/m;

/** @param source The whole text, of which `document` is a part. */
export function pasteMistake(document: Document.Parsed, source: string): PasteMistake | undefined {
  const [start, , end] = document.range;
  const own = source.slice(start, end);
  const fence = own.search(/^(```|~~~)/m);
  if (fence !== -1) return { offset: start + fence, message: 'is a Markdown code fence; delete the line' };
  if (!own.includes('\u00a0')) return undefined;
  let offset: number | undefined;
  visit(document, {
    Scalar(_key, { type, range }) {
      const at = type === Scalar.PLAIN && range ? source.slice(range[0], range[1]).search(NO_BREAK_SPACE) : -1;
      if (at !== -1 && range) offset ??= range[0] + at;
    },
  });
  return offset === undefined ? undefined : { offset, message: 'has a no-break space (U+00A0); use a normal space' };
}
