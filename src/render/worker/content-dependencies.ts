import { identityOf } from '../../store/canonical.js';
import { BACKENDS } from '../effects/declared-plan.js';
import { parseInputKey } from '../protocol/keys.js';
import type { RenderSession } from '../session/render-session.js';

/**
 * The URL contents that these reads depend on: directly, or through the instances that published or derived what was read.
 */
export function contentDependencies(
  reads: Iterable<string>,
  contents: ReadonlySet<string>,
  session: RenderSession,
): readonly string[] {
  const inputs = new Set(reads);
  const owners = new Set<string>();
  // Iteration also visits the inputs that the loop adds.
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
  if (kind === 'values' || kind === 'count' || kind === 'exceeds')
    return session.winners(first, second).map(({ owner }) => owner);
  if (kind === 'profile') return session.backendPlan.profiles.winners(first).map(({ owner }) => owner);
  const winner =
    kind === 'select' || kind === 'selects' || kind === 'ranking'
      ? session.winner(first, second, third)
      : kind === 'backend'
        ? session.backendPlan.backends.winner(BACKENDS, first)
        : undefined;
  return winner === undefined ? [] : [winner.owner];
}

/** The reads of the instances that derived the objects of this input. */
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
