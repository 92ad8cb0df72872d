// A snippet can rewrite a path to that of another Service port of its Ingress. All backends of the Ingress have the same
// snippets and access rules, so the frontend moves such a request to the backend of the new path, which then rewrites it.
// A move grants nothing: that backend still refuses a new path that is not its own.
import { unique } from 'rendergate';
import type { Settings } from '../../annotations/table.js';
import { objectKey, type PlanReader } from '../../common/instance.js';
import { pathPattern } from '../../common/path-match.js';
import { tokensOf } from '../../common/regex.js';
import type { RewriteStep, Snippet } from '../../features/nginx-snippets/model.js';
import { canaryFields, type RouteReader } from '../canary/backends.js';
import { backendNameAt } from '../claims.js';
import { contains, mayOverlap } from '../snippets/locations.js';
import { claimOf, snippetOf } from '../snippets/server-snippets.js';
import type { IngressPlan, IngressRules } from '../types.js';
import { type HostRoute, hostRoutes, routesFor, sourceMatch, targetMatch } from './host-routes.js';

declare module '../../common/cells.js' {
  interface RoutingCells {
    /** The rewrites of the configuration-snippet of each Ingress that may have moves, by "namespace/name". */
    moves: PathRewrite[];
  }
}

type Reader = RouteReader & Pick<PlanReader, 'renderSubject' | 'shared'>;

interface PathRewrite {
  step: RewriteStep;
  /** It is in an `if`, which only the backend evaluates. */
  isConditional: boolean;
}

export interface Move {
  host: string;
  step: RewriteStep;
  /** The entry of regex.map. Its subject is SITE;BACKEND;PATH, and a normalized path has no ";". */
  key: string;
  value: string;
  /** The keys of paths.map that make the frontend search that map. */
  markers: string[];
  /** No request that the rewrite changes is refused. */
  isComplete: boolean;
}

// HAProxy splits a map line that exceeds its buffer.
const MAX_LINE_LENGTH = 8000;
// For all moves of an Ingress. The tables of its hosts leave this much of an output's limit.
const MAX_LENGTH = 60000;

export function publishMoves(reader: Reader, settings: Settings, { backends }: IngressRules): void {
  const rewrites = pathRewritesOf(settings.configurationSnippet);
  const all = [...pathRewritesOf(settings.serverSnippet), ...rewrites];
  if (backends.length > 1 && all.some(isMovable)) reader.shared.publish('moves', objectKey(reader), rewrites);
}

/** The first ones that fit. */
export function movesOf(reader: Reader, plan: IngressPlan | undefined): Move[] {
  const ofLocation = plan?.nginx ? reader.shared.select('routing', 'moves', objectKey(reader)) : undefined;
  if (!plan || !ofLocation) return [];
  const moves: Move[] = [];
  let length = 0;
  for (const { host } of plan.hosts) {
    const claim = claimOf(reader, host);
    const rewrites = [...pathRewritesOf(claim && snippetOf(reader, claim)), ...ofLocation];
    for (const move of hostMoves(reader, plan, host, rewrites)) {
      const lineLength = move.key.length + move.value.length;
      length += lineLength + move.markers.join('').length;
      if (length > MAX_LENGTH) return moves;
      if (lineLength <= MAX_LINE_LENGTH) moves.push(move);
    }
  }
  return moves;
}

/** In the order in which they run. A redirect is the same in every backend. */
function pathRewritesOf(snippet: Snippet | undefined): PathRewrite[] {
  return (snippet?.steps ?? []).flatMap((outer) =>
    (outer.type === 'if' ? outer.block.steps : [outer])
      .filter((step) => step.type === 'rewrite')
      .filter(({ status }) => status === undefined)
      .map((step) => ({ step, isConditional: step !== outer })),
  );
}

function isMovable({ step, isConditional }: PathRewrite): boolean {
  return step.relocates && !isConditional;
}

/** Only the first rewrite that matches a path can move it, because a later one sees another path. */
function hostMoves(reader: Reader, plan: IngressPlan, host: string, rewrites: PathRewrite[]): Move[] {
  const routes = hostRoutes(reader, plan, host);
  const backends = unique(routes.flatMap(({ backend }) => backend ?? []));
  return rewrites.flatMap((rewrite, at): Move[] => {
    const { step } = rewrite;
    const target = targetMatch(step.target);
    const candidates = isMovable(rewrite) ? routesFor(routes, target) : [];
    const route = onlyOwnRoute(candidates);
    if (route?.backend === undefined) return [];
    const sources = backends.filter((index) => index !== route.backend).map((index) => backendNameAt(plan, index));
    if (sources.length === 0) return [];

    const earlier = rewrites.slice(0, at);
    const guards = earlier.map((one) => `(?!${patternOf(one.step)})`).join('');
    const start = `(*LIMIT_MATCH=20000)(?s)^${literal(host)};(?:${sources.map(literal).join('|')});`;
    const isComplete =
      candidates.every(({ backend }) => backend === route.backend) &&
      candidates.some(({ match }) => contains(match, target)) &&
      !earlier.some((one) => mayHide(one, step));
    // An Ingress with moves shares no section.
    const value = backendNameAt(plan, route.backend) + canaryFields(reader, plan, route.key, route.backend);
    const markers = sources.map((backend) => `!${host};${backend}`);
    return [{ host, step, key: start + guards + patternOf(step), value, markers, isComplete }];
  });
}

/** Whether a request can reach the later rewrite although it matches the earlier one, and so is not moved for it. */
function mayHide({ step, isConditional }: PathRewrite, later: RewriteStep): boolean {
  const source = sourceMatch(later.test.regex.value);
  if (isConditional && mayOverlap(sourceMatch(step.test.regex.value), source)) return true;
  return step.relocates && mayOverlap(targetMatch(step.target), source);
}

/** The broadest of the Ingress's own routes, if they all have one backend. */
function onlyOwnRoute(routes: HostRoute[]): HostRoute | undefined {
  const own = routes.filter(({ backend }) => backend !== undefined);
  return own.every(({ backend }) => backend === own[0]?.backend) ? own.at(-1) : undefined;
}

function patternOf({ test: { regex } }: RewriteStep): string {
  const tokens = tokensOf(regex.value).map((token) => (token === '^' ? '(?<=;)' : token));
  return pathPattern({ ...regex, value: tokens.join('') });
}

function literal(name: string): string {
  return name.replace(/[.*]/g, '\\$&');
}
