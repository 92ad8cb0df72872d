// HAProxy's wildcards match one label, and those of listeners match any number. So the list also has the names in each
// certificate. A deeper name that no certificate covers gets the default certificate, which a client rejects either way.
/** @import { Candidate } from './certificate-choice.js' */
/** @import { CrtListEntry, ListenerSpec, SocketTls } from './gateway-types.js' */
import { sortBy } from 'rendergate';
import { chooseCertificates } from './certificate-choice.js';
import { certificateFile } from './certificates.js';
import { matchesName } from './gateway-listeners.js';
import { isHost, wildcardOf } from './hostnames.js';

/** @typedef {{ listener: ListenerSpec, candidates: Candidate[] }} TlsListener */

// More names could exceed HAProxy's line length. The hostnames of listeners come first, so they always fit.
const MAX_EXCLUDED = 200;

/**
 * The crt-list for the listeners of one port.
 * @param {TlsListener[]} listeners
 * @returns {SocketTls}
 */
export function crtListOf(listeners) {
  const specificFirst = sortBy(listeners, ({ listener }) =>
    isExact(listener) ? -256 : -(listener.hostname?.length ?? 0),
  );
  const fallback = specificFirst.findLast(({ listener }) => !isExact(listener))?.candidates[0];
  const chosen = [...certificatesByName(specificFirst, fallback)];
  const withoutEcdsa = chosen.filter(([, all]) => !all.some(({ keyType }) => keyType === 'ec')).map(([name]) => name);
  /** @type {CrtListEntry[]} */
  const entries = chosen.flatMap(([host, candidates]) =>
    candidates.map(({ secret, keyType }) => {
      // HAProxy prefers an ECDSA wildcard to an exact name with another key type.
      const excluded = keyType === 'ec' ? withoutEcdsa.filter((name) => wildcardOf(name) === host) : [];
      return { file: certificateFile(secret), host, excluded: excluded.slice(0, MAX_EXCLUDED) };
    }),
  );
  if (fallback) entries.unshift({ file: certificateFile(fallback.secret), host: '_default', excluded: [] });
  return { entries, strictSni: !fallback };
}

/**
 * @param {TlsListener[]} listeners The most specific first.
 * @param {Candidate | undefined} fallback
 */
function certificatesByName(listeners, fallback) {
  /** @type {Map<string, Candidate[]>} */
  const chosen = new Map();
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

/** @param {ListenerSpec} listener */
function isExact({ hostname = '*' }) {
  return !hostname.startsWith('*');
}
