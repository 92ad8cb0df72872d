// The form of `warnings` in `review --output json`.
import { truncate } from '../../admission/messages.js';

const WIDTH = 120;
const MAX_LINES = 30;
const CONTINUATION = '… ';

/** Continues a long warning on further lines, so that its fix is shown. Once the lines run out, warnings are truncated. */
export function wrapWarnings(warnings: readonly string[]): string[] {
  let spare = MAX_LINES - warnings.length;
  return warnings.flatMap((warning) => {
    const lines = wrap(warning);
    spare -= lines.length - 1;
    return spare >= 0 ? lines : truncate(warning, WIDTH);
  });
}

function wrap(text: string): string[] {
  if (text.length <= WIDTH) return [text];
  const fitting = truncate(text, WIDTH).slice(0, -1);
  // A fix follows a semicolon, so that is the best place to break.
  const breaks = [fitting.lastIndexOf('; ') + 1, fitting.lastIndexOf(' ')];
  const end = breaks.find((at) => at > WIDTH / 2) ?? fitting.length;
  return [text.slice(0, end), ...wrap(CONTINUATION + text.slice(end).trimStart())];
}
