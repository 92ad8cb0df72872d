// HAProxy's wildcards match one label, and those of listeners match any number. So the list also has the names in each
// certificate. A deeper name that no certificate covers gets the default certificate, which a client rejects either way.
import { sortBy } from 'rendergate';
import { isHost, wildcardOf } from '../common/hostnames.js';
import { type Candidate, chooseCertificates } from '../tls/certificate-choice.js';
import { certificateFile } from '../tls/certificates.js';
import { matchesName } from './listeners.js';
import type { CrtListEntry, ListenerSpec, SocketTls } from './types.js';

interface TlsListener {
  listener: ListenerSpec;
  candidates: Candidate[];
}

// More names could exceed HAProxy's line length. The hostnames of listeners come first, so they always fit.
const MAX_EXCLUDED = 200;

/** The crt-list for the listeners of one port. */
export function crtListOf(listeners: TlsListener[]): SocketTls {
  const specificFirst = sortBy(listeners, ({ listener }) =>
    isExact(listener) ? -256 : -(listener.hostname?.length ?? 0),
  );
  const fallback = specificFirst.findLast(({ listener }) => !isExact(listener))?.candidates[0];
  const chosen = [...certificatesByName(specificFirst, fallback)];
  const withoutEcdsa = chosen.filter(([, all]) => !all.some(({ keyType }) => keyType === 'ec')).map(([name]) => name);
  const entries: CrtListEntry[] = chosen.flatMap(([host, candidates]) =>
    candidates.map(({ secret, keyType }) => {
      // HAProxy prefers an ECDSA wildcard to an exact name with another key type.
      const excluded = keyType === 'ec' ? withoutEcdsa.filter((name) => wildcardOf(name) === host) : [];
      return { file: certificateFile(secret), host, excluded: excluded.slice(0, MAX_EXCLUDED) };
    }),
  );
  if (fallback) entries.unshift({ file: certificateFile(fallback.secret), host: '_default', excluded: [] });
  return { entries, strictSni: !fallback };
}

/** @param listeners The most specific first. */
function certificatesByName(listeners: TlsListener[], fallback: Candidate | undefined): Map<string, Candidate[]> {
  const chosen = new Map<string, Candidate[]>();
  for (const { listener, candidates } of listeners) {
    if (listener.hostname) chosen.set(listener.hostname, chooseCertificates(listener.hostname, candidates));
  }
  for (const own of listeners.filter(({ listener }) => !isExact(listener))) {
    // Wildcards sort first.
    for (const name of sortBy(own.candidates.flatMap(({ names }) => [...names])).filter(isHost)) {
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
