// Which of several certificates serves a host (docs/reference/tls.md#which-certificate-a-host-gets).
import { type CertificateInfo, type Clock, parseOnce, sortBy } from 'rendergate';
import type { Rank } from '../common/cells.js';
import { wildcardOf } from '../common/hostnames.js';

/** A certificate that was just issued must count as valid if the issuer's clock is ahead. */
export const CLOCK_SKEW_MS = 60_000;

/** The names count toward the size limit of the object that uses the certificate. */
const MAX_DECLARED_NAMES = 100;
/** A certificate with more names gets an index, which all its users share. */
const MAX_SEARCHED_NAMES = 100;

export interface Candidate {
  /** "namespace/name" */
  secret: string;
  /** Whether the author listed the hosts for this certificate. */
  isExplicit: boolean;
  /** The names in the certificate. */
  names: readonly string[];
  /** Undefined if the certificate cannot be read. */
  keyType: string | undefined;
  /** Whether it is within its validity period. */
  isCurrent: boolean;
  /** Set if that period has not begun. */
  validFrom?: number | undefined;
}

/** How well a certificate suits a host. The smallest is best. */
export const FIT = { good: 0, outOfDate: 1, otherNames: 2 } as const;
export type Fit = (typeof FIT)[keyof typeof FIT];

/** Reading the clock makes the caller run again when the certificate becomes valid, and when it expires. */
export function candidateOf(clock: Clock | undefined, secret: string, leaf: CertificateInfo | undefined): Candidate {
  const validFrom = leaf && clock && !clock.hasPassed(leaf.notBefore - CLOCK_SKEW_MS) ? leaf.notBefore : undefined;
  const isCurrent = !leaf || !clock || (validFrom === undefined && !clock.hasPassed(leaf.notAfter));
  return { secret, isExplicit: true, names: leaf?.names ?? [], keyType: leaf?.keyType, isCurrent, validFrom };
}

export function covers({ names }: Candidate, host: string): boolean {
  return hasName(names, host) || hasName(names, wildcardOf(host));
}

export function hasName(names: readonly string[], name: string): boolean {
  return names.length <= MAX_SEARCHED_NAMES ? names.includes(name) : Object.hasOwn(parseOnce(indexOf, names), name);
}

function indexOf(names: readonly string[]): Record<string, boolean> {
  return Object.fromEntries(names.map((name) => [name, true]));
}

export function fitOf(candidate: Candidate, host: string): Fit {
  if (!covers(candidate, host)) return FIT.otherNames;
  return candidate.isCurrent ? FIT.good : FIT.outOfDate;
}

/** A command has put it in place of a certificate that it does not have. src/config/shipped-contract.ts has the name too. */
export function isStandIn({ names }: Candidate): boolean {
  return hasName(names, 'assumed.invalid');
}

/** Nothing replaces such a certificate. An unreadable one must reach the checker, or a damaged renewal would be admitted. */
export function isUnknown(candidate: Candidate): boolean {
  return candidate.keyType === undefined || isStandIn(candidate);
}

/** For `traffic.certificate`: why clients may refuse a certificate. */
export type Defects = {
  /** If it does not cover all of the host: the names below that wildcard which it has. */
  names?: string[];
  /** It has expired, unless `validFrom` is set. */
  outOfDate?: { validFrom?: number };
};

export function defectsOf(candidate: Candidate | undefined, host: string): Defects {
  if (!candidate || isUnknown(candidate)) return {};
  const { isCurrent, validFrom } = candidate;
  const period = isCurrent ? {} : { outOfDate: validFrom === undefined ? {} : { validFrom } };
  if (covers(candidate, host)) return period;
  const names = host.startsWith('*') ? candidate.names.filter((name) => name.endsWith(host.slice(1))) : [];
  return names.length <= MAX_DECLARED_NAMES ? { names, ...period } : period;
}

/** Chooses among the certificates of one object, at most one of each key type. If none covers the host, the first is served. */
export function chooseCertificates<T extends Candidate>(host: string, candidates: T[]): T[] {
  const best = Math.min(...candidates.map((candidate) => fitOf(candidate, host)));
  const fitting = preferExplicit(candidates.filter((candidate) => fitOf(candidate, host) === best));
  if (best === FIT.otherNames) return fitting.slice(0, 1);
  const exactFirst = sortBy(fitting, ({ names }) => (hasName(names, host) ? 0 : 1));
  return exactFirst.filter((one) => one === exactFirst.find(({ keyType }) => keyType === one.keyType));
}

/** A TLS claim for an alias loses to that of every Ingress that names the host itself. */
export function aliasRank(rank: Rank): string {
  return `~~${rank}`;
}

function preferExplicit<T extends Candidate>(candidates: T[]): T[] {
  const explicit = candidates.filter(({ isExplicit }) => isExplicit);
  return explicit.length > 0 ? explicit : candidates;
}
