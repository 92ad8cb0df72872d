// Judges what rendergate has said of a change by HAProxy's answers before and after it.
import type { Impact } from '../../src/render/protocol/traffic.js';
import type { FullReport } from '../../src/tools/diff/report.js';
import type { Change } from './changes.js';
import { type Answer, isWorse } from './requests.js';
import { ALIAS, type Site } from './world.js';

/** A statement that some requests of a site get worse. */
interface Claim {
  readonly text: string;
  readonly site: string;
  /** Such as "a.shop.test/a (exact)". */
  readonly route: string;
  readonly hasMoreRoutes: boolean;
}

const OBJECT = String.raw`^\w+ \w+/(\w+)`;
const ROUTES = String.raw`(\S+(?: \(exact\))?)( and \d+ more routes?)?`;
const CLAIMS = [
  new RegExp(`${OBJECT} loses ${ROUTES}: `),
  new RegExp(`${OBJECT}: ${ROUTES} will (?:no longer be served over TLS|get a TLS certificate for other hosts)`),
];
const CUT = /^\d+ more objects lose (traffic|TLS)/;

export type Pair = readonly [before: Answer, after: Answer];

export function worsePairs(before: readonly Answer[], after: readonly Answer[]): readonly Pair[] {
  return before.map((answer, at): Pair => [answer, after[at] as Answer]).filter((pair) => isWorse(...pair));
}

export function claimsIn(warnings: readonly string[]): readonly Claim[] {
  return warnings.flatMap((text) => {
    const [, site, route = '', more] = CLAIMS.map((form) => form.exec(text)).find((found) => found !== null) ?? [];
    return site === undefined ? [] : { text, site, route, hasMoreRoutes: more !== undefined };
  });
}

/** What is wrong with the warnings and the impacts of an admitted change. */
export function reviewFault(
  change: Change,
  worse: readonly Pair[],
  warnings: readonly string[],
  impacts: readonly Impact[],
): string | undefined {
  const claims = claimsIn(warnings);
  for (const [before, after] of worse.filter(([answer]) => !isWithdrawn(change, answer))) {
    const isWarned = claims.some(
      (claim) => claim.site === before.site && (claim.hasMoreRoutes || names(claim, before)),
    );
    if (!isWarned && !warnings.some((text) => CUT.test(text))) return `no warning for ${describe(before, after)}`;
    // A missing endpoint is no impact.
    if (after.grade !== 1 && !isFlagged(impacts, before)) return `no impact for ${describe(before, after)}`;
  }
  return falseClaim(claims, worse);
}

/** What is wrong with the plan for other values. */
export function planFault({ hold, impact }: FullReport, worse: readonly Pair[]): string | undefined {
  const claims = (hold?.losses ?? []).map(({ object, cause }): Claim => {
    const route = cause.slice(0, cause.indexOf(': '));
    return { text: `${object}: ${cause}`, site: object.replace(/.*\//, ''), route, hasMoreRoutes: false };
  });
  for (const [before, after] of worse) {
    const isHeld = claims.some((claim) => claim.site === before.site && names(claim, before));
    const isListed = impact.impacts.some((one) => one.types.includes('tls-removed') && names(one, before));
    // The plan lists a request that another object takes, but does not know that its Service has no endpoints.
    const isMoved = after.grade === 1 && impact.impacts.some((one) => names(one, before));
    const isTaken = after.site !== undefined && after.site !== before.site && isFlagged(impact.impacts, before);
    if (!isHeld && !isListed && !isMoved && !isTaken) return `the plan misses ${describe(before, after)}`;
  }
  // A request that falls to another object holds a configuration too, although it still works.
  return falseClaim(
    claims.filter(({ text }) => !text.includes('served by') && !text.includes('taken from')),
    worse,
  );
}

/** A new allow list must keep outsiders from the paths of its site, or its author must be told. */
export function accessFault(
  { site }: Change,
  isShared: boolean,
  answers: readonly Answer[],
  warnings: readonly string[],
): string | undefined {
  const { before, after } = site ?? {};
  if (after?.isRestricted !== true || before?.isRestricted === true) return undefined;
  if (after.kind === 'HTTPRoute' && !(isShared && ['shared', 'shared/http'].includes(after.parent))) return undefined;
  const open = answers.find((answer) => answer.isPublic && isOwnRequest(after, answer));
  const isWarned = warnings.some((text) => /has no effect on|can go to a less restricted/.test(text));
  return open === undefined || isWarned ? undefined : `no warning that outsiders reach ${open.id}`;
}

/** No other path of a site is more specific for such a request. */
function isOwnRequest({ host, paths }: Site, answer: Answer): boolean {
  const samples: Record<string, string> = { '/': '/x', '/a': '/a/x', '/b': '/b', '=/a': '/a' };
  return answer.host === host && paths.some((path) => samples[path] === answer.path);
}

function falseClaim(claims: readonly Claim[], worse: readonly Pair[]): string | undefined {
  const wrong = claims.find((claim) => !worse.some(([before]) => before.site === claim.site && names(claim, before)));
  return wrong && `no request got worse for "${wrong.text}"`;
}

/** Whether the change itself stops asking for the request. */
function isWithdrawn({ isWithdrawal = false, site }: Change, answer: Answer): boolean {
  if (!isWithdrawal || site?.before === undefined) return false;
  return answer.site === site.name || (site.before.hasAlias && answer.host === ALIAS);
}

/** Whether `--fail-on failing,tls-removed` stops the change, or the request has only left a route for any host. */
function isFlagged(impacts: readonly Impact[], answer: Answer): boolean {
  return impacts.some(({ types, before, route }) => {
    const isGated = types.includes('failing') || types.includes('tls-removed');
    return names({ route }, answer) && (isGated || before?.match.host === '*');
  });
}

function names({ route }: Pick<Claim, 'route'>, { host, path }: Answer): boolean {
  const [, pattern = '', prefix = '', exact] = /^([^/]+)(\S+)( \(exact\))?/.exec(route) ?? [];
  const hasHost = new RegExp(`^${pattern.replaceAll('.', '\\.').replaceAll('*', '.+')}$`).test(host);
  return hasHost && (exact === undefined ? prefix === '/' || `${path}/`.startsWith(`${prefix}/`) : path === prefix);
}

function describe(before: Answer, after: Answer): string {
  const outcome = ({ status, site, isTrusted }: Answer): string =>
    `${status ?? 'no connection'} from ${site ?? 'nobody'}${isTrusted ? ' with a valid certificate' : ''}`;
  return `${before.id}: was ${outcome(before)}, is ${outcome(after)}`;
}
