import type { VNode } from 'preact';
import { useLayoutEffect, useState } from 'preact/hooks';
import type { Completions, Diagnostic, Position, Workspace } from '../api.js';
import { Editor, type EditorProps } from '../editor/editor.js';
import { editing } from '../editor/extensions.js';
import { fileOptions } from '../file-options.js';
import type { Trace } from '../source-map.js';
import { TabbedPane } from '../tabs.js';

interface Props {
  readonly workspace: Workspace;
  readonly firstFile: string;
  readonly completions: () => Completions;
  readonly diagnostics?: readonly Diagnostic[];
  readonly trace: Trace;
  /** Whether to bring the traced template and object into view. */
  readonly follow: boolean;
  readonly jump?: Position;
  readonly onEdit: (fields: Partial<Workspace>) => void;
  readonly onSelect: (position: Position) => void;
}

export function Inputs(props: Props): VNode {
  const { workspace, trace, follow, jump, onEdit } = props;
  const [tab, setTab] = useState<'files' | 'objects'>('files');
  const [file, setFile] = useState(props.firstFile);
  useLayoutEffect(() => {
    if (jump && jump.editor !== 'change') setTab(jump.editor);
    if (jump?.file) setFile(jump.file);
  }, [jump]);
  useLayoutEffect(() => {
    const traced = trace.templates[0]?.file;
    if (follow && traced) setFile(traced);
  }, [trace, follow]);

  function editorProps(editor: Position['editor']): Omit<EditorProps, 'text'> {
    const isFile = editor === 'files';
    const name = isFile ? file : `${editor}.yaml`;
    const isHere = (position?: Position): boolean => position?.editor === editor && (!isFile || position.file === file);
    return {
      name,
      extensions: () => editing(name, props.completions),
      diagnostics: props.diagnostics?.filter(({ position }) => isHere(position)),
      marks: [...trace.templates, ...trace.objects].filter(isHere),
      jump: isHere(jump) ? jump : undefined,
      onEdit: (text) => onEdit(isFile ? { files: { ...workspace.files, [file]: text } } : { [editor]: text }),
      onSelect: (line) => props.onSelect({ editor, line, ...(isFile && { file }) }),
    };
  }

  const fileSelect = (
    <select aria-label="Template file" value={file} onChange={(event) => setFile(event.currentTarget.value)}>
      {fileOptions(Object.keys(workspace.files))}
    </select>
  );
  return (
    <>
      <section class="pane grow change" aria-label="Proposed change">
        <div class="bar">
          <h2>
            Proposed change <small>reviewed as you type</small>
          </h2>
          <select
            aria-label="Operation"
            value={workspace.operation}
            onChange={(event) => onEdit({ operation: event.currentTarget.value as Workspace['operation'] })}
          >
            <option value="apply">kubectl apply</option>
            <option value="delete">kubectl delete</option>
          </select>
        </div>
        <Editor {...editorProps('change')} text={workspace.change} />
      </section>
      <TabbedPane
        label="Templates and objects"
        tabs={{ files: 'Templates', objects: 'Objects' }}
        selected={tab}
        onSelect={setTab}
        tools={tab === 'files' ? fileSelect : <small>the cluster before the change</small>}
      >
        <Editor {...editorProps(tab)} text={tab === 'files' ? (workspace.files[file] ?? '') : workspace.objects} />
      </TabbedPane>
    </>
  );
}
