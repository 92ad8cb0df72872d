import { isWritten } from '../../template/backend-name.js';
import type { TracePiece } from '../../template/template-io.js';
import type { LineOrigin } from '../protocol/inspection.js';
import { parseInstanceKey } from '../protocol/keys.js';
import type { RenderContext } from '../session/render-context.js';
import { plannedInstance } from '../stages/planned-instance.js';
import { outputCall, OutputIo } from './output-io.js';
import { lineOwner, type OutputTree, textsOfFiles } from './output-tree.js';
import { givenTo, isMountAlone, splitByLine, textOf, type TraceableRender, tracedInstance } from './tracer.js';

/** The pieces of each line of a text. */
type TracedLines = readonly (readonly TracePiece[])[];

/** The origins of all lines of the file outputs that are not sensitive. */
export function sourceMapOf(context: RenderContext, render: TraceableRender): LineOrigin[] {
  return [...render.outputs.values()]
    .filter(({ kind, spec }) => kind === 'file' && !spec.sensitive)
    .flatMap((tree) => originsOf(context, render, tree));
}

function originsOf(context: RenderContext, render: TraceableRender, tree: OutputTree): LineOrigin[] {
  const output = tree.spec.name;
  const own = traceOutput(context, render, tree);
  const chunks = new Map<string, TracedLines>();
  const texts = textsOfFiles(render.outputs, [output]).flat().join('').split('\n');
  return texts.flatMap((text, index): LineOrigin[] => {
    const line = index + 1;
    const found = text.trim() === '' ? undefined : lineOwner(tree, line);
    if (found === undefined) return [];
    if (found.kind === 'template')
      return placesOf(own[found.line]).map((template) => ({ output, line, template, instance: undefined }));
    const { owner, key } = found;
    const traced = chunks.getOrInsertComputed(owner + key, () => traceChunk(context, render, owner, key));
    const instance = parseInstanceKey(owner);
    return placesOf(traced[found.line]).map((template) => ({ output, line, template, instance }));
  });
}

function placesOf(pieces: readonly TracePiece[] = []): LineOrigin['template'][] {
  const visible = pieces.filter(({ text }) => text.trim() !== '');
  const places = new Map(visible.map(({ source: { file }, line }) => [`${file}:${line}`, { file, line }]));
  return places.size === 0 ? [undefined] : [...places.values()];
}

function traceOutput(context: RenderContext, render: TraceableRender, { spec }: OutputTree): TracedLines {
  if (spec.content.from !== 'template') return [];
  const io = new OutputIo(render, { input: () => undefined }, context.plan, spec.kind);
  const { pieces } = context.host.trace(spec.content.template, spec.kind, outputCall(spec), io);
  return writtenLines(render, pieces).filter((line) => !isMountAlone(line));
}

function traceChunk(context: RenderContext, render: TraceableRender, owner: string, key: string): TracedLines {
  const instance = plannedInstance(context.plan, parseInstanceKey(owner), owner);
  const { trace, result } = tracedInstance(context, render, instance);
  if (key === owner) return writtenLines(render, trace.pieces);
  const { given, head } = givenTo(trace, result, key);
  if (given === undefined) return [];
  const heading = [{ ...given.call, text: key }];
  return [...Array.from({ length: head }, () => heading), ...writtenLines(render, given.pieces)];
}

function writtenLines({ backendPlan }: TraceableRender, pieces: readonly TracePiece[]): TracedLines {
  return splitByLine(pieces).filter((line) => isWritten(textOf(line), backendPlan.isInForce));
}
