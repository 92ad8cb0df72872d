import { CheckLines } from './check-lines.js';
import type { CheckFile } from '../checker.js';
import type { CheckMessages } from '../../config/render-config.js';
import type { CheckFinding } from '../../render/protocol/finding.js';
import { splitMessages, type CheckerMessage } from './checker-messages.js';
import { filterMessage, QUOTED, type Showable } from './message-filter.js';
import { placeMessage, type PlacedMessage } from './message-place.js';
import { otherCheckerMessages, otherCheckerWarnings } from './other-checker.js';
import { type Audience, ownMessage } from './own-message.js';

type Reword = (audience: Audience) => string;

/** One message of a checker that is not HAProxy. */
interface RawMessage {
  readonly text: string;
  readonly reword: Reword;
}

/** Kept apart from the findings, so that no log, report or other thread can get an unfiltered message. */
const rawMessages = new WeakMap<CheckFinding, readonly RawMessage[]>();

/** A denial has room for the first message and a few more. */
const MOST_LATER_MESSAGES = 2;

/** Findings kept of one run: far more than a person reads or a blame needs, and a bound on the work of filtering. */
const MOST_FINDINGS = 200;

/** A warning without a place costs a search of the checked files. */
const MOST_SEARCHES = 20;
/** A quotation that more lines have does not say which is meant. */
const MOST_QUOTED_LINES = 10;

/** HAProxy's summary lines, which only refer to earlier messages. */
const SUMMARY = /^(?:Error\(s\) found in configuration file|Fatal errors found in configuration)/;

/**
 * HAProxy times each password's hash by the clock, so on a busy machine it warns of any hash. A verdict must not depend on
 * the load, and the shipped templates limit a hash's cost themselves.
 */
const TIMED_WARNING = /^parsing \[[^\]]*\] ?: the hash algorithm used for this password takes \d+ milliseconds/;

/** Paths in a message: quoted, or words of their own. */
const PATH = /'([^']+)'|"([^"]+)"|<([^<>]+)>|([^\s'"<>]+)/g;

/**
 * Punctuation after a path. It matches only from the first mark, or a long run of full stops would take quadratic time.
 */
const MARKS_BEHIND = /(?<![.,;:)\]])[.,;:)\]]+$/;

/** Phrases which mean that the message may quote the file's content. */
const FILE_PHRASE = /\bfile(?:name)?\s*:?\s+['"<]([^'"<>]+)['">]/gi;

/**
 * What a checker printed, made safe to show and placed on the checked files (docs/internals/architecture.md#admission). A finding's place is the most
 * precise that the message names; `mentions` are the other checked files in it, the one that loads the blamed map
 * included. Summaries are left out beside findings of their own. What `text` may hold is in message-filter.ts.
 */
export function parseFindings(output: Buffer, files: readonly CheckFile[]): CheckFinding[] {
  const lines = new CheckLines(files);
  const messages = splitMessages(output);
  const own = messages.filter((message) => !SUMMARY.test(message.text));
  const told = own.some((message) => message.severity === 'alert') ? own : [...own, ...summaries(messages)];
  return told
    .slice(0, MOST_FINDINGS)
    .map(({ severity, text }) => toFinding(severity, placeMessage(text, lines), lines).finding);
}

/** Why a checker that is not HAProxy refused the files, filtered and placed in the same way. */
export function parseOtherRefusal(
  output: Buffer,
  files: readonly CheckFile[],
  { place, words = [] }: CheckMessages = {},
): CheckFinding | undefined {
  const lines = new CheckLines(files);
  const messages = otherCheckerMessages(output, lines, place).map((message) => ({
    text: message.text.trim(),
    ...toFinding('alert', message, lines, words),
  }));
  const [first] = messages;
  if (first === undefined) return undefined;
  const other = { ...first.finding, isOfOtherChecker: true } as const;
  rawMessages.set(other, messages);
  return other;
}

/** What any checker warns of, although it passes the files. */
export function parseWarnings(
  output: Buffer,
  files: readonly CheckFile[],
  { place, words = [] }: CheckMessages = {},
): CheckFinding[] {
  const lines = new CheckLines(files);
  const ofHaproxy = [...new Set(splitMessages(output).map(({ text }) => text))];
  const isOfOtherChecker = ofHaproxy.length === 0;
  const messages = isOfOtherChecker
    ? otherCheckerWarnings(output, lines, place)
    : ofHaproxy
        .filter((text) => !TIMED_WARNING.test(text))
        .slice(0, MOST_FINDINGS)
        .map((text) => placeMessage(text, lines));
  const unplaced = messages.filter((message) => message.place === undefined).slice(0, MOST_SEARCHES);
  return messages
    .flatMap((message) => (unplaced.includes(message) ? placeByQuotation(message, lines) : [message]))
    .map((message) => toFinding('warning', message, lines, words).finding)
    .map((finding) => (isOfOtherChecker ? { ...finding, isOfOtherChecker } : finding));
}

/** A message that names no place, such as one about a duplicate name, is about the lines that have its longest quotation. */
function placeByQuotation(message: PlacedMessage, lines: CheckLines): readonly PlacedMessage[] {
  const quotations = [...message.text.matchAll(QUOTED)].map(([quoted]) => quoted.slice(1, -1));
  const [longest = ''] = quotations.sort((one, other) => other.length - one.length);
  const places = longest === '' ? [] : lines.withWord(longest);
  if (places.length === 0 || places.length > MOST_QUOTED_LINES) return [message];
  return places.map((place) => ({ ...message, place }));
}

/**
 * Makes the text of a finding of `parseOtherRefusal` again, for one reader. If the check had only that reader's files, the
 * last messages follow the first, which can be a harmless remark.
 */
export function wordedFor(finding: CheckFinding, audience: Audience): string {
  const [first, ...later] = rawMessages.get(finding) ?? [];
  if (first === undefined) return finding.text;
  const shown = audience.files === undefined ? [] : later.slice(-MOST_LATER_MESSAGES);
  const texts = [first.reword(audience), ...shown.map(({ reword }) => reword({ ...audience, line: undefined }))];
  return [...new Set(texts)].filter((text) => text !== '').join('; ');
}

/** Whether the checker has printed more than the message of this finding of `parseOtherRefusal`. */
export function hasLaterMessages(finding: CheckFinding): boolean {
  return (rawMessages.get(finding)?.length ?? 0) > 1;
}

/** Whether one run of the checker has printed the last message of another run too. */
export function repeats(finding: CheckFinding, other: CheckFinding | undefined): boolean {
  const last = other && rawMessages.get(other)?.at(-1);
  return last !== undefined && rawMessages.get(finding)?.some(({ text }) => text === last.text) === true;
}

/** One summary is enough where nothing else was said. */
function summaries(messages: readonly CheckerMessage[]): readonly CheckerMessage[] {
  return messages.filter((message) => SUMMARY.test(message.text)).slice(0, 1);
}

function toFinding(
  severity: CheckerMessage['severity'],
  placed: PlacedMessage,
  lines: CheckLines,
  words: readonly string[] = [],
): { readonly finding: CheckFinding; readonly reword: Reword } {
  const mentions = mentionsOf(placed, lines);
  const named = [placed.place?.file, ...mentions];
  const shown = [...shownLines(placed, lines), ...words];
  const showable = {
    fileNamed: lines.named,
    sensitive: named.some((name) => name !== undefined && lines.isSensitive(name)),
    foreign: placed.foreign || namesForeignFile(placed.text, lines),
  };
  const text = filterMessage(placed.text, { ...showable, lines: shown });
  const reword = rewording(placed.text, { ...showable, lines: words });
  return { finding: { severity, ...(placed.place ?? {}), mentions, text }, reword };
}

/** A function of its own, so that the result does not keep the checked files alive. */
function rewording(text: string, showable: Showable): Reword {
  return (audience) => ownMessage(text, showable, audience);
}

function shownLines(placed: PlacedMessage, lines: CheckLines): readonly string[] {
  return [placed.place, placed.loadedAt].flatMap((place) => {
    if (place === undefined) return [];
    return [lines.line(place.file, place.line), lines.header(place.file, place.line)].filter(
      (line) => line !== undefined,
    );
  });
}

function mentionsOf(placed: PlacedMessage, lines: CheckLines): readonly string[] {
  const names = new Set<string>(placed.loadedAt === undefined ? [] : [placed.loadedAt.file]);
  for (const found of placed.text.matchAll(PATH)) {
    const path = (found[1] ?? found[2] ?? found[3] ?? found[4] ?? '').replace(MARKS_BEHIND, '').replace(/:\d+$/, '');
    const name = lines.named(path);
    if (name !== undefined) names.add(name);
  }
  if (placed.place !== undefined) names.delete(placed.place.file);
  return [...names];
}

function namesForeignFile(text: string, lines: CheckLines): boolean {
  const paths = [...text.matchAll(FILE_PHRASE)].map((found) => found[1] ?? '');
  const absolute = text.match(/(?<![\w.])\/[\w.][^\s'"<>]*/g) ?? [];
  return [...paths, ...absolute].some(
    (path) => lines.named(path.replace(/(?<![.,;:])[.,;:]+$|:\d+.*$/g, '')) === undefined,
  );
}
