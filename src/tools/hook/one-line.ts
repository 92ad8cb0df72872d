// Helm 4 prints the log of a hook as one quoted text, in which line ends and double quotes are escaped.

/** Of the indented lines below a heading. The last one is shown too, because it often has the fix. */
const FIRST_ITEMS = 4;
const PROGRESS = /^rendering: .*/gm;

/** The last paragraph of a command's output, which has its verdict, and its warnings and errors. */
export function oneLine(stdout: string, stderr: string): string {
  const verdict = stdout.split('\n\n').at(-1) ?? '';
  const blocks = `${verdict}\n${stderr.replace(PROGRESS, '')}`.split(/\n(?=\S)/).map(foldBlock);
  return blocks
    .filter((block) => block !== '')
    .join(' | ')
    .replaceAll('"', "'");
}

function foldBlock(block: string): string {
  const lines = block.split('\n').map((line) => line.trim().replace(/\s+/g, ' '));
  const [heading = '', ...items] = lines.filter((line) => line !== '');
  const omitted = items.length - FIRST_ITEMS - 1;
  const shown = omitted > 1 ? items.toSpliced(FIRST_ITEMS, omitted, `(${omitted} more lines)`) : items;
  return `${heading} ${shown.join(' | ')}`.trimEnd();
}
