// Limits that depend only on the Ingress, so that no other object can make it exceed them later.
import { fail } from 'rendergate';
import { annotationField, type Settings } from '../annotations/table.js';
import { rejectAccessRule } from '../common/instance.js';
import { routeKey } from './claims.js';
import type { IngressInstance, IngressRules } from './types.js';

/** Just below the default of render.maxInstanceBytes. */
const MAX_LENGTH = 1000000;
/** The text of an acl line besides its range. */
const ACL_LENGTH = 32;

/** @param settings `blocked` is set if the source ranges do not fit. */
export function checkIngressSize(instance: IngressInstance, settings: Settings, rules: IngressRules): void {
  if (settings.canary) return;
  checkPaths(rules);
  const { allowSourceRange = [], denySourceRange = [] } = settings;
  const ranges = [...allowSourceRange, ...denySourceRange];
  const backends = rules.backends.filter(({ solver }) => !solver).length;
  // A range counts once when it is escaped, and again as a part of its snippet.
  if (backends * ranges.reduce((sum, range) => sum + 2 * range.length + ACL_LENGTH, 0) <= MAX_LENGTH) return;
  const setting = allowSourceRange.length >= denySourceRange.length ? 'allowSourceRange' : 'denySourceRange';
  rejectAccessRule(instance, annotationField(instance, setting), `${ranges.length} source ranges are too many`, {
    expected: `about 16000 IPv4 ranges at most, divided by the number of Service ports (${backends})`,
    fix: 'merge ranges into larger networks, or move some paths to another Ingress',
  });
  settings.blocked = true;
}

/** Counts the paths that other Ingresses serve at present too. */
function checkPaths({ backends, fallback, hosts }: IngressRules): void {
  const lineLength = (key: string, backend: number): number => key.length + (backends[backend]?.name.length ?? 0) + 2;
  let length = 0;
  for (const { host, routes } of hosts) {
    if (fallback !== null) length += lineLength(`=${host}`, fallback);
    for (const route of routes) length += lineLength(routeKey(host, route), route.backend);
  }
  if (length <= MAX_LENGTH) return;
  fail('spec.rules', 'the paths are too many or too long', {
    expected: `at most ${MAX_LENGTH} characters of hosts, paths and backend names, not ${length}`,
    fix: 'move some paths to another Ingress',
  });
}
