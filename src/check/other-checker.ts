/** Reads the output of a checker that is not HAProxy. Nothing in here is safe to show yet: see message-filter.ts. */
import type { CheckLines } from './check-lines.js';
import { oneLine, printableLines } from './checker-messages.js';
import { type Place, type PlacedMessage, placeOf } from './message-place.js';

/** `nginx: [emerg] ` or `2026/01/02 03:04:05 [emerg] 7#7: ` */
const ERROR_HEAD = /^[^[\]"']{0,40}\[(?:emerg|alert|crit|error)\] (?:\d+#\d+: )?/;

/** It only refers to the lines before it. */
const SUMMARY = /^nginx: configuration file .* test failed$/;

/** `... in /tmp/x/nginx.conf:12` */
const TRAILING_PLACE = / in ([^\s:'"]{1,512}):(\d{1,9})$/;

/** `site.conf:12: ...` or `Error: site.conf:12:3: ...` */
const FIRST_PLACE = /(?<=^|[\s([])([^\s:'"([]{1,512}):(\d{1,9})(?::\d{1,9})?\b:?/;

/**
 * The whole output as one message, or undefined if there is none. Nothing marks where an unknown program's message ends,
 * and a line that quotes a sensitive file must be judged with the line that names the file.
 */
export function otherCheckerMessage(output: Buffer, lines: CheckLines): PlacedMessage | undefined {
  const text = oneLine(errorLines(printableLines(output)));
  if (text === '') return undefined;
  const found = TRAILING_PLACE.exec(text) ?? FIRST_PLACE.exec(text);
  const place = found === null ? undefined : believedPlace(found, lines);
  if (found === null || place === undefined) return { place: undefined, loadedAt: undefined, text, foreign: true };
  const rest = text.slice(0, found.index) + text.slice(found.index + found[0].length);
  return { place, loadedAt: undefined, text: rest, foreign: false };
}

/** If the program states severities, the warnings before its first error are left out. */
function errorLines(printed: readonly string[]): readonly string[] {
  const firstError = printed.findIndex((line) => ERROR_HEAD.test(line));
  return printed
    .slice(Math.max(firstError, 0))
    .filter((line) => !SUMMARY.test(line))
    .map((line) => line.replace(ERROR_HEAD, ''));
}

/** A value that spells a place must not blame, and so reveal, another tenant's line. */
function believedPlace([, path, line]: RegExpExecArray, lines: CheckLines): Place | undefined {
  const place = placeOf(path, line, lines);
  return place === undefined || lines.spells(`${place.file}:${line}`) ? undefined : place;
}
