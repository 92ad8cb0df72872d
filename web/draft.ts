import type { Workspace } from './api.js';
import { replacement, type Replacement } from './editor/ranges.js';

/** How a workspace differs from its example. The browser stores a few megabytes, and one whole workspace can have as many. */
export interface Draft {
  readonly files: Readonly<Record<string, Replacement | undefined>>;
  readonly objects?: Replacement;
  readonly change?: Replacement;
  readonly operation: Workspace['operation'];
}

export function draftOf(original: Workspace, { files, objects, change, operation }: Workspace): Draft {
  const edited = Object.entries(files).filter(([name, text]) => text !== original.files[name]);
  return {
    files: Object.fromEntries(edited.map(([name, text]) => [name, replacement(original.files[name] ?? '', text)])),
    objects: replacement(original.objects, objects),
    change: replacement(original.change, change),
    operation,
  };
}

export function withDraft(original: Workspace, draft: Draft | undefined): Workspace {
  if (!draft) return original;
  const files = Object.entries(original.files).map(
    ([name, text]) => [name, replaced(text, draft.files[name])] as const,
  );
  return {
    ...original,
    files: Object.fromEntries(files),
    objects: replaced(original.objects, draft.objects),
    change: replaced(original.change, draft.change),
    operation: draft.operation,
  };
}

function replaced(text: string, edit: Replacement | undefined): string {
  return edit ? text.slice(0, edit.from) + edit.insert + text.slice(edit.to) : text;
}
