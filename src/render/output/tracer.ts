import type { CheckFinding } from '../protocol/finding.js';
import type { TemplateSource } from '../../config/render-config.js';
import { excerptOf } from '../../config/mistakes/excerpt.js';
import { timeAdvice } from '../../haproxy/time-advice.js';
import { isWritten } from '../../template/backend-name.js';
import type { GivenText, TracePiece } from '../../template/template-io.js';
import type { TextTrace } from '../../template/text-trace.js';
import { uidOf } from '../../store/canonical.js';
import { SEPARATOR } from '../../store/snapshot.js';
import { declarersOf, type PlannedRender } from '../effects/backend-plan.js';
import { backendHead, profileHead } from '../effects/declared-plan.js';
import { deriverOf } from '../stages/derived-fields.js';
import { instanceCall } from '../stages/instance-call.js';
import { fileSource } from './file-source.js';
import { fileEvidence, lineEvidence } from './evidence.js';
import { outputCall, OutputIo, splitAtMarks } from './output-io.js';
import type { ReadableRender } from '../session/tracked-reads.js';
import { type InstanceResult, writtenBy } from '../stages/instance-result.js';
import type { RenderFault } from '../protocol/render-fault.js';
import { type InstanceId, objectLabel, parseInstanceKey, storedAlias } from '../protocol/keys.js';
import { RenderSuspended } from '../protocol/need.js';
import { fileOwner, type LineOwner, lineOwner, type Outputs, type OutputTree } from './output-tree.js';
import type { BlamedRef, TracedFault } from '../protocol/messages.js';
import { isOwner, isProjection, type RenderPlan } from '../session/plan.js';
import type { DeclarationFault } from '../effects/plan-faults.js';
import { type PlannedInstance, plannedInstance } from '../stages/planned-instance.js';
import type { RenderContext } from '../session/render-context.js';
import { placedAt } from '../stages/template-fault.js';
import { fieldOfLine, quotedField, unquoted } from './blamed-field.js';
import { secretMask } from './secret-values.js';
import type { ObjectRef } from '../protocol/objects.js';
import { findString } from '../../util/find-field.js';
import { redactUsers } from '../../util/userlist-passwords.js';

/** A finished render, still readable. */
export interface TraceableRender extends PlannedRender {
  readonly outputs: Outputs;
}

const NO_READER = { input: () => undefined };

/**
 * Maps a checker message to the object, field and template line that wrote the line (docs/internals/architecture.md#admission).
 * Components are pure, so the source map is built on demand by running one instance again. A line of a profile gives a
 * fault for each instance that declares it.
 */
export function traceFinding(context: RenderContext, render: TraceableRender, finding: CheckFinding): TracedFault[] {
  const { file: blamed, line } = finding;
  const tree = blamed === undefined ? undefined : render.outputs.get(blamed);
  const owner = tree === undefined || line === undefined ? undefined : lineOwner(tree, line);
  // HAProxy names a crt-list before the certificate in it that it could not load.
  const mentions = finding.mentions.filter((file) => !isQuoted(render, owner, file)).toReversed();
  for (const file of blamed === undefined ? mentions : [...mentions, blamed]) {
    const instance = fileOwner(render.outputs, file);
    if (instance === undefined) continue;
    const evidence = fileEvidence(render.outputs, file, finding);
    const at = finding.isOfOtherChecker === true ? placeInFile(finding, file) : undefined;
    return [{ ...ofFile(context, render, finding, instance, file), instance, evidence, ...(at && { at }) }];
  }
  if (tree === undefined || owner === undefined) return [unplaced(finding)];
  if (owner.kind === 'template') return [ofTemplate(context, render, finding, tree, owner.line)];
  return (declarersOf(render.backendPlan.profiles, owner.key) ?? [owner.owner]).map((instance) => {
    const traced = unlessSuspended(() => ofInstance(context, render, finding, { ...owner, owner: instance }));
    // The object is known even without a trace.
    const object = blamedRef(context.plan, render, parseInstanceKey(instance));
    // The line's number in the whole file depends on the text of other objects.
    const at = finding.isOfOtherChecker === true && `${tree.spec.name}, line ${owner.line + 1} of this object's text`;
    return { ...(traced ?? { ...unplaced(finding), object }), instance, ...(at && { at }) };
  });
}

/** For a file that one object has written. */
function placeInFile({ file: named, line }: CheckFinding, file: string): string {
  return named === file && line !== undefined ? `${file}, line ${line}` : file;
}

/** Whether the line's own object spells the file's name. Such a value must not move the blame to the file's owner. */
function isQuoted(render: ReadableRender, owner: LineOwner | undefined, file: string): boolean {
  if (owner?.kind !== 'instance') return false;
  const { source, namespace, name } = parseInstanceKey(owner.owner);
  const fileName = file.slice(file.lastIndexOf('/') + 1).toLowerCase();
  const item = render.snapshot(source).find(namespace, name);
  return findString(item, '', (text) => text.toLowerCase().includes(fileName)) !== undefined;
}

/** Undefined if the instance read an on-demand object that is no longer cached. */
function unlessSuspended<T>(trace: () => T): T | undefined {
  try {
    return trace();
  } catch (error) {
    if (error instanceof RenderSuspended) return undefined;
    throw error;
  }
}

/** The instance's object, with the uid that it has in this render. */
export function blamedRef(
  { derivable }: RenderPlan,
  render: Pick<ReadableRender, 'snapshot'>,
  { source: alias, namespace, name }: InstanceId,
): BlamedRef {
  // If its derivation failed, only the stored object exists.
  const stored = render.snapshot(storedAlias(derivable, alias));
  return { alias, namespace, name, uid: uidOf(stored.find(namespace, name)) };
}

/** The fault of an object that has caused a message about none of its own lines. */
export function faultOfObject(
  context: RenderContext,
  render: ReadableRender,
  ref: ObjectRef,
  text: string,
): TracedFault {
  const { alias, namespace, name } = ref;
  return {
    ...unplaced({ severity: 'alert', mentions: [], text }),
    id: `${objectLabel(alias, namespace, name)} ${normalized(text)}`,
    object: blamedRef(context.plan, render, { component: '', source: alias, namespace, name }),
    field: quotedField(render.snapshot(alias).find(namespace, name), text),
  };
}

function unplaced(finding: CheckFinding): TracedFault {
  return {
    id: normalized(finding.text),
    object: undefined,
    field: undefined,
    template: undefined,
    excerpt: undefined,
    rendered: undefined,
    text: finding.text,
    ...(finding.fix !== undefined && { fix: finding.fix }),
  };
}

/** Traces a file of a directory output to the line that the checker names, or else to the call that published the file. */
function ofFile(
  context: RenderContext,
  render: TraceableRender,
  reported: CheckFinding,
  owner: string,
  file: string,
): TracedFault {
  const ref = parseInstanceKey(owner);
  const instance = plannedInstance(context.plan, ref, owner);
  const { template } = instance.spec;
  const source = fileSource(context.plan, render, instance.spec.group, file);
  const object = blamedRef(context.plan, render, source ? { ...ref, ...source, source: source.alias } : ref);
  const label = objectLabel(object.alias, object.namespace, object.name);
  const { given, mask } = unlessSuspended(() => publishedAs(context, render, instance, file)) ?? {};
  const finding = { ...reported, text: mask?.(reported.text) ?? reported.text };
  const id = `${label} ${file} ${normalized(finding.text)}`;
  const at = finding.file === file && finding.line !== undefined ? finding.line - 1 : -1;
  const line = piecesOfLine(given?.pieces ?? [], at);
  if (line.length > 0)
    return { ...placed(finding, template, line, { object, field: undefined, label, rendered: undefined }), id };
  const place = given?.call ?? { source: template, line: template.firstLine, column: 1 };
  return { ...unplaced(finding), id, object, template: placeOf(place) };
}

function publishedAs(
  context: RenderContext,
  render: TraceableRender,
  instance: PlannedInstance,
  file: string,
): { readonly given: GivenText | undefined; readonly mask: ((text: string) => string) | undefined } | undefined {
  if (isProjection(instance.spec)) return undefined;
  const { trace, result, reads } = tracedInstance(context, render, instance);
  const directories = context.plan.directories.get(instance.spec.group);
  const published = result.publications.find(({ cell, key }) => `${directories?.get(cell)?.name}${key}` === file);
  // A message about a sensitive file has none of its words, so a mask could only confirm the checker's own.
  const isSensitive = directories?.get(published?.cell ?? '')?.sensitive === true;
  const mask = isSensitive ? undefined : secretMask(context.plan.config, render, reads);
  return { given: published && trace.given('publish', published.call), mask };
}

/** Runs the instance again, and records the origin of each piece of text. */
export function tracedInstance(
  context: RenderContext,
  render: ReadableRender,
  instance: PlannedInstance,
): { readonly trace: TextTrace; readonly result: InstanceResult; readonly item: unknown; readonly reads: string[] } {
  const reads: string[] = [];
  const { io, call } = instanceCall(render, { input: (key) => void reads.push(key) }, context.plan, instance);
  const trace = context.host.trace(instance.spec.template, instance.spec.kind, call, io);
  return { trace, result: io.result(''), item: call.item, reads };
}

function ofInstance(
  context: RenderContext,
  render: TraceableRender,
  finding: CheckFinding,
  owner: LineOwner & { kind: 'instance' },
): TracedFault {
  const id = parseInstanceKey(owner.owner);
  const object = blamedRef(context.plan, render, id);
  const instance = plannedInstance(context.plan, id, owner.owner);
  const { trace, result, item, reads } = tracedInstance(context, render, instance);
  const isWrittenNow = (text: string): boolean => isWritten(text, render.backendPlan.isInForce);
  const line =
    owner.key === owner.owner
      ? piecesOfLine(trace.pieces, owner.line, isWrittenNow)
      : piecesOfGiven(givenTo(trace, result, owner.key), owner.line, isWrittenNow);
  const field = fieldOfLine(item, line, finding);
  const mask = secretMask(context.plan.config, render, reads);
  const rendered =
    render.outputs.get(finding.file ?? '')?.spec.sensitive === false ? mask(redactUsers(owner.text)).trim() : undefined;
  const text = mask(finding.text);
  // Without a field, the value is the template's, and the object's author cannot change it.
  const fix = finding.fix ?? (field === undefined || finding.isOfOtherChecker === true ? undefined : timeAdvice(text));
  const fault = placed({ ...finding, text, ...(fix !== undefined && { fix }) }, instance.spec.template, line, {
    object,
    field,
    derivedBy: field === undefined || isOwner(instance.spec) ? undefined : deriverOf(render, object, field),
    label: objectLabel(id.source, id.namespace, id.name),
    rendered,
  });
  const written = owner.key === owner.owner ? textOf(trace.pieces) : writtenBy(result);
  return { ...fault, evidence: written === '' ? undefined : lineEvidence(owner.owner, written, owner.text, finding) };
}

/** The text that the instance passed to the call that made a chunk, and the number of generated lines before it. */
interface GivenChunk {
  readonly given: GivenText | undefined;
  readonly head: number;
}

export function givenTo(trace: TextTrace, { uniques, declared }: InstanceResult, key: string): GivenChunk {
  const line = uniques.find((unique) => unique.cell + SEPARATOR + unique.key === key);
  if (line !== undefined) return { given: trace.given('unique', line.call), head: 0 };
  const backend = declared?.backends.find(({ key: name }) => backendHead(name) === key);
  if (backend !== undefined) return { given: trace.given('backend', backend.call), head: 1 };
  const profile = declared?.profiles.find(({ cell }) => profileHead(cell) === key);
  return { given: profile && trace.given('profile', profile.call), head: 1 };
}

/** A generated line is attributed to the call itself. */
function piecesOfGiven(
  { given, head }: GivenChunk,
  line: number,
  isWrittenNow: (text: string) => boolean,
): readonly TracePiece[] {
  if (given === undefined) return [];
  return line < head ? [given.call] : piecesOfLine(given.pieces, line - head, isWrittenNow);
}

/** The position of the call in the instance's template. A projection has no template. */
export function placeOfGiven(
  context: RenderContext,
  render: ReadableRender,
  owner: string,
  given: DeclarationFault['given'],
): Pick<RenderFault, 'place' | 'excerpt'> {
  const instance = plannedInstance(context.plan, parseInstanceKey(owner), owner);
  if (isProjection(instance.spec)) return {};
  const { trace, result } = tracedInstance(context, render, instance);
  const made =
    'section' in given ? givenTo(trace, result, given.section).given : trace.given('publish', given.publication);
  const piece = made?.call;
  if (piece === undefined) return {};
  const { source, line, column } = piece;
  return placedAt(source, { line: line - source.firstLine + 1, column });
}

function ofTemplate(
  context: RenderContext,
  render: TraceableRender,
  finding: CheckFinding,
  tree: OutputTree,
  line: number,
): TracedFault {
  const { content, kind } = tree.spec;
  if (content.from !== 'template') return unplaced(finding);
  const io = new OutputIo(render, NO_READER, context.plan, kind);
  const { pieces } = context.host.trace(content.template, kind, outputCall(tree.spec), io);
  const isWrittenNow = (text: string): boolean => isWritten(text, render.backendPlan.isInForce);
  return placed(finding, content.template, ownPiecesOfLine(pieces, line, isWrittenNow), {
    object: undefined,
    field: undefined,
    label: tree.spec.name,
    rendered: undefined,
  });
}

interface Blamed {
  readonly object: TracedFault['object'];
  readonly field: string | undefined;
  readonly derivedBy?: string | undefined;
  readonly label: string;
  readonly rendered: string | undefined;
}

function placed(
  finding: CheckFinding,
  template: TemplateSource,
  line: readonly TracePiece[],
  blamed: Blamed,
): TracedFault {
  const piece = blamedPiece(line, finding.text) ?? { source: template, line: template.firstLine, column: 1 };
  const { source } = piece;
  return {
    id: `${blamed.label} ${source.name}:${piece.line} ${normalized(finding.text)}`,
    object: blamed.object,
    field: blamed.field,
    ...(blamed.derivedBy === undefined ? {} : { derivedBy: blamed.derivedBy }),
    template: placeOf(piece),
    excerpt: excerptOf(source.text, piece.line - source.firstLine + 1, source.firstLine),
    rendered: blamed.rendered,
    text: finding.text,
    ...(finding.fix !== undefined && { fix: finding.fix }),
  };
}

type Place = Pick<TracePiece, 'source' | 'line' | 'column'>;

function placeOf({ source, line, column }: Place): NonNullable<TracedFault['template']> {
  return { name: source.name, file: source.file, line, column };
}

/** The piece to blame: the expression whose value the checker names, else the first expression, else the first text. */
export function blamedPiece(line: readonly TracePiece[], message = ''): TracePiece | undefined {
  const expressions = line.filter(({ code }) => code !== '');
  const named = expressions
    .map(({ text }) => unquoted(text))
    .findIndex((value) => value.length > 1 && message.includes(value));
  return expressions[named] ?? expressions[0] ?? line.find(({ text }) => text.trim() !== '') ?? line[0];
}

/**
 * A fault keeps its identity when other lines change. So this drops line numbers, and the name of an ACL keyword with an
 * unresolved argument, for which HAProxy prints arbitrary bytes.
 */
function normalized(text: string): string {
  return text
    .replace(/\bline \d+/g, 'line')
    .replace(/ of ACL keyword .*? in proxy /, ' of ACL keyword in proxy ')
    .replace(/:\d+\b/g, '')
    .trim();
}

/** The pieces of one output line, counted from 0. A piece that spans lines is cut to this one. */
export function piecesOfLine(
  pieces: readonly TracePiece[],
  line: number,
  isWrittenNow: (text: string) => boolean = () => true,
): readonly TracePiece[] {
  return splitByLine(pieces).filter((parts) => isWrittenNow(textOf(parts)))[line] ?? [];
}

export function textOf(parts: readonly TracePiece[]): string {
  return parts.map(({ text }) => text).join('');
}

export function splitByLine(pieces: readonly TracePiece[]): TracePiece[][] {
  const lines: TracePiece[][] = [[]];
  for (const piece of pieces) {
    piece.text.split('\n').forEach((text, at) => {
      if (at > 0) lines.push([]);
      // All lines of an expression map to one template position. Literal text advances line by line.
      const moved = at > 0 && piece.code === '' ? { line: piece.line + at, column: 1 } : {};
      if (text !== '') lines.at(-1)?.push({ ...piece, text, ...moved });
    });
  }
  return lines;
}

/** Like `piecesOfLine`, for an output's own template. `render-outputs` removes the lines that only mount a group. */
export function ownPiecesOfLine(
  pieces: readonly TracePiece[],
  line: number,
  isWrittenNow: (text: string) => boolean = () => true,
): readonly TracePiece[] {
  const lines = splitByLine(pieces).filter((parts) => !isMountAlone(parts) && isWrittenNow(textOf(parts)));
  return lines[line] ?? [];
}

export function isMountAlone(parts: readonly TracePiece[]): boolean {
  const text = textOf(parts);
  return splitAtMarks(text).length > 1 && splitAtMarks(text).every((part, at) => at % 2 === 1 || part.trim() === '');
}
