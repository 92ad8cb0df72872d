import { sortBy } from 'rendergate';
import type { Rank } from '../common/cells.js';
import { wildcardOf } from '../common/hostnames.js';

export interface Candidate {
  /** "namespace/name" */
  secret: string;
  /** Whether the author listed the hosts for this certificate. */
  isExplicit: boolean;
  /** The names in the certificate. */
  names: Set<string>;
  /** Undefined if the certificate is invalid. */
  keyType: string | undefined;
}

export function covers({ names }: Candidate, host: string): boolean {
  return names.has(host) || names.has(wildcardOf(host));
}

/** A command has put it in place of a certificate that it does not have. src/config/shipped-contract.ts has the name too. */
export function isStandIn({ names }: Candidate): boolean {
  return names.has('assumed.invalid');
}

/** The certificates to serve for a host, at most one of each key type. If none covers the host, the first is served. */
export function chooseCertificates<T extends Candidate>(host: string, candidates: T[]): T[] {
  const covering = candidates.filter((candidate) => covers(candidate, host));
  if (covering.length === 0) return preferExplicit(candidates).slice(0, 1);
  const exactFirst = sortBy(preferExplicit(covering), ({ names }) => (names.has(host) ? 0 : 1));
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
