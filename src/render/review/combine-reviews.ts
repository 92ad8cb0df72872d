import { outputsDigest, type Outputs } from '../output/output-tree.js';
import { objectOfInstance, refKey } from '../protocol/keys.js';
import type { ThreadApi } from '../protocol/messages.js';
import type { ObjectChange } from '../protocol/objects.js';
import { CombinedEdits, type Edit, editsBetween, isOpaque } from '../scope/interference.js';
import { RenderSession } from '../session/render-session.js';
import type { RenderState } from '../session/render-state.js';
import { RenderFailure } from '../stages/template-fault.js';
import { readsOf } from '../worker/render-report.js';
import type { Renderer } from '../worker/renderer.js';
import { runBounded } from '../worker/run-bounded.js';
import { applyChanges, outputsOf } from './overlay-outputs.js';
import type { ReviewedSession } from './pending-overlay.js';
import { isRenderError } from './review-failure.js';

/** A review that waits for its check. */
export interface Candidate extends ReviewedSession {
  /** The number of its render. Later renders have higher numbers. */
  readonly id: number;
  readonly change: ObjectChange;
  readonly outputs: Outputs;
  readonly includesBacklog: boolean;
}

interface Member extends Candidate {
  readonly edits: readonly Edit[];
  readonly isOpaque: boolean;
}

interface Combined {
  readonly session: RenderSession;
  readonly outputs: Outputs;
  readonly members: readonly Member[];
  readonly includesLedger: boolean;
}

/** Each attempt leaves out the reviews that did not fit into the one before. */
const MAX_ATTEMPTS = 3;

/**
 * Renders the changes of several reviews together, so that one check gives each the verdict that it would get alone
 * (src/render/scope/README.md#shared-checks).
 */
export function combineReviews(
  renderer: Renderer,
  candidates: readonly Candidate[],
  timeoutMs: number,
): ThreadApi['combine'][1] {
  let alone: readonly number[] = [];
  const combine = (): Combined | undefined => {
    const all = candidates.map((candidate) => memberOf(renderer, candidate));
    alone = all.filter((member) => member.isOpaque).map(({ id }) => id);
    return renderTogether(renderer, withDistinctObjects(all.filter((member) => !member.isOpaque)));
  };
  try {
    const combined = runBounded(combine, timeoutMs);
    if (combined === undefined) return { render: undefined, alone };
    const { session, outputs, members, includesLedger } = combined;
    const render = renderer.renders.keep({ outputs, includesLedger, ...readsOf(session) });
    return { render, digest: outputsDigest(outputs), members: members.map(({ id }) => id), alone };
  } catch (error) {
    if (isRenderError(error)) return { render: undefined, alone };
    throw error;
  } finally {
    renderer.context.progress.stage('idle');
  }
}

function memberOf(renderer: Renderer, candidate: Candidate): Member {
  const { parent, base, outputs } = candidate;
  const edits = editsBetween(outputsOf(renderer, parent, base), outputs);
  return { ...candidate, edits, isOpaque: isOpaque(edits, outputs) };
}

function withDistinctObjects(members: readonly Member[]): readonly Member[] {
  const objects = new Set<string>();
  return members.filter(({ change }) => objects.size < objects.add(refKey(change)).size);
}

function renderTogether(renderer: Renderer, members: readonly Member[], attempt = 1): Combined | undefined {
  if (members.length < 2 || attempt > MAX_ATTEMPTS) return undefined;
  const { parent, base } = latestOf(members);
  const session = new RenderSession(renderer.context, parent);
  const changes = members.map(({ change }) => change);
  applyChanges(renderer, session, changes);
  let kept: readonly Member[];
  try {
    session.run();
    const outputs = session.outputs();
    kept = preservedIn(renderer, outputs, members);
    if (kept.length === members.length) return { session, outputs, members, includesLedger: parent !== base };
  } catch (error) {
    if (!(error instanceof RenderFailure)) throw error;
    const faulty = new Set(error.faults.map(({ instance }) => instance && refKey(objectOfInstance(instance))));
    kept = members.filter(({ change }) => !faulty.has(refKey(change)));
    if (kept.length === members.length) return undefined;
  }
  return renderTogether(renderer, kept, attempt + 1);
}

/** The last review has the most ledger entries. If any needs the backlog, the check must have that. */
function latestOf(members: readonly Member[]): Member {
  const onBacklog = members.filter(({ includesBacklog }) => includesBacklog);
  return (onBacklog.length > 0 ? onBacklog : members).reduce((latest, next) => (next.id > latest.id ? next : latest));
}

/** The members whose faults would be faults of these outputs too. */
function preservedIn(renderer: Renderer, outputs: Outputs, members: readonly Member[]): readonly Member[] {
  const byParent = new Map<RenderState, CombinedEdits>();
  return members.filter(({ parent, base, edits }) => {
    const combined =
      byParent.get(parent) ?? new CombinedEdits(editsBetween(outputsOf(renderer, parent, base), outputs));
    byParent.set(parent, combined);
    return !combined.hasSharedUnits && combined.preserves(edits);
  });
}
