// The limit depends only on the Ingress, so that no other object can make it exceed it later.
import { fail } from 'rendergate';
import type { Settings } from '../annotations/table.js';
import { rankOf } from '../common/claims.js';
import { objectKey, silenced } from '../common/instance.js';
import { assumingWinners, fits, mapText, type Metered } from '../common/metering.js';
import { withImplicitDefault } from './backends/implicit-default.js';
import { readAliases } from './hosts/aliases.js';
import { hasExactEntry } from './paths/marked-sites.js';
import { ownEntries, type PathEntry } from './paths/path-map.js';
import { unroutedEntry } from './snippets/server-snippets.js';
import type { IngressInstance, IngressPlan, IngressRules } from './types.js';

/** So few hosts and paths fit even at their greatest length, and are not measured. */
const FEW = 200;

const REASON = 'the paths are too many or too long';
const DETAILS = {
  expected: 'hosts, paths and backend names that fit in render.maxInstanceBytes',
  fix: 'move some paths to another Ingress',
};

/**
 * Denies an Ingress whose lines in paths.map would not fit if it served everything that it asks for.
 * @param rules With the paths that other Ingresses or namespaces have at present.
 */
export function checkPathsFit(instance: IngressInstance & Metered, settings: Settings, rules: IngressRules): void {
  if ([...rules.hosts, ...(rules.challenges ?? [])].reduce((sum, { routes }) => sum + 1 + routes.length, 0) <= FEW)
    return;
  const hasExpressions = Boolean(settings.useRegex || settings.rewriteTarget);
  const own: IngressPlan = { ...rules, challenges: [], rank: rankOf(instance), certificates: [], marks: true };
  const asOwner = { ...instance, extraContext: { ...instance.extraContext, hostOwnership: { mode: 'none' } } };
  const named = rules.hosts.map(({ host }) => host).filter((host) => host !== '*');
  const aliases = readAliases(silenced(instance), settings, named);
  const whole = { ...own, ...withImplicitDefault(asOwner, settings, rules), aliases };
  const unrouted = settings.serverSnippet && whole.fallback === null ? named : [];
  const entries = [
    ...entriesAlone(instance, whole, hasExpressions),
    ...unrouted.map((host) => unroutedEntry(host, own.rank)),
  ];
  if (fits(instance, () => mapText(entries))) return;
  if (!fits(instance, () => mapText(entriesAlone(instance, own, hasExpressions)))) fail('spec.rules', REASON, DETAILS);
  // Only the lines for annotations or solvers are too many. Other Ingresses may have those, so a stored one can be served.
  const deny = { field: 'spec.rules', reason: REASON, ...DETAILS, ownChangesOnly: true };
  instance.event('Warning', 'LimitExceeded', `${objectKey(instance)}: ${REASON}; ${DETAILS.fix}`, { deny });
}

function entriesAlone(instance: IngressInstance, plan: IngressPlan, hasExpressions: boolean): PathEntry[] {
  const { rank, hosts, challenges = [], aliases = [] } = plan;
  const named = new Set(hosts.map(({ host }) => host));
  const withMarker = [...hosts, ...challenges].filter(({ routes }) => hasExpressions || routes.some(hasExactEntry));
  const marked = new Set(withMarker.map(({ host }) => host));
  const aliasOf = new Map(aliases.map((alias) => [alias.name, { ...alias, rank }]));
  const alone = assumingWinners(instance, (cell, key) => {
    if (cell === 'alias') return aliasOf.get(key);
    if (cell === 'host') return named.has(key) ? rank : undefined;
    if (cell === 'marker') return marked.has(key) ? rank : undefined;
    return cell === 'route' ? rank : undefined;
  });
  return ownEntries(alone, plan);
}
