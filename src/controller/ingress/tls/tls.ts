import { type Compatibility, unique } from 'rendergate';
import type { Rank } from '../../common/cells.js';
import { isName, listOf } from '../../common/fields.js';
import { parseHost, wildcardOf } from '../../common/hostnames.js';
import { type Instance, SAME_IN_NGINX, warn } from '../../common/instance.js';
import { hasWholeHost, isGuestOnWildcard } from '../../features/host-ownership/permission.js';
import {
  aliasRank,
  type Candidate,
  candidateOf,
  chooseCertificates,
  covers,
  FIT,
  fitOf,
  isUnknown,
} from '../../tls/certificate-choice.js';
import { certificateFile, warnOutsideValidity } from '../../tls/certificates.js';
import { isPlaceholder, leafOf } from '../../tls/secret.js';
import { publishServerFile, type SecretFile } from '../../tls/secret-files.js';
import { permittedTlsHosts } from '../hosts/ownership.js';
import type { IngressInstance, IngressPlan } from '../types.js';
import { defaultCandidate, offerFrom } from './choice.js';

const CERTS = 'certs/';

/** A usable entry of spec.tls. */
interface TlsEntry extends Candidate {
  /** Its path in the output. */
  file: string;
  hosts: string[];
  isDefault: boolean;
  /** The default certificate stands in for a Secret, which has a warning of its own, or for a missing entry. */
  isSubstitute?: true;
}

/**
 * Publishes the claims to certificates. Returns the certificates for the plan.
 * @param aliases Other names of the hosts. They get the certificates that cover them.
 * @param nginx Whether the class opts in to ingress-nginx compatibility. Then so do the hosts that no entry lists.
 */
export function publishTls(
  instance: IngressInstance,
  ruleHosts: string[],
  rank: Rank,
  aliases: string[] = [],
  nginx = false,
): IngressPlan['certificates'] {
  const { shared } = instance;
  const entries = readTls(instance, ruleHosts, nginx);
  if (entries.length === 0) return [];
  const byHost = new Map<string, TlsEntry[]>();
  for (const entry of entries) {
    if (entry.isDefault) continue;
    if (entry.file.startsWith(CERTS)) shared.publish('secret', entry.secret, certificateFile(entry.secret));
    for (const host of entry.hosts) byHost.getOrInsert(host, []).push(entry);
  }
  // An empty entry only turns on TLS. It does not keep a host from a certificate that covers it.
  const listed = new Set(
    entries.flatMap(({ hosts, isDefault, isExplicit }) => (isDefault && !isExplicit ? [] : hosts)),
  );
  const omitted = (nginx ? ruleHosts : []).filter(
    (host) => !listed.has(host) && !byHost.has(wildcardOf(host)) && hasWholeHost(instance, host),
  );
  const unlisted = [...aliases.filter((alias) => !byHost.has(alias)), ...omitted];
  for (const host of unlisted) {
    const covering = entries.filter((entry) => !entry.isDefault && covers(entry, host));
    if (covering.length > 0) byHost.set(host, covering);
  }
  const uncovered = omitted.filter((host) => !byHost.has(host));
  entries.push(...defaultEntriesFor(instance, uncovered, entries));
  const chosen = new Map(
    [...byHost.keys()].map((host) => [
      host,
      claimHost(instance, host, byHost, { rank, nginx, isUnlisted: unlisted.includes(host) }),
    ]),
  );
  return entries.map((entry) => {
    const { file, secret, hosts, isDefault } = entry;
    if (isDefault) {
      for (const host of file ? hosts : []) shared.publish('default-certificate', host, rank, { rank, title: null });
      const left = hosts.filter((host) => !byHost.has(host) && !byHost.has(wildcardOf(host)));
      if (!entry.isSubstitute) warnIfNotCovered(instance, entry, left);
      return { file, hosts, isDefault };
    }
    const served = unique([...hosts, ...unlisted]).filter((host) => chosen.get(host)?.includes(entry));
    warnIfNotCovered(instance, entry, served);
    const lost = hosts.filter((host) => !chosen.get(host)?.some((other) => other.secret === secret));
    if (entry.isExplicit ? lost.length > 0 : lost.length === hosts.length) {
      warn(
        instance,
        'CertificateUnused',
        `Secret ${secret} is not used for ${lost[0]}: another tls entry takes precedence`,
      );
    }
    return { file, hosts: served };
  });
}

function claimHost(
  instance: IngressInstance,
  host: string,
  byHost: Map<string, TlsEntry[]>,
  { rank, nginx, isUnlisted }: { rank: Rank; nginx: boolean; isUnlisted: boolean },
): Candidate[] {
  const { shared, renderSubject } = instance;
  const wildcard = wildcardOf(host);
  const chosen = chooseCertificates(host, byHost.get(host) ?? []);
  const fits = (candidate: Candidate) => covers(candidate, host);
  if (!chosen.some((one) => one.isExplicit || fits(one)) && byHost.get(wildcard)?.some(fits)) return [];
  const byAge = isUnlisted ? aliasRank(rank) : rank;
  const offer = offerFrom(chosen, host, rank);
  if (nginx && offer.fit === FIT.otherNames) offer.yieldsToDefault = true;
  if (wildcard === host && isGuestOnWildcard(instance, host)) offer.isGuest = true;
  shared.publish('certificate', host, rank, { rank: byAge, title: null });
  shared.publish('certificate-offer', `${renderSubject.namespace} ${host}`, offer, {
    rank: `${offer.fit} ${byAge}`,
    title: null,
  });
  return chosen;
}

function warnIfNotCovered(instance: IngressInstance, entry: Candidate, hosts: string[]): void {
  const uncovered = hosts.filter((host) => !covers(entry, host));
  const [first, ...others] = uncovered;
  if (first === undefined || isUnknown(entry)) return;
  const more = others.length > 0 ? ` and ${others.length} more` : '';
  const problem = `the certificate in Secret ${entry.secret} does not cover ${first}${more}`;
  if (defaultCovers(instance, uncovered))
    warn(instance, 'DefaultCertificateUsed', `${problem}; the default certificate does`, SAME_IN_NGINX);
  else warn(instance, 'CertificateNameMismatch', problem, SAME_IN_NGINX);
}

/**
 * Returns the usable entries of spec.tls, and warns about the others.
 * @param ruleHosts The hosts for an entry that lists none.
 */
export function readTls(instance: IngressInstance, ruleHosts: string[], nginx = false): TlsEntry[] {
  const { defaultCertificate = '' } = instance.extraContext;
  const skip = (reason: string, message: string, compatibility?: Compatibility): never[] => {
    warn(instance, reason, message, compatibility);
    return [];
  };
  let permittedRuleHosts: string[] | undefined;
  return listOf(instance.item.spec?.tls).flatMap((entry, i) => {
    const field = `spec.tls[${i}]`;
    const isDefault = (entry?.secretName ?? '') === '';
    if (isDefault && !defaultCertificate) {
      return skip('NoTlsSecret', `${field} is ignored: it has no secretName, and there is no default certificate`);
    }
    if (!isDefault && !isName(entry?.secretName)) {
      return skip('SecretIgnored', `${field} is ignored: secretName is not a valid name`);
    }
    const secret = isDefault ? defaultCertificate : `${instance.renderSubject.namespace}/${entry?.secretName}`;
    const [namespace = '', name = ''] = secret.split('/');
    const listed = listOf(entry?.hosts).map((host, j) => parseHost(host, `${field}.hosts[${j}]`));
    const isExplicit = listed.length > 0;
    const requested = isExplicit ? unique(listed) : ruleHosts;
    if (requested.length === 0)
      return isDefault ? [] : skip('NoTlsHost', `${field} has no hosts; Secret ${name} is not used`);
    const permitted = (): string[] => permittedTlsHosts(instance, field, requested, ruleHosts);
    const hosts = isExplicit ? permitted() : (permittedRuleHosts ??= permitted());
    if (hosts.length === 0) return [];
    const typed = instance.resources.secrets.find(namespace, name);
    const allowsAnyType = nginx && !isDefault;
    const found = typed ?? (allowsAnyType ? instance.resources.referencedSecrets.find(namespace, name) : undefined);
    const effect = defaultCertificate && !isDefault ? 'no certificate of its own' : 'no TLS';
    // As in ingress-nginx, the hosts keep their redirect to HTTPS.
    const substitute = (): TlsEntry[] => (nginx && !isDefault ? [substituteEntry(instance, hosts, isExplicit)] : []);
    if (!found || isPlaceholder(found.data)) {
      const problem = found ? 'has no certificate yet' : 'of type kubernetes.io/tls is missing';
      const reason = defaultCovers(instance, hosts) ? 'DefaultCertificateUsed' : 'SecretMissing';
      warn(instance, reason, `Secret ${secret} ${problem}, ${effect} for ${hosts[0]}`, SAME_IN_NGINX);
      return substitute();
    }
    const { path: file, problem }: SecretFile = typed
      ? { path: CERTS + certificateFile(secret) }
      : publishServerFile(instance, name, found.data);
    if (!file) {
      warn(instance, 'SecretUnusable', `Secret ${secret} ${problem}, ${effect} for ${hosts[0]}`);
      return substitute();
    }
    const leaf = leafOf(found.data);
    if (leaf) warnOutsideValidity(instance, `the certificate in Secret ${secret}`, leaf);
    return [{ ...candidateOf(instance.clock, secret, leaf), file, hosts, isDefault, isExplicit }];
  });
}

/** Without a default certificate, the entry has no file. The handshake fails then, which is safer than plain HTTP. */
function substituteEntry(instance: IngressInstance, hosts: string[], isExplicit: boolean): TlsEntry {
  const fallback = defaultCandidate(instance);
  const file = fallback ? CERTS + certificateFile(fallback.secret) : '';
  const candidate = fallback ?? candidateOf(instance.clock, '', undefined);
  return { ...candidate, file, hosts, isExplicit, isDefault: true, isSubstitute: true };
}

/**
 * ingress-nginx gives the default certificate to every host that spec.tls leaves out, and so redirects it to HTTPS. Here the
 * certificate must cover the host, or the redirect would lead to an error. Its expiry does not bring plain HTTP back.
 */
function defaultEntriesFor(instance: IngressInstance, hosts: string[], entries: TlsEntry[]): TlsEntry[] {
  const taken = new Set(entries.flatMap((entry) => entry.hosts));
  const left = hosts.filter((host) => !taken.has(host));
  if (left.length === 0) return [];
  const entry = substituteEntry(instance, left, false);
  const covered = left.filter((host) => covers(entry, host));
  return covered.length > 0 ? [{ ...entry, hosts: covered }] : [];
}

function defaultCovers(instance: IngressInstance, hosts: string[]): boolean {
  const candidate = defaultCandidate(instance);
  return candidate !== undefined && hosts.every((host) => fitOf(candidate, host) === FIT.good);
}

/** Lets the hosts without a certificate of this Ingress get the wildcard certificate of their namespace. */
export function publishPlainHosts(instance: IngressInstance, plan: IngressPlan): void {
  const offered = new Set(plan.certificates.flatMap(({ hosts, isDefault }) => (isDefault ? [] : hosts)));
  for (const host of hostsOf(plan)) {
    const wildcard = wildcardOf(host);
    if (!offered.has(host) && !offered.has(wildcard))
      instance.shared.publish(hostsBelowCell(instance, wildcard), host, host);
  }
}

export function hostsBelowCell(
  { renderSubject }: Pick<Instance, 'renderSubject'>,
  wildcard: string,
): `hosts of ${string}` {
  return `hosts of ${renderSubject.namespace} ${wildcard}`;
}

/** The hosts and aliases that are not wildcards. */
export function hostsOf({ hosts, aliases = [] }: IngressPlan): string[] {
  return [...hosts.map(({ host }) => host), ...aliases.map(({ name }) => name)].filter((name) => !name.startsWith('*'));
}
