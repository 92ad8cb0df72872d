import { identityOf } from '../../store/canonical.js';
import { BACKENDS } from '../effects/declared-plan.js';
import { parseInputKey } from '../protocol/keys.js';
import type { RenderSession } from '../session/render-session.js';

/**
 * Which of these contents of URLs stand behind the reads of somebody who has failed, or whom the check blames: his own, and
 * those of whoever has published what he read, or derived an object of it.
 */
export function contentDependencies(
  reads: Iterable<string>,
  contents: ReadonlySet<string>,
  session: RenderSession,
): readonly string[] {
  const inputs = new Set(reads);
  const owners = new Set<string>();
  // What is added while it is gone through is gone through, too.
  for (const input of inputs) {
    for (const owner of publishersOf(input, session)) {
      if (owners.has(owner)) continue;
      owners.add(owner);
      for (const read of session.graph.frameOf(owner)) inputs.add(read);
    }
    for (const read of readsOfOwners(input, session)) inputs.add(read);
  }
  return [...inputs].filter((input) => contents.has(input));
}

/** Keys of the instances whose publications or declarations answer the read. */
function publishersOf(input: string, session: RenderSession): readonly string[] {
  const [kind, first = '', second = '', third = ''] = parseInputKey(input);
  if (kind === 'values' || kind === 'count') return session.winners(first, second).map(({ owner }) => owner);
  if (kind === 'profile') return session.backendPlan.profiles.winners(first).map(({ owner }) => owner);
  const winner =
    kind === 'select' || kind === 'ranking'
      ? session.winner(first, second, third)
      : kind === 'backend'
        ? session.backendPlan.backends.winner(BACKENDS, first)
        : undefined;
  return winner === undefined ? [] : [winner.owner];
}

/** What those had read who have derived the objects that answer the read. */
function readsOfOwners(input: string, session: RenderSession): readonly string[] {
  const [kind, alias = '', ...rest] = parseInputKey(input);
  if (!['find', 'get', 'list'].includes(kind ?? '') || session.owner(alias) === undefined) return [];
  const [namespace = '', name = ''] = rest;
  if (kind === 'find') return session.ownerReads({ alias, namespace, name });
  return session
    .snapshot(alias)
    .get(rest)
    .flatMap((object) => session.ownerReads({ alias, ...identityOf(object) }));
}
