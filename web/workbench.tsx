import type { VNode } from 'preact';
import { useMemo, useRef, useState } from 'preact/hooks';
import { evaluate, fetchSourceMap, type Completions, type Position, type Workspace } from './api.js';
import { Inputs } from './panes/inputs.js';
import { Outputs, type OutputTab } from './panes/outputs.js';
import { VerdictPane } from './panes/verdict.js';
import { WorkPane } from './panes/work.js';
import { traceOf, type Selection } from './source-map.js';
import { useAnswer } from './use-answer.js';

interface Props {
  readonly workspace: Workspace;
  readonly firstFile: string;
  readonly completions: Completions;
  readonly onEdit: (fields: Partial<Workspace>) => void;
}

/** Evaluates the workspace, and connects the editors to the results. */
export function Workbench(props: Props): VNode {
  const { workspace, onEdit } = props;
  const [tab, setTab] = useState<OutputTab>('diff');
  const [selection, setSelection] = useState<Selection>();
  const [jump, setJump] = useState<Position>();
  const evaluation = useAnswer(evaluate, workspace);
  const { outputs = [], edits = [], diagnostics, verdict, work } = evaluation.value ?? {};
  // A half-typed template does not compile, so completion uses the last configuration that did.
  const completions = useRef(props.completions);
  completions.current = evaluation.value?.completions ?? completions.current;
  // A source map takes a cold render, which could delay the next verdict, so it is fetched only while it is shown.
  const sourceMap = useAnswer(fetchSourceMap, workspace, tab === 'map' && !evaluation.stale && outputs.length > 0);
  const map = tab === 'map' && !sourceMap.stale ? sourceMap.value : undefined;
  const trace = useMemo(() => traceOf(map, selection), [map, selection]);
  // A copy, so that following the same link twice moves the cursor twice.
  const open = (position: Position): void => setJump({ ...position });
  const edit = (fields: Partial<Workspace>): void => {
    setSelection(undefined);
    onEdit(fields);
  };

  return (
    <div class="workbench">
      <div class="column">
        <Inputs
          {...props}
          completions={() => completions.current}
          diagnostics={evaluation.stale ? undefined : diagnostics}
          trace={trace}
          follow={selection !== undefined && 'output' in selection}
          jump={jump}
          onEdit={edit}
          onSelect={setSelection}
        />
      </div>
      <div class="column">
        <VerdictPane answer={evaluation} onOpen={open} onRetry={() => onEdit({})} />
        <Outputs
          outputs={outputs}
          edits={edits}
          refusedLine={verdict?.refusedLine}
          tab={tab}
          sourceMap={sourceMap}
          selection={selection}
          trace={trace}
          onTab={setTab}
          onSelect={setSelection}
          onOpen={open}
        />
        {work && <WorkPane work={work} isOpen={verdict?.allowed !== false} onOpen={open} />}
      </div>
    </div>
  );
}
