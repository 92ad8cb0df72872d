import type { CompletionContext, CompletionResult, CompletionSource } from '@codemirror/autocomplete';
import type { Text } from '@codemirror/state';
import type { Completion, Completions } from '../api.js';

/** Completes the template environment in code, and annotation keys under `annotations:`. */
export function completionSource(file: string, completions: () => Completions): CompletionSource {
  return (context) => {
    const { template, annotations } = completions();
    const before = context.state.sliceDoc(0, context.pos);
    if (/\.[jt]s$/.test(file) || before.lastIndexOf('<%') > before.lastIndexOf('%>')) {
      if (context.matchBefore(/annotations(\?\.)?\[['"][\w./-]*/)) return complete(context, /[\w./-]*/, annotations);
      return complete(context, /[\w.]*/, template);
    }
    return isAnnotationKey(context.state.doc, context.pos) ? complete(context, /[\w./-]*/, annotations, ': ') : null;
  };
}

function complete(
  context: CompletionContext,
  word: RegExp,
  entries: readonly Completion[],
  suffix = '',
): CompletionResult | null {
  const typed = context.matchBefore(word);
  if (!typed || (typed.text === '' && !context.explicit)) return null;
  return {
    from: typed.from,
    options: entries.map((entry) => ({ ...entry, apply: entry.label + suffix })),
    validFor: word,
  };
}

/** Goes by indentation, because a half-typed key is not valid YAML. */
function isAnnotationKey(doc: Text, offset: number): boolean {
  const line = doc.lineAt(offset);
  const typed = doc.sliceString(line.from, offset);
  if (/annotations:\s*\{([^}]*,)?\s*[\w./-]*$/.test(typed)) return true;
  const indent = /^( +)[\w./-]*$/.exec(typed)?.[1]?.length;
  if (indent === undefined) return false;
  for (let number = line.number - 1; number > 0; number--) {
    const { text } = doc.line(number);
    if (!/^\s*(#|$)/.test(text) && text.search(/\S/) < indent) return /^\s*annotations:/.test(text);
  }
  return false;
}
