/** What a terminal would obey. A line's own end may be one of Windows. */
const CONTROL = /\r$|[\u0000-\u0008\u000a-\u001f\u007f-\u009f]/g;

/** The line and its neighbours, the line itself marked. */
export function excerptOf(text: string, line: number, firstLine = 1): string {
  const lines = text.split('\n');
  const from = Math.max(0, line - 2);
  return lines
    .slice(from, line + 1)
    .map((content, at) => {
      const number = from + at + 1;
      return `${number === line ? '>' : ' '} ${String(number + firstLine - 1).padStart(4)} | ${content.replace(CONTROL, '').slice(0, 140)}`;
    })
    .join('\n');
}
