import type { Answer, Impact } from '../../render/protocol/traffic.js';
import { groupBy } from '../../util/group-by.js';

/** Connects a route that one entry point loses with the same route that another gains. */
export function withMoves(impacts: readonly Impact[]): readonly Impact[] {
  const added = groupBy(
    impacts.filter(({ sign }) => sign === '+'),
    ({ route }) => route,
  );
  return impacts.map((impact) => {
    const targets = (added.get(impact.route) ?? []).filter(({ entryPoint }) => entryPoint !== impact.entryPoint);
    if (impact.sign !== '-' || targets.length === 0) return impact;
    const moved = `${impact.summary}; moved to ${targets.map(({ entryPoint }) => entryPoint).join(' and ')}`;
    // Controllers have different names for one rule, so only their number is compared.
    const rules = impact.before?.access ?? [];
    const weaker = targets.find(({ after }) => after && forwards(after) && after.access.length < rules.length)?.after;
    if (weaker === undefined) return { ...impact, summary: moved };
    const lost = rules.map(({ type }) => type).filter((type) => !weaker.access.some((rule) => rule.type === type));
    const types = [...new Set([...impact.types, 'access-removed' as const])];
    return { ...impact, types, summary: `${moved}, without ${lost.join(', ')}` };
  });
}

function forwards({ backends }: Answer): boolean {
  return backends.some(({ service }) => service !== undefined);
}
