// js-yaml follows YAML 1.2 strictly. These functions read what kubectl reads, and write text that can be embedded.
import { dump, type DumpOptions, loadAll, type LoadOptions, YAMLException } from 'js-yaml';

/** Each of these comments costs another parse. */
const MAX_TIGHT_COMMENTS = 100;
const throwAt = YAMLException.throwAt.bind(YAMLException);

/** The one document of a text, or undefined if it has none. */
export function readYaml(text: string, options: LoadOptions = {}): unknown {
  for (let repairs = 0; ; repairs++) {
    try {
      const documents = loadAtAnyIndentation(text, options);
      if (documents.length > 1) throw new YAMLException('expected a single document in the stream, but found more');
      return documents[0];
    } catch (error) {
      // kubectl needs no space between a closing quote or a bracket and a comment.
      const at = error instanceof YAMLException ? (error.mark?.position ?? 0) : 0;
      if (!/^\S#$/.test(text.slice(at - 1, at + 1))) throw error;
      if (repairs === MAX_TIGHT_COMMENTS) throwAt(text, at, 'a comment needs a space before its #');
      text = `${text.slice(0, at)} ${text.slice(at)}`;
    }
  }
}

/**
 * Accepts a line of a quoted text or of a bracketed list that is not indented further than its key. js-yaml has no option
 * for that, but reports each error through one static method, and goes on if that returns.
 */
function loadAtAnyIndentation(text: string, options: LoadOptions): unknown[] {
  YAMLException.throwAt = (source, position, reason, filename) =>
    reason === 'deficient indentation' ? (undefined as never) : throwAt(source, position, reason, filename);
  try {
    return loadAll(text, options);
  } finally {
    YAMLException.throwAt = throwAt;
  }
}

/** Without the marker `...`, with which js-yaml ends a document whose last text ends in blank lines. */
export function writeYaml(value: unknown, options: DumpOptions = {}): string {
  const text = dump(value, { lineWidth: -1, noRefs: true, ...options });
  return text.endsWith('\n...\n') ? text.slice(0, -4) : text;
}
