import type { VNode } from 'preact';
import { useRef, useState } from 'preact/hooks';
import { exportTest, type ExportedTest, type Workspace } from './api.js';
import { messageOf } from './format.js';
import { useAnswer } from './use-answer.js';

export function ExportButton({ workspace }: { workspace: Workspace }): VNode {
  const dialog = useRef<HTMLDialogElement>(null);
  const [open, setOpen] = useState(false);
  const show = (): void => {
    setOpen(true);
    dialog.current?.showModal();
  };
  return (
    <>
      <button onClick={show}>Export as test</button>
      <dialog ref={dialog} aria-labelledby="export-title" onClose={() => setOpen(false)}>
        <div class="bar">
          <h2 id="export-title">Export as test</h2>
          <button onClick={() => dialog.current?.close()}>Close</button>
        </div>
        {open && <Preview workspace={workspace} />}
      </dialog>
    </>
  );
}

function Preview({ workspace }: { workspace: Workspace }): VNode {
  const { value: test, error } = useAnswer(exportTest, workspace);
  const [status, setStatus] = useState('');
  if (!test) return <p role="status">{error ?? 'Writing the test…'}</p>;
  const copy = (): Promise<void> =>
    navigator.clipboard
      .writeText(test.text)
      .then(() => 'Copied', messageOf)
      .then(setStatus);
  return (
    <>
      <p>
        Save <code>{test.fileName}</code>, then run <code>{test.command}</code>.
      </p>
      <pre tabIndex={0}>{test.text}</pre>
      <p class="row">
        <button class="suggestion primary" onClick={() => download(test)}>
          Download
        </button>
        <button onClick={copy}>Copy</button>
        <span role="status">{status}</span>
      </p>
    </>
  );
}

function download({ fileName, text }: ExportedTest): void {
  const href = URL.createObjectURL(new Blob([text], { type: 'application/yaml' }));
  Object.assign(document.createElement('a'), { href, download: fileName }).click();
  URL.revokeObjectURL(href);
}
