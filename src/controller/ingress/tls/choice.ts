// Chooses among the certificates that Ingresses, the shared Gateway and the operator offer for a host.
import { sortBy } from 'rendergate';
import type { Rank } from '../../common/cells.js';
import { namespaceOf } from '../../common/claims.js';
import { wildcardOf } from '../../common/hostnames.js';
import type { Instance } from '../../common/instance.js';
import { isLeftToRoutes, listenerCertificates } from '../../features/shared-gateway/cells.js';
import {
  type Candidate,
  candidateOf,
  type Defects,
  defectsOf,
  FIT,
  type Fit,
  fitOf,
  isUnknown,
} from '../../tls/certificate-choice.js';
import { certificateFile } from '../../tls/certificates.js';
import { leafOf } from '../../tls/secret.js';

export type Chooser = Pick<Instance, 'shared' | 'resources' | 'clock' | 'extraContext'>;

/** The certificates of one object for a name, or the default certificate. */
export type Offer = Defects & {
  /** One for each key type. `file` is the path in the output. */
  certificates: { file: string; secret: string }[];
  hasEcdsa: boolean;
  fit: Fit;
  /** That of the object. The default certificate has none. */
  rank: Rank | null;
  /** As in ingress-nginx, the default certificate replaces one for other names, even if it has other names too. */
  yieldsToDefault?: true;
  /** It is for a wildcard that its namespace was not given, so the hosts of other namespaces get it only as a last resort. */
  isGuest?: true;
};

/** The certificate that fits best. Of equal ones, the shared Gateway's wins unless an Ingress gets the name's requests. */
export function chooseOffer(instance: Chooser, name: string): Offer | undefined {
  const ofIngresses = ingressOffer(instance, name);
  const ofGateway = gatewayOffer(instance, name);
  if (!ofGateway || !ofIngresses) return ofGateway ?? ofIngresses;
  const isServed = serverOf(instance, name) !== undefined && !isGuestOf(name, ofIngresses);
  const isOfIngress = isServed && !isLeftToRoutes(instance, name);
  const [preferred, other] = isOfIngress ? [ofIngresses, ofGateway] : [ofGateway, ofIngresses];
  return preferred.fit === FIT.outOfDate && isNewcomer(other, preferred) ? preferred : bestOf([preferred, other]);
}

/** Such an offer gains nothing by waiting for the other's expiry. */
function isNewcomer({ rank }: Offer, { rank: earlier }: Offer): boolean {
  return rank !== null && earlier !== null && rank > earlier && namespaceOf(rank) !== namespaceOf(earlier);
}

function gatewayOffer(instance: Chooser, name: string): Offer | undefined {
  const { rank, secrets = [] } = listenerCertificates(instance, name) ?? {};
  const chosen = secrets.flatMap((secret) => {
    const candidate = secretCandidate(instance, secret);
    return candidate ? [{ ...candidate, file: `certs/${certificateFile(secret)}` }] : [];
  });
  return rank && chosen.length > 0 ? offerFrom(chosen, name, rank) : undefined;
}

/**
 * The certificate that fits best among those that may serve the name. Of equal ones, the first in this order wins:
 *
 * 1. Those of the namespace that serves the name.
 * 2. Those of the namespace that listed it first or, if none did, the one that serves its wildcard. A claim that is
 *    newer than the name's Ingress does not count against a certificate that is only out of date.
 * 3. The default certificate.
 *
 * For a wildcard, a guest counts in the second place only, and yields to a valid default certificate.
 * So whoever takes over at an expiry had the older claim, and nobody gains by waiting for one.
 */
function ingressOffer(instance: Chooser, name: string): Offer | undefined {
  const { shared } = instance;
  const server = serverOf(instance, name);
  const ofServer = offerOf(instance, server, name);
  const own = isGuestOf(name, ofServer) ? undefined : ofServer;
  if (own?.fit === FIT.good) return own;
  const first = shared.select('routing', 'certificate', name);
  const claimed = first ? offerOf(instance, first, name) : wildcardOffer(instance, name);
  const isNewer = first !== undefined && server !== undefined && first > server;
  const best = isNewer && own?.fit === FIT.outOfDate ? own : bestOf([own, claimed, ofServer]);
  if (!best || (best.fit === FIT.good && !isGuestOf(name, best))) return best;
  const fallback = defaultOffer(instance, name);
  if (fallback?.fit === FIT.good && isGuestOf(name, best)) return { ...fallback, isGuest: true };
  return bestOf(best.yieldsToDefault && best.fit === FIT.otherNames ? [fallback, best] : [best, fallback]);
}

/** The hosts of the offer's own namespace get it in any case. */
function isGuestOf(name: string, offer: Offer | undefined): boolean {
  return offer?.isGuest === true && name.startsWith('*');
}

/** What a host gets if it has no entry of its own in the crt-list. */
export function wildcardOffer(instance: Chooser, host: string): Offer | undefined {
  const wildcard = wildcardOf(host);
  return wildcard === host ? undefined : chooseOffer(instance, wildcard);
}

/** The rank of the oldest Ingress with a rule or an alias for the name. */
function serverOf({ shared }: Pick<Chooser, 'shared'>, name: string): Rank | undefined {
  return shared.select('routing', 'host', name) ?? shared.select('routing', 'alias', name)?.rank;
}

/** The best offer of the namespace that has this rank. One for the name itself precedes one for its wildcard. */
function offerOf({ shared }: Chooser, rank: Rank | undefined, name: string): Offer | undefined {
  if (rank === undefined) return undefined;
  const offerFor = (listed: string): Offer | undefined =>
    shared.select('routing', 'certificate-offer', `${namespaceOf(rank)} ${listed}`);
  const exact = offerFor(name);
  return exact?.fit === FIT.good ? exact : bestOf([exact, offerFor(wildcardOf(name))]);
}

function bestOf(offers: (Offer | undefined)[]): Offer | undefined {
  const present = offers.filter((offer) => offer !== undefined);
  return sortBy(present, ({ fit }) => fit)[0];
}

function defaultOffer(instance: Chooser, name: string): Offer | undefined {
  const candidate = defaultCandidate(instance);
  if (!candidate) return undefined;
  const file = `certs/${certificateFile(candidate.secret)}`;
  return offerFrom([{ ...candidate, file }], name, null);
}

export function defaultCandidate(instance: Omit<Chooser, 'shared'>): Candidate | undefined {
  const secret = instance.extraContext.defaultCertificate;
  return secret ? secretCandidate(instance, secret) : undefined;
}

/** @param secret "namespace/name" */
function secretCandidate({ resources, clock }: Omit<Chooser, 'shared'>, secret: string): Candidate | undefined {
  const [namespace = '', name = ''] = secret.split('/');
  const leaf = leafOf(resources.secrets.find(namespace, name)?.data);
  return leaf && candidateOf(clock, secret, leaf);
}

/** @param chosen The result of `chooseCertificates`, whose members fit equally well. */
export function offerFrom(chosen: (Candidate & { file: string })[], name: string, rank: Rank | null): Offer {
  return {
    certificates: chosen.map(({ file, secret }) => ({ file, secret })),
    hasEcdsa: chosen.some(({ keyType }) => keyType === 'ec'),
    fit: !chosen[0] || isUnknown(chosen[0]) ? FIT.good : fitOf(chosen[0], name),
    ...defectsOf(chosen[0], name),
    rank,
  };
}
