import { MAIN_FILE, type OutputSpec, type TemplateSource } from '../../config/render-config.js';
import type { ChunkTree } from './chunk-tree.js';
import { withBackendNames } from '../../template/backend-name.js';
import { checkOutputResources } from './check-resources.js';
import { outputCall, OutputIo, planMount, splitAtMarks } from './output-io.js';
import type { RenderFault } from '../protocol/render-fault.js';
import { distinct, type Need, RenderSuspended } from '../protocol/need.js';
import { type OutputPiece, type Outputs, type OutputTree, type TextPiece, textPiece } from './output-tree.js';
import { mayBePrivate } from '../session/private-reads.js';
import { parsePartitionKey } from '../effects/group-drafts.js';
import type { PlanDraft } from '../effects/backend-plan.js';
import type { Demand } from '../stages/demand.js';
import type { OutputRuns } from './output-runs.js';
import type { RenderContext } from '../session/render-context.js';
import type { ReadableRender } from '../session/tracked-reads.js';
import type { OutputRun } from '../session/render-state.js';
import { faultOf, RenderFailure } from '../stages/template-fault.js';

/** The part of a render session that output templates use. */
export interface OutputSession extends ReadableRender {
  readonly context: RenderContext;
  readonly demand: Demand;
  readonly outputRuns: OutputRuns;
  readonly backendPlan: PlanDraft;
  readonly failedReads: Map<string, readonly string[]>;
  groupKeys(): ReadonlySet<string>;
  groupTrees(group: string): { readonly texts: ChunkTree; readonly uniqueTexts: ChunkTree };
  fileTree(output: string): ChunkTree;
}

/**
 * Brings every output template up to date and inserts the mounted groups. Throws RenderFailure, or RenderSuspended with
 * the needs of all outputs. Only the suspended ones run again on the next call.
 */
export function renderOutputs(session: OutputSession): Outputs {
  const { config } = session.context.plan;
  const mounted = new Set<string>();
  const outputs = new Map<string, OutputTree>();
  const needs: Need[] = [];
  for (const spec of config.outputs) {
    try {
      const output = renderOutput(session, spec, mounted);
      if (spec.onlyIfReferenced !== true || hasOwnText(outputs.get(MAIN_FILE), spec.name))
        outputs.set(spec.name, output);
    } catch (error) {
      if (!(error instanceof RenderSuspended)) throw error;
      needs.push(...error.needs.map((need) => (need.kind === 'http' ? { ...need, isVital: true } : need)));
    }
  }
  if (needs.length > 0) throw new RenderSuspended(distinct(needs));
  session.demand.end();
  refuseUnmounted(session, mounted);
  return outputs;
}

/** Mounted groups are not searched, because their size grows with the cluster. */
function hasOwnText(output: OutputTree | undefined, text: string): boolean {
  return output?.kind === 'file' && output.pieces.some((piece) => piece.kind === 'text' && piece.text.includes(text));
}

function renderOutput(session: OutputSession, spec: OutputSpec, mounted: Set<string>): OutputTree {
  const { content, name } = spec;
  if (content.from === 'cell') {
    mounted.add(content.group);
    session.demand.ask(content.group);
    return { kind: 'directory', spec, files: session.fileTree(name) };
  }
  const run = reusableRun(session, name) ?? runTemplate(session, spec, content.template);
  session.outputRuns.keep(name, run);
  return { kind: 'file', spec, pieces: run.parts.flatMap((part) => piecesOf(session, part, mounted)) };
}

/**
 * The previous run, if it is still valid. Its demand-driven groups are updated in the order in which it read them,
 * stopping at the first that invalidates it.
 */
function reusableRun(session: OutputSession, output: string): OutputRun | undefined {
  const run = session.outputRuns.reusable(output);
  for (const group of run?.asked ?? []) {
    session.demand.ask(group);
    if (session.outputRuns.reusable(output) === undefined) return undefined;
  }
  return run;
}

/** A template stops when it reads a stale demand-driven group, and runs again once that group is up to date. */
function runTemplate(session: OutputSession, spec: OutputSpec, template: TemplateSource): OutputRun {
  for (;;) {
    const attempt = tryTemplate(session, spec, template);
    if (typeof attempt !== 'string') return attempt;
    session.demand.ask(attempt);
  }
}

/** Returns the run, or the name of the group that has to be brought up to date first. */
function tryTemplate(session: OutputSession, spec: OutputSpec, template: TemplateSource): OutputRun | string {
  const { kind, requires = [] } = spec;
  const reads = new Set<string>();
  const io = new OutputIo(session, { input: (key) => void reads.add(key) }, session.context.plan, kind);
  try {
    const isNeeded = requires.every((alias) => io.isPresent(alias));
    const text = isNeeded ? session.context.host.run(template, kind, outputCall(spec), io) : '';
    if (io.awaited !== undefined) return io.awaited;
    const parts = partsOf(text, io.mounted);
    if (kind === 'resources') checkOwnResources(session, spec, template, parts);
    return { parts, reads: [...reads], asked: io.asked };
  } catch (error) {
    if (error instanceof RenderSuspended) throw error;
    if (io.awaited !== undefined) return io.awaited;
    const { host, plan } = session.context;
    const isPrivate = mayBePrivate(plan.config, [...reads]);
    const fault = faultOf(error, host.throwerOf(error, template), undefined, undefined, isPrivate);
    // Keyed by the template that the fault names, which may be a snippet.
    session.failedReads.set(fault.place?.template ?? spec.name, [...reads]);
    throw new RenderFailure([fault]);
  }
}

function checkOwnResources(
  session: OutputSession,
  spec: OutputSpec,
  template: TemplateSource,
  parts: OutputRun['parts'],
): void {
  let line = 0;
  for (const part of parts) {
    if (part.kind !== 'text') continue;
    checkOutputResources(session.context, session, spec, template, part.text, line);
    line += part.text.split('\n').length - 1;
  }
}

/** Drops the newline after each mount, because a group's chunks already end with one. */
function partsOf(text: string, mounted: readonly string[]): OutputRun['parts'] {
  return splitAtMarks(text).flatMap((part, at, all): OutputRun['parts'] => {
    if (at % 2 === 1) return [{ kind: 'mount', group: mounted[Number(part)] ?? '' }];
    const before = at === 0 ? part : part.replace(/^\r?\n/, '');
    const own = at === all.length - 1 ? before : before.replace(/[ \t]+$/, '');
    return own === '' ? [] : [textPiece(own)];
  });
}

function piecesOf(
  session: OutputSession,
  part: OutputRun['parts'][number],
  mounted: Set<string>,
): readonly OutputPiece[] {
  if (part.kind === 'text') return resolvedPiece(session, part);
  mounted.add(part.group);
  const { profiles, backends } = session.backendPlan.trees;
  if (part.group === planMount('profiles')) return mountedPieces(profiles);
  if (part.group === planMount('backends')) return mountedPieces(backends);
  session.demand.ask(parsePartitionKey(part.group).group);
  const { texts, uniqueTexts } = session.groupTrees(part.group);
  return mountedPieces(texts, uniqueTexts);
}

/** An empty tree leaves no piece, so mounting it does not change the output. */
function mountedPieces(...trees: readonly ChunkTree[]): readonly OutputPiece[] {
  return trees.flatMap((tree) => (tree === undefined ? [] : { kind: 'group', tree }));
}

/** Resolves the text's backend references against the current plan, without running its template again. */
function resolvedPiece({ backendPlan }: OutputSession, piece: TextPiece): readonly TextPiece[] {
  const text = withBackendNames(piece.text, backendPlan.isInForce);
  if (text === piece.text) return [piece];
  return text === '' ? [] : [textPiece(text)];
}

/** Text that no output mounts would otherwise be missing from the configuration without an error. */
function refuseUnmounted(session: OutputSession, mounted: ReadonlySet<string>): void {
  const faults: RenderFault[] = [];
  for (const key of new Set([...session.context.plan.groups.keys(), ...session.groupKeys()])) {
    const { texts, uniqueTexts } = session.groupTrees(key);
    if (mounted.has(key) || (texts === undefined && uniqueTexts === undefined)) continue;
    const { group, partition } = parsePartitionKey(key);
    const what = `${partition === undefined ? '' : `the partition ${partition} of `}the group ${group}`;
    const names = `'${group}'${partition === undefined ? '' : `, '${partition}'`}`;
    faults.push({
      instance: undefined,
      reason: `no output mounts ${what}, so its text would be lost; call <%~ group(${names}) %> in one`,
    });
  }
  const { trees } = session.backendPlan;
  for (const part of ['profiles', 'backends'] as const) {
    if (mounted.has(planMount(part)) || trees[part] === undefined) continue;
    const reason = `no output mounts the ${part} that components declare; call <%~ ${part}() %> in haproxy.cfg`;
    faults.push({ instance: undefined, reason });
  }
  if (faults.length > 0) throw new RenderFailure(faults);
}
