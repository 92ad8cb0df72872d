import { yaml } from '@codemirror/lang-yaml';
import { StreamLanguage, type StringStream } from '@codemirror/language';
import { javascript, typescript } from '@codemirror/legacy-modes/mode/javascript';
import type { Extension } from '@codemirror/state';

const OPEN_TAG = /<%[-_]?\s?[=~]?/;
const CLOSE_TAG = /[-_]?%>/;

function haproxyToken(stream: StringStream): string | null {
  if (stream.match(/^#.*/)) return 'comment';
  if (stream.sol() && stream.match(/^[a-z-]+(?=\s|$)/)) return 'keyword';
  if (stream.sol() && stream.match(/^\s+[a-z][\w.-]*/)) return 'propertyName';
  if (!stream.eatSpace()) stream.eatWhile(/\S/);
  return null;
}

export const haproxy = StreamLanguage.define({ token: haproxyToken });

/** HAProxy configuration with JavaScript between tags. */
const eta = StreamLanguage.define<{ inTag: boolean; script: object }>({
  startState: (indent) => ({ inTag: false, script: javascript.startState?.(indent) as object }),
  copyState: ({ inTag, script }) => ({
    inTag,
    script: Object.fromEntries(
      Object.entries(script).map(([key, value]) => [key, Array.isArray(value) ? [...value] : value]),
    ),
  }),
  token(stream, state) {
    const delimiter = state.inTag ? CLOSE_TAG : OPEN_TAG;
    if (stream.match(delimiter)) {
      state.inTag = !state.inTag;
      return 'meta';
    }
    const distance = stream.string.slice(stream.pos).search(delimiter);
    const style = state.inTag ? javascript.token(stream, state.script) : haproxyToken(stream);
    if (distance > 0 && style !== 'string') stream.pos = Math.min(stream.pos, stream.start + distance);
    return style;
  },
});

export function languageOf(file: string): Extension {
  if (/\.ya?ml$/.test(file)) return yaml();
  if (file.endsWith('.ts')) return StreamLanguage.define(typescript);
  return file.endsWith('.js') ? StreamLanguage.define(javascript) : eta;
}
