import type { VNode } from 'preact';
import { useLayoutEffect, useState } from 'preact/hooks';
import type { OutputDiff, OutputFile, Position, SourceMap } from '../api.js';
import { Editor } from '../editor/editor.js';
import { viewing } from '../editor/extensions.js';
import { count, formatPosition } from '../format.js';
import type { OutputLine, Selection, Trace } from '../source-map.js';
import { TabbedPane } from '../tabs.js';
import type { Answer } from '../use-answer.js';
import { Diff } from './diff.js';

export type OutputTab = 'diff' | 'map';

interface Props {
  readonly outputs: readonly OutputFile[];
  readonly edits: readonly OutputDiff[];
  readonly refusedLine?: string;
  readonly tab: OutputTab;
  readonly sourceMap: Answer<SourceMap>;
  readonly selection?: Selection;
  readonly trace: Trace;
  readonly onTab: (tab: OutputTab) => void;
  readonly onSelect: (line: OutputLine) => void;
  readonly onOpen: (position: Position) => void;
}

export function Outputs(props: Props): VNode {
  const { outputs, tab, trace, onTab, onSelect } = props;
  const [chosen, setChosen] = useState<string>();
  const [jump, setJump] = useState<OutputLine>();
  const file = outputs.find(({ name }) => name === chosen) ?? outputs[0];
  const marks = trace.outputs.filter(({ output }) => output === file?.name);
  useLayoutEffect(() => {
    if (marks.length === 0 && trace.outputs[0]) setChosen(trace.outputs[0].output);
  }, [trace]);
  const showInMap = (line: OutputLine): void => {
    setChosen(line.output);
    setJump(line);
    onSelect(line);
    onTab('map');
  };

  const fileSelect = file && (
    <select aria-label="Output file" value={file.name} onChange={(event) => setChosen(event.currentTarget.value)}>
      {outputs.map(({ name, status }) => (
        <option key={name} value={name}>
          {status === 'unchanged' ? name : `${name} (${status})`}
        </option>
      ))}
    </select>
  );
  return (
    <TabbedPane
      label="Outputs"
      tabs={{ diff: 'Diff', map: 'Source map' }}
      selected={tab}
      onSelect={onTab}
      tools={tab === 'map' ? fileSelect : <small>click a line for its source</small>}
    >
      {!file && <p class="empty">The outputs appear here when the templates render.</p>}
      {file && tab === 'diff' && <Diff {...props} onTrace={showInMap} />}
      {file && tab === 'map' && (
        <>
          <Editor
            name={file.name}
            text={file.text}
            extensions={() => viewing(file.name)}
            marks={marks}
            jump={jump}
            onSelect={(line) => onSelect({ output: file.name, line })}
          />
          <div class="foot row" role="status">
            <TraceSummary {...props} onShowFile={setChosen} />
          </div>
        </>
      )}
    </TabbedPane>
  );
}

function TraceSummary({
  sourceMap,
  selection,
  trace,
  onOpen,
  onShowFile,
}: Props & { onShowFile: (name: string) => void }): VNode {
  if (sourceMap.stale) return <>Building the source map…</>;
  if (sourceMap.error !== undefined) return <>{sourceMap.error}</>;
  if (!selection) return <>Select a line here to see what wrote it, or in a template or object to see what it wrote.</>;
  const link = (label: string, onClick: () => void): VNode => (
    <button class="link" onClick={onClick}>
      {label}
    </button>
  );
  if ('output' in selection) {
    if (trace.templates.length + trace.objects.length === 0) return <>Line {selection.line} has no recorded source.</>;
    return (
      <>
        Line {selection.line} comes from
        {trace.templates.map((position) => link(formatPosition(position), () => onOpen(position)))}
        {trace.objects.map((object) => link(object.label, () => onOpen(object)))}
      </>
    );
  }
  const source = (selection.editor !== 'files' && trace.objects[0]?.label) || formatPosition(selection);
  const files = [...new Set(trace.outputs.map(({ output }) => output))];
  if (files.length === 0) return <>No output line maps to {source}.</>;
  return (
    <>
      {source} wrote {count(trace.outputs.length, 'line')} in {files.map((name) => link(name, () => onShowFile(name)))}
    </>
  );
}
