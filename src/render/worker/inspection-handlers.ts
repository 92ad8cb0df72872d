import { overlay } from '../../store/object-store.js';
import { sourceMapOf } from '../output/source-map.js';
import type { InspectionApi, LineOrigin, ReviewWork } from '../protocol/inspection.js';
import { isInstanceKey, refKey } from '../protocol/keys.js';
import type { TracedFault } from '../protocol/messages.js';
import type { ObjectChange } from '../protocol/objects.js';
import { tracedFault } from '../review/review-failure.js';
import type { Reviewer } from '../review/reviewer.js';
import { RenderSession } from '../session/render-session.js';
import { emptyState } from '../session/render-state.js';
import { RenderFailure } from '../stages/template-fault.js';
import { committedReads } from './object-instances.js';
import { readsOf } from './render-report.js';
import type { Renderer } from './renderer.js';
import type { Handlers } from './request-loop.js';
import { runWithinCpuTime, TimedOut } from './run-bounded.js';

export function inspectionHandlers(renderer: Renderer, reviewer: Reviewer): Pick<Handlers, keyof InspectionApi> {
  const bounded = <T>(task: () => T, timeoutMs: number): T | null => {
    try {
      return runWithinCpuTime(task, timeoutMs);
    } catch (error) {
      if (error instanceof TimedOut) return null;
      throw error;
    } finally {
      renderer.context.progress.stage('idle');
    }
  };
  return {
    reviewWork: ({ render }) => workOf(reviewer.sessionOf(render)),
    sourceMap: ({ change, timeoutMs }) => bounded(() => coldSourceMap(renderer, change), timeoutMs),
    coldFaults: ({ timeoutMs }) => bounded(() => coldFaults(renderer), timeoutMs),
  };
}

function coldFaults({ context, stores }: Renderer): TracedFault[] {
  const session = new RenderSession(context, emptyState(stores.absent));
  for (const [, snapshot] of stores.snapshots()) session.enumerate(snapshot);
  try {
    session.run();
    session.outputs();
    return [];
  } catch (error) {
    if (error instanceof RenderFailure) return error.faults.map((fault) => tracedFault(session, fault));
    throw error;
  }
}

/** The session starts empty and is discarded, so the map does not depend on the committed graph. */
function coldSourceMap(renderer: Renderer, change: ObjectChange | undefined): LineOrigin[] {
  const { context, stores, quarantine } = renderer;
  const changes = new Map<string, ObjectChange>();
  for (const entry of quarantine.entries()) changes.set(refKey(entry), { ...entry, text: undefined });
  if (change !== undefined) changes.set(refKey(change), change);
  const session = new RenderSession(context, emptyState(stores.absent));
  for (const [alias, snapshot] of stores.snapshots()) {
    const edits = [...changes.values()].filter((one) => one.alias === alias).map((one) => renderer.parseEdit(one));
    session.enumerate(overlay(snapshot, edits));
  }
  session.run();
  return sourceMapOf(context, { outputs: session.outputs(), ...readsOf(session) });
}

function workOf({ base: { generation }, executedKeys, touched, graph }: RenderSession): ReviewWork {
  const executed = new Set(executedKeys);
  const reused: string[] = [];
  const removed: string[] = [];
  for (let id = 0; id < generation.nodes.size; id++) {
    const node = generation.nodes.get(id);
    if (node?.kind !== 'query' || !isInstanceKey(node.key) || executed.has(node.key)) continue;
    (graph.has(node.key) ? reused : removed).push(node.key);
  }
  const changedInputs = (key: string): string[] =>
    committedReads(generation, key).filter((input) => touched.has(input));
  return { executed: [...executed].map((key) => ({ key, changedInputs: changedInputs(key) })), reused, removed };
}
