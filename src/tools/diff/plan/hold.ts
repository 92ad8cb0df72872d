// Predicts the servers' decision (docs/guides/configure.md#a-change-that-loses-routes).
import { acceptedDigestIn, acceptedDigestOf, lossDigest } from '../../../app/accepted/config-digest.js';
import { refLabel } from '../../../render/protocol/keys.js';
import type { Hold } from '../report.js';
import { type PlanInputs, rendersAlike } from './inputs.js';
import type { Rendered } from './renders.js';

export function holdOf(inputs: PlanInputs, rendered: Rendered): Hold {
  const { next, live, gaps } = inputs;
  const { source, digestDoubt } = next;
  // A new object takes routes only together with a new configuration.
  const edits = inputs.edits.filter(({ applied, operation }) => applied !== undefined && operation !== 'CREATE');
  const digest = lossDigest(source, Object.fromEntries(edits.map(({ subject, after = null }) => [subject, after])));
  const acceptLoss = digestDoubt === undefined ? digest : null;
  if (rendersAlike(inputs)) return { state: 'none', losses: [], acceptLoss };
  if (rendered.kind === 'refused') return { state: 'unknown', losses: [], acceptLoss };

  const losses = [
    ...rendered.losses.map(({ object, route, summary }) => ({
      object: refLabel(object),
      cause: `${route}: ${summary}`,
    })),
    ...rendered.quarantined.map((entry) => ({ object: refLabel(entry), cause: `quarantined: ${entry.reason}` })),
  ].sort((a, b) => a.object.localeCompare(b.object, 'en'));
  if (losses.length === 0)
    return { state: rendered.isComplete && gaps.size === 0 ? 'none' : 'unknown', losses, acceptLoss };

  const own = source.kind === 'object' ? acceptedDigestOf(source.object) : acceptedDigestIn(source);
  if ([own, live?.acceptedDigest].includes(digest)) return { state: 'accepted', losses, acceptLoss };
  const step =
    digestDoubt === undefined
      ? next.acceptStep(digest)
      : `apply the change, and take the digest from the upgrade check or from rendergate status. It cannot be known before: ${digestDoubt}`;
  const held = { state: 'held', losses, acceptLoss, advice: `If that is intended, ${step}` } as const;
  return edits.length === 0 ? held : { ...held, objects: edits.map(({ subject }) => subject) };
}
