// Predicts the servers' decision (docs/guides/configure.md#a-change-that-loses-routes).
import { acceptedDigestIn, acceptedDigestOf, configDigest } from '../../../app/accepted/config-digest.js';
import { refLabel } from '../../../render/protocol/keys.js';
import type { Hold } from '../report.js';
import type { PlanInputs } from './inputs.js';
import type { Rendered } from './renders.js';

export function holdOf({ next, live, gaps }: PlanInputs, rendered: Rendered, isUnchanged: boolean): Hold {
  const { source, digestDoubt } = next;
  const digest = configDigest(source);
  const acceptLoss = digestDoubt === undefined ? digest : null;
  if (isUnchanged) return { state: 'none', losses: [], acceptLoss };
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
      : `apply the change, and take the digest from rendergate status. It cannot be known before: ${digestDoubt}`;
  return { state: 'held', losses, acceptLoss, advice: `If that is intended, ${step}` };
}
