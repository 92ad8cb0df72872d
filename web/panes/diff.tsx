import type { VNode } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import type { Hunk, OutputDiff } from '../api.js';
import type { OutputLine } from '../source-map.js';

interface Props {
  /** The effect of the proposed change, and that of the edits of the templates. */
  readonly outputs: readonly OutputDiff[];
  readonly edits: readonly OutputDiff[];
  readonly refusedLine?: string;
  readonly onTrace: (line: OutputLine) => void;
}

export function Diff({ outputs, edits, refusedLine, onTrace }: Props): VNode {
  const pane = useRef<HTMLDivElement>(null);
  const files = [
    ...edits.map((file) => ({ ...file, cause: 'by your template edits' })),
    ...outputs.flatMap((file) => (file.status === 'unchanged' ? [] : { ...file, cause: 'by the proposed change' })),
  ];
  const changed = files.flatMap(({ hunks }) => hunks.flatMap(({ lines }) => lines)).filter((text) => text[0] !== ' ');
  const refused = changed.findIndex((text) => text[0] === '+' && text.slice(1).trim() === refusedLine);
  const shown = Math.max(0, refused);
  // Only another line moves the pane, so that it stays where the user has scrolled it while they type.
  useLayoutEffect(() => {
    const line = pane.current?.querySelectorAll<HTMLElement>('.line.good, .line.bad')[shown];
    if (line && pane.current) pane.current.scrollTop = line.offsetTop - pane.current.clientHeight / 3;
  }, [shown, changed[shown]]);

  if (files.length === 0) return <p class="empty">No output changes. The Source map tab shows the whole files.</p>;
  return (
    <div class="scroll diff" tabIndex={0} ref={pane}>
      {files.map(({ name, status, hunks, cause }) => (
        <section key={name + cause}>
          <h3>
            {name} <small>{`${status} ${cause}`}</small>
          </h3>
          {hunks.map((hunk) => (
            <HunkLines hunk={hunk} onTrace={(line) => onTrace({ output: name, line })} />
          ))}
        </section>
      ))}
    </div>
  );
}

function HunkLines({ hunk, onTrace }: { hunk: Hunk; onTrace: (line: number) => void }): VNode {
  let next = hunk.newStart;
  const lines = hunk.lines.map((text) => {
    if (text.startsWith('-'))
      return (
        <div class="line bad">
          <span />
          <del>{text}</del>
        </div>
      );
    const line = next++;
    const added = text.startsWith('+');
    // A shortcut for the mouse, unless it was dragged to copy text. The Source map tab does the same by keyboard.
    const click = (): void => {
      if (getSelection()?.isCollapsed) onTrace(line);
    };
    return (
      <div class={added ? 'line good' : 'line'} onClick={click}>
        <span>{line}</span>
        {added ? <ins>{text}</ins> : text}
      </div>
    );
  });
  return <div class="hunk">{lines}</div>;
}
