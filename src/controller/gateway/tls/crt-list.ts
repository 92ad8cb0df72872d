// HAProxy's wildcards match one label, and those of listeners match any number. So the list also has the names in each
// certificate. A deeper name that no certificate covers gets the default certificate, which a client rejects either way.
import { sortBy } from 'rendergate';
import { isHost, wildcardOf } from '../../common/hostnames.js';
import { type Candidate, chooseCertificates, defectsOf } from '../../tls/certificate-choice.js';
import { matchesName } from '../listeners/listeners.js';
import type { Certificates, CrtListEntry, ListenerSpec } from '../types.js';

export interface TlsListener {
  listener: ListenerSpec;
  candidates: Candidate[];
}

/**
 * Who else has certificates on a port. Another object with listeners can supply the default certificate, unless a listener
 * here has no hostname. The Ingresses always supply it.
 */
export type PortSharing = 'nobody' | 'listeners' | 'ingresses';

/** The certificates for listeners of one object and port. */
export function certificatesOf(listeners: TlsListener[], sharing: PortSharing): Certificates {
  const specificFirst = sortBy(listeners, ({ listener }) =>
    isExact(listener) ? -256 : -(listener.hostname?.length ?? 0),
  );
  const broadest = sharing === 'ingresses' ? undefined : specificFirst.findLast(({ listener }) => !isExact(listener));
  const fallback = broadest?.candidates.find(({ isCurrent }) => isCurrent) ?? broadest?.candidates[0];
  const isDefault = sharing === 'nobody' || !broadest?.listener.hostname;
  const chosen = certificatesByName(specificFirst, isDefault ? fallback : undefined);
  const entries = [...chosen].flatMap(([host, candidates]) =>
    candidates.map((one) => ({ secret: one.secret, host, isEcdsa: one.keyType === 'ec', ...defectsOf(one, host) })),
  );
  if (!fallback) return { entries };
  return { entries, fallback: { secret: fallback.secret, ...defectsOf(isDefault ? fallback : undefined, '*') } };
}

/** A kept host needs a line of its own, or it would get the certificate of the wildcard that it is kept from. */
export function entriesForKeptHost({ entries, fallback }: Certificates, host: string): CrtListEntry[] {
  const named = entries.filter((entry) => entry.host === host);
  const covering = named.length > 0 ? named : entries.filter((entry) => entry.host === wildcardOf(host));
  const chosen = covering.length === 0 && fallback ? [{ ...fallback, isEcdsa: false }] : covering;
  return chosen.map((entry) => ({ ...entry, host }));
}

/** @param listeners The most specific first. */
function certificatesByName(listeners: TlsListener[], fallback: Candidate | undefined): Map<string, Candidate[]> {
  const chosen = new Map<string, Candidate[]>();
  for (const { listener, candidates } of listeners) {
    if (listener.hostname) chosen.set(listener.hostname, chooseCertificates(listener.hostname, candidates));
  }
  for (const own of listeners.filter(({ listener }) => !isExact(listener))) {
    // Wildcards sort first.
    for (const name of sortBy(own.candidates.flatMap(({ names }) => names)).filter(isHost)) {
      if (chosen.has(name) || listeners.find(({ listener }) => matchesName(listener, name)) !== own) continue;
      const wanted = chooseCertificates(name, own.candidates);
      const implied = chosen.get(wildcardOf(name)) ?? [fallback];
      if (wanted.length > 1 || implied.length > 1 || wanted[0] !== implied[0]) chosen.set(name, wanted);
    }
  }
  return chosen;
}

function isExact({ hostname = '*' }: ListenerSpec): boolean {
  return !hostname.startsWith('*');
}
