// Many tenants share a Gateway, so none of their Secrets or grants may push it over the size limit of an instance.
import { toJson } from 'rendergate';
import { objectKey, warn } from '../common/instance.js';
import type { CrtListEntry, GatewayInstance, ListenerSpec, Problem, SocketSpec } from './types.js';

const LISTED_PROBLEMS = 3;
// The CRD has no limit for selectors.
const MAX_SELECTORS_LENGTH = 200000;
const MAX_NAMES_LENGTH = 300000;

/** Denies selectors that are too large, and shortens the lists whose length other objects decide. */
export function limitGatewaySize(instance: GatewayInstance, listeners: ListenerSpec[], sockets: SocketSpec[]): void {
  if (toJson(listeners.map(({ namespaces }) => namespaces)).length > MAX_SELECTORS_LENGTH) {
    const reason = 'the selectors are too large';
    const expected = `at most ${MAX_SELECTORS_LENGTH} characters in all selectors`;
    const fix = 'label the namespaces, and select that label';
    const deny = { field: 'spec.listeners', reason, expected, fix, ownChangesOnly: true };
    instance.event('Warning', 'LimitExceeded', `${objectKey(instance)}: ${reason}; ${fix}`, { deny });
  }
  for (const listener of listeners) listener.unresolved = firstProblems(listener.unresolved);
  limitCertificateNames(instance, listeners, sockets);
}

function firstProblems(problems: Problem[]): Problem[] {
  const [next, ...rest] = problems.slice(LISTED_PROBLEMS);
  if (!next || rest.length === 0) return problems;
  const more = { reason: next.reason, message: `${rest.length + 1} more references are invalid` };
  return [...problems.slice(0, LISTED_PROBLEMS), more];
}

/**
 * A crt-list has the hostnames of the listeners, and names from their certificates. If those are too many, each
 * certificate keeps an equal share.
 */
function limitCertificateNames(instance: GatewayInstance, listeners: ListenerSpec[], sockets: SocketSpec[]): void {
  const required = new Set(['_default', ...listeners.map(({ hostname }) => hostname)]);
  const optional = sockets.flatMap(({ tls }) => tls?.entries ?? []).filter(({ host }) => !required.has(host));
  // A name can also be in `excluded` of a wildcard's entry.
  const lengthOf = ({ file, host }: CrtListEntry) => file.length + 2 * host.length + 50;
  if (optional.reduce((sum, entry) => sum + lengthOf(entry), 0) <= MAX_NAMES_LENGTH) return;

  const used = new Map(optional.map(({ file }) => [file, 0]));
  const share = MAX_NAMES_LENGTH / used.size;
  const dropped = new Set();
  for (const entry of optional) {
    const length = (used.get(entry.file) ?? 0) + lengthOf(entry);
    used.set(entry.file, length);
    if (length > share) dropped.add(entry);
  }
  for (const { tls } of sockets) {
    if (!tls) continue;
    const kept = tls.entries.filter((entry) => !dropped.has(entry));
    const hosts = new Set(kept.map(({ host }) => host));
    tls.entries = kept.map((entry) => ({ ...entry, excluded: entry.excluded.filter((name) => hosts.has(name)) }));
  }
  for (const [file, length] of used) {
    if (length <= share) continue;
    warn(instance, 'LimitExceeded', `certs/${file} has too many names, so some get another certificate; use wildcards`);
  }
}
