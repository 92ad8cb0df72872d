// The first rules of a backend. They remove clients' copies of the headers that its features set.
import type { Policy } from '../backend/model.js';
import {
  ALWAYS_READ,
  headersIn,
  INVALID,
  namesOf,
  type Removal,
  removals,
  replacedBy,
  requestIdHeader,
  spellingsOf,
} from '../backend/trusted-headers.js';
import type { ExtraContext } from '../common/settings.js';

/** Of `Policy.proxyHeaders`. A client can choose X-Request-ID, as in ingress-nginx. */
const PROXY_HEADER_NAMES = ['x-scheme', 'x-original-forwarded-for', 'x-original-forwarded-host', 'proxy'];

/** A header that the policy reads by name stays in that one spelling, until the rule that changes it. */
export function backendRemovals(policy: Policy, extraContext: ExtraContext): Removal[] {
  const { externalAuth, furtherAuth = [], requestHeaders = [], sessionCookie, headerNames } = policy;
  const checks = [...(externalAuth ? [externalAuth] : []), ...furtherAuth.map(({ check }) => check)];
  const changed = replacedBy([...furtherAuth.flatMap((one) => one.requestHeaders), ...requestHeaders]);
  const copied = [...(policy.verifiedHeaders ?? []), ...furtherAuth.flatMap(({ check }) => check.copiedHeaders)];
  const isCopied = (name: string): boolean => copied.some((one) => spellingsOf(one).hint === spellingsOf(name).hint);
  // Only the other spellings of these are removed. A check replaces them just for its service, a raw line can have a condition.
  const added = [
    ...checks.flatMap(({ addedHeaders }) => addedHeaders.map(({ name }) => name)),
    ...(String(policy.rawLines).match(/(?<=http-request (?:set|del)-header '?)[\w.-]+/g) ?? []),
  ];
  const own = policy.proxyHeaders ? PROXY_HEADER_NAMES : [];
  const inputs = [
    ...(changed.length > 0 ? headersIn(policy) : []),
    ...(sessionCookie?.token?.isHeader ? [sessionCookie.name] : []),
  ].filter((name) => !isCopied(name));
  // The rules of a check replace only the spelling in `copied`.
  const asked = checks
    .flatMap(({ clientHeaders = [] }) => clientHeaders)
    .filter((name) => copied.includes(name) || !isCopied(name));
  const { set, add } = extraContext.requestHeaders ?? {};
  const kept = [
    ...[...ALWAYS_READ, ...added, ...inputs, ...asked],
    ...[...Object.keys({ ...set, ...add }), ...requestIdHeader(extraContext)],
  ].filter((name) => !own.includes(name.toLowerCase()));
  // The hint for it matches every request that has an ID, so it is left out where `invalid` covers it.
  const requestId = policy.proxyHeaders && headerNames !== 'hyphens' ? ['x-request-id'] : [];
  const invalid = headerNames ? [INVALID[headerNames]] : [];
  return removals([...invalid, ...changed, ...namesOf([...own, ...copied, ...added, ...requestId])], kept);
}
