// Limits that depend only on the Ingress, so that no other object can make it exceed them later.
import { fail } from 'rendergate';
import { routeKey } from './claims.js';
import { hasExactEntry, markerKey } from './paths/marked-sites.js';
import type { IngressRules } from './types.js';

/** Just below the default of render.maxInstanceBytes. */
const MAX_LENGTH = 1000000;

/** Counts the paths that other Ingresses serve at present too. */
export function checkPathsLength({ backends, fallback, hosts }: IngressRules, hasExpressions: boolean): void {
  const lineLength = (key: string, backend: number): number => key.length + (backends[backend]?.name.length ?? 0) + 2;
  let length = 0;
  for (const { host, routes } of hosts) {
    if (fallback !== null) length += lineLength(`=${host}`, fallback);
    if (hasExpressions || routes.some(hasExactEntry)) length += `${markerKey(host)} !\n`.length;
    for (const route of routes) length += lineLength(routeKey(host, route), route.backend);
  }
  if (length <= MAX_LENGTH) return;
  fail('spec.rules', 'the paths are too many or too long', {
    expected: `at most ${MAX_LENGTH} characters of hosts, paths and backend names, not ${length}`,
    fix: 'move some paths to another Ingress',
  });
}
