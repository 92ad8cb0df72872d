// Finds the objects that a change moves from an internal entry point to one that is not.
import type { Route } from './router.js';
import type { TrafficDiff } from './traffic-index.js';

/** Each route that has become public, with the entry point that its object has left. */
export function exposedRoutes({ differences }: TrafficDiff): ReadonlyMap<Route, string> {
  const routes = differences.filter((one) => one.kind === 'route');
  const left = new Map<string, string>();
  for (const {
    change,
    declaration: { owner, record },
  } of routes)
    if (change === 'removed' && record.isInternal === true) left.set(owner, record.entryPoint);
  const exposed = new Map<Route, string>();
  for (const { change, declaration } of left.size > 0 ? routes : []) {
    const from = left.get(declaration.owner);
    if (from !== undefined && change === 'added' && declaration.record.isInternal !== true)
      exposed.set(declaration, from);
  }
  return exposed;
}
