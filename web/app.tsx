import type { VNode } from 'preact';
import { useMemo } from 'preact/hooks';
import type { Session, Workspace } from './api.js';
import { draftOf, withDraft, type Draft } from './draft.js';
import { ExportButton } from './export-button.js';
import { ThemeSelect } from './theme-select.js';
import { useStored } from './use-stored.js';
import { Workbench } from './workbench.js';

export function App({ session }: { session: Session }): VNode {
  const [index, setIndex] = useStored('example', 0);
  const [drafts, setDrafts, areDraftsKept] = useStored<Record<string, Draft | undefined>>('drafts', {});
  const example = session.examples[index];
  if (!example) throw new Error('The server sent no example.');
  const { id, workspace: original } = example;
  const workspace = useMemo(() => withDraft(original, drafts[id]), [original, drafts[id]]);
  const { suggestions = [] } = example;
  const nextSuggestion = suggestions.findIndex(({ change }) => change === workspace.change) + 1;
  const edit = (fields: Partial<Workspace>): void =>
    setDrafts((all) => ({ ...all, [id]: draftOf(original, { ...withDraft(original, all[id]), ...fields }) }));

  return (
    <>
      <header class="top">
        <h1>
          <img src="icon.svg" alt="" width={22} height={22} /> rendergate <span>playground</span>
        </h1>
        <nav aria-label="Examples">
          {session.examples.map(({ title }, at) => (
            <button key={title} aria-current={at === index} onClick={() => setIndex(at)}>
              {title}
            </button>
          ))}
        </nav>
        <div class="row">
          <ThemeSelect />
          <ExportButton workspace={workspace} />
        </div>
      </header>
      <main>
        <div class="intro">
          <p>{example.description.split('`').map((part, at) => (at % 2 ? <code>{part}</code> : part))}</p>
          <div class="row">
            {suggestions.map(({ label, change }, at) => (
              <button
                key={label}
                class={at === nextSuggestion ? 'suggestion primary' : 'suggestion'}
                onClick={() => edit({ change })}
              >
                {label}
              </button>
            ))}
            <button title="Discard your edits to this example" onClick={() => edit(original)}>
              Reset
            </button>
          </div>
        </div>
        {session.notices.map((notice) => (
          <p class="notice">{notice}</p>
        ))}
        {!areDraftsKept && (
          <p class="notice" role="alert">
            The browser refuses to store your edits, so a reload would lose them.
          </p>
        )}
        <Workbench
          key={id}
          workspace={workspace}
          firstFile={example.openFile}
          completions={session.completions}
          onEdit={edit}
        />
      </main>
    </>
  );
}
