import { refKey } from '../render/protocol/keys.js';
import type { TracedFault } from '../render/protocol/messages.js';
import type { QuarantineEntry } from '../render/protocol/objects.js';
import type { RenderProgress } from '../render/protocol/progress.js';
import type { ReviewedChange } from './reviewed-change.js';

/** Room for an object, a field, a cause and a fix. */
const MAX_WARNING = 360;
/** The API server shows 4,096 characters of warnings per request. */
const MAX_WARNINGS = 20;
/** One screen of a terminal. */
const MAX_MESSAGE = 1_800;
/** Each further bad annotation gets a line beyond that screen. */
const MAX_ANNOTATIONS = 20;
const MAX_ANNOTATION_LINE = 500;

/** One printable line of limited length. */
export function warningLine(text: string): string {
  return truncate(clean(text).replace(/\s+/g, ' ').trim(), MAX_WARNING);
}

export function warningLines(texts: readonly string[]): readonly string[] {
  const lines = [...new Set(texts.map(warningLine))].filter((line) => line !== '');
  if (lines.length <= MAX_WARNINGS) return lines;
  return [...lines.slice(0, MAX_WARNINGS - 1), `and ${lines.length - MAX_WARNINGS + 1} more warnings of this kind`];
}

/** Replaces control characters, except for line feeds, and lone surrogates. */
function clean(text: string): string {
  return text.toWellFormed().replace(/[\u0000-\u0009\u000b-\u001f\u007f-\u009f\u2028\u2029\ufffd]/g, ' ');
}

/** Joins lines into a printable message that fits on one screen. */
export function message(lines: readonly (string | undefined)[]): string {
  const text = clean(lines.filter((line) => line !== undefined && line !== '').join('\n'));
  return truncate(text, MAX_MESSAGE);
}

export function truncate(text: string, length: number): string {
  return text.length > length ? `${text.slice(0, length - 1).replace(/[\ud800-\udbff]$/, '')}…` : text;
}

const EFFECT = 'effect: the change was not admitted; the current configuration stays in use';

/** A denial with the object, the field, the cause, the effect and the fix (docs/internals/architecture.md#admission). */
export function denyMessage(reviewed: ReviewedChange, faults: readonly TracedFault[]): string {
  const [first] = faults;
  if (first === undefined) return message([`${reviewed.label}: the checker refuses the configuration`, EFFECT]);
  const elsewhere = isElsewhere(reviewed, first);
  const subject = first.field === undefined ? '' : ` ${first.field}:`;
  const template = first.isShippedRule ? undefined : first.template;
  const further = faults.slice(1);
  const annotations = further.filter((fault) => isOwnAnnotation(reviewed, fault));
  const rest = further.filter((fault) => !isOwnAnnotation(reviewed, fault));
  const main = message([
    `${reviewed.label}:${elsewhere ? ` breaks ${titleOf(first, reviewed)}:` : ''}${subject} ${causeOf(first)}`,
    first.value === undefined ? undefined : `value:  ${first.value}`,
    first.expected === undefined ? undefined : `expected: ${first.expected}`,
    first.rendered === undefined ? undefined : `line:   ${first.rendered.slice(0, 160)}`,
    first.at === undefined ? undefined : `at:     ${first.at}`,
    template === undefined ? undefined : `from:   template ${template.name}, ${placeOf(template)}`,
    first.excerpt,
    ...others(reviewed, rest),
    EFFECT,
    `fix:    ${fixOf(reviewed, first)}`,
  ]);
  const lines = annotations.map((fault) => annotationLine(reviewed, fault));
  const unsaid = lines.filter((line) => line !== annotationLine(reviewed, first));
  return [main, ...atMost(MAX_ANNOTATIONS, unsaid)].join('\n');
}

function isOwnAnnotation(reviewed: ReviewedChange, fault: TracedFault): boolean {
  return !isElsewhere(reviewed, fault) && fault.field?.startsWith('metadata.annotations') === true;
}

function annotationLine(reviewed: ReviewedChange, fault: TracedFault): string {
  const value = fault.value === undefined ? '' : ` (value: ${fault.value})`;
  const text = `${fault.field ?? ''}: ${truncate(causeOf(fault), 200)}${value}; ${fixOf(reviewed, fault)}`;
  return `also:   ${truncate(clean(text).replace(/\s+/g, ' '), MAX_ANNOTATION_LINE)}`;
}

/** The first distinct lines, and the number of the others. */
function atMost(count: number, all: readonly string[]): string[] {
  const lines = [...new Set(all)];
  return lines.length > count ? [...lines.slice(0, count), `and ${lines.length - count} more`] : lines;
}

function isElsewhere(reviewed: ReviewedChange, fault: TracedFault): boolean {
  return fault.object !== undefined && refKey(fault.object) !== refKey(reviewed.change);
}

function placeOf({ file, line, column }: NonNullable<TracedFault['template']>): string {
  return `${file}:${line}:${column}`;
}

/** Includes the kind if the name alone would read as the reviewed object. */
function titleOf(fault: TracedFault, reviewed?: ReviewedChange): string {
  const { alias = '', namespace = '', name = '' } = fault.object ?? {};
  const title = namespace === '' ? name : `${namespace}/${name}`;
  return title === reviewed?.title && isElsewhere(reviewed, fault) ? `${alias} ${title}` : title;
}

function causeOf(fault: TracedFault): string {
  return fault.text === ''
    ? 'the checker refuses it (the error text is withheld because it may contain Secret data)'
    : fault.text;
}

function others(reviewed: ReviewedChange, faults: readonly TracedFault[]): string[] {
  const lines = faults.map((fault) =>
    `also:   ${titleOf(fault, reviewed)} ${fault.field ?? ''} ${causeOf(fault)}`.replace(/ +/g, ' ').slice(0, 200),
  );
  return atMost(3, lines);
}

function fixOf(reviewed: ReviewedChange, fault: TracedFault): string {
  if (fault.field !== undefined && fault.derivedBy !== undefined)
    return `component ${fault.derivedBy} derives ${fault.field}, so the value is not from your manifest: correct the component's input (see rendergate explain), or set the field yourself`;
  if (fault.fix !== undefined)
    return isElsewhere(reviewed, fault) ? fixElsewhere(titleOf(fault, reviewed), fault.fix) : fault.fix;
  if (fault.field !== undefined) return `correct ${fault.field} and apply it again`;
  if (fault.object === undefined && fault.template === undefined)
    return 'the error could not be traced to an object: check your change, or send this message to your rendergate administrator';
  if (fault.object === undefined)
    return 'the error is in the template, not in the object: send this message to your rendergate administrator';
  return isElsewhere(reviewed, fault)
    ? `correct ${titleOf(fault, reviewed)} first, or leave this change out`
    : 'correct the object and apply it again';
}

/** Flux dry-runs a whole commit first, so the other object's repair cannot be in the same one. A template may say so itself. */
function fixElsewhere(title: string, fix: string): string {
  const steps = fix.includes('two steps') ? '' : `; use two steps: first correct ${title}, then apply this change`;
  return `in ${title}: ${fix}${steps}`;
}

/** The cause, the effect and the fix, with the progress and an estimate. */
export function coldMessage(progress: RenderProgress, coldForMs: number, checkSeconds?: number): string {
  const { done, known, stage } = progress;
  const share = known > 0 && done < known ? `${done} of ${known} instances${estimate(done, known, coldForMs)}` : stage;
  // If the thread is idle, the render is done and its check is running or has failed.
  const check =
    checkSeconds === undefined ? 'has not passed its check yet' : `is being checked (${checkSeconds} s so far)`;
  const state = stage === 'idle' ? check : `is still running (${share})`;
  return message([
    `not judged: the first full render ${state}`,
    'effect: changes cannot be validated yet, so this one was not admitted',
    'fix:    retry (kubectl retries automatically); if it persists, give rendergate more memory and CPU and check its log',
  ]);
}

/** No render is running, so more memory or CPU would not help. */
export function noRootMessage(state: string): string {
  return message([
    `not judged: the first full render ${truncate(state.split('\n')[0] ?? '', 600)}`,
    'effect: changes cannot be validated yet, so this one was not admitted',
    'fix:    retry; if it persists, send this message to your rendergate administrator; /readyz?verbose and the log have the details',
  ]);
}

/** In `warn` mode the change is admitted, so the message's effect is false, and so is the advice to retry. */
export function warnModeWarning({ kind, message: text }: { kind: 'denied' | 'unjudged'; message: string }): string {
  const lines = text.split('\n').filter((line, at) => at === 0 || (kind === 'denied' && !line.startsWith('effect: ')));
  return warningLine(`would be ${kind}: ${lines.join(' ')}`);
}

/** No estimate before a tenth is done. */
function estimate(done: number, known: number, elapsedMs: number): string {
  if (done * 10 < known) return '';
  return `, about ${Math.max(1, Math.ceil((elapsedMs * (known - done)) / done / 1000))} s left`;
}

export function unjudgedMessage(cause: string, fix: string): string {
  return message([
    `not judged: ${cause}`,
    'effect: an unchecked change is never admitted; the current configuration stays in use',
    `fix:    ${fix}`,
  ]);
}

export function quarantineWarning(entry: QuarantineEntry): string {
  const title = entry.namespace === '' ? entry.name : `${entry.namespace}/${entry.name}`;
  return `${title} is ${stateOf(entry)}: ${entry.reason}`;
}

/** For a change that is admitted although the object keeps its fault. */
export function stillQuarantined(reviewed: ReviewedChange, own: QuarantineEntry | undefined, reason: string): string {
  return `${reviewed.title} is still ${own === undefined ? 'not served' : stateOf(own)}: ${reason}`;
}

function stateOf({ effect, servedOld }: QuarantineEntry): string {
  if (effect !== undefined) return `quarantined, and ${effect}`;
  return servedOld ? 'served at its last good revision' : 'not served';
}

/** The cause is left out, because it is another tenant's. */
export function latentWarning(fault: TracedFault): string {
  return `this change starts to use ${fault.object?.alias ?? ''} ${titleOf(fault)}, which is faulty and will be quarantined`;
}
