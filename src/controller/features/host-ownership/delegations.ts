// The annotation with which a namespace lets others use its hosts. An entry counts only while the namespace owns the host.
import { pathKey } from 'rendergate';
import { hasControlCharacter, quote } from '../../common/fields.js';
import { isHost } from '../../common/hostnames.js';
import type { Instance } from '../../common/instance.js';
import type { ParseContext } from '../../values/annotation.js';
import { wildcardsAbove } from './claims.js';
import { enforcesOwnership, EVERYONE, isNamespace } from './settings.js';

export const DELEGATE_HOSTS = 'rendergate.dev/delegate-hosts';
export const MAX_DELEGATIONS = 1000;

/** `path` is in lower case and ends in "/". The path "/" is the whole host. */
export type Delegation = { host: string; path: string; to: string };

/** The valid entries, and the text of the first that is invalid or past the limit. */
type Parsed = { delegations: Delegation[]; invalid?: string };

type Reader = Pick<Instance, 'shared'>;

/** Validates the annotation of an Ingress. Every kind can have it, so the entries are read from the object. */
export function checkDelegations(value: string, context: ParseContext): void {
  if (hasControlCharacter(value.replace(/\s/g, ' '))) context.reject('contains a control character');
  const { invalid } = parseDelegations(value);
  if (invalid) context.reject(`has an entry that is not valid: ${quote(invalid)}`);
  if (!enforcesOwnership(context.extraContext)) {
    context.warn('AnnotationIgnored', 'delegate-hosts has no effect, because host ownership is off');
  }
}

export function readDelegations({ item }: Pick<Instance, 'item'>): Parsed {
  const value = item.metadata.annotations?.[DELEGATE_HOSTS];
  return value ? parseDelegations(String(value)) : { delegations: [] };
}

function parseDelegations(value: string): Parsed {
  const entries = value.match(/[^\s,]+/g) ?? [];
  const parsed = entries.slice(0, MAX_DELEGATIONS).map(parseDelegation);
  const invalid = entries.find((_, at) => parsed[at] === undefined);
  return { delegations: parsed.filter((one) => one !== undefined), ...(invalid && { invalid }) };
}

function parseDelegation(entry: string): Delegation | undefined {
  const [, name = '', path = '/', to = ''] = /^([^/=]+)(\/[^=]*)?=(.+)$/.exec(entry) ?? [];
  const host = name.toLowerCase();
  if (host !== '*' && !isHost(host)) return undefined;
  if ((to !== EVERYONE && !isNamespace(to)) || hasControlCharacter(path) || !path.isWellFormed()) return undefined;
  return { host, path: pathKey(path).toLowerCase().replace(/\/?$/, '/'), to };
}

export function publishDelegations({ shared, renderSubject }: Instance, delegations: Delegation[]): void {
  for (const { host, path, to } of delegations) {
    const isWildcard = host.startsWith('*.');
    if (isWildcard && path === '/' && to === EVERYONE)
      shared.publish('open', `${renderSubject.namespace} ${host}`, true);
    else shared.publish(`delegated ${renderSubject.namespace} ${to} ${host}`, path, path);
  }
}

/** Whether an owner of the wildcard leaves each host below it to the first namespace that asks. */
export function isOpenedBy({ shared }: Reader, owners: readonly string[], wildcard: string): boolean {
  return owners.some((owner) => owner === EVERYONE || shared.select('host-claims', 'open', `${owner} ${wildcard}`));
}

export function delegatedPaths({ shared }: Reader, owners: readonly string[], to: string, host: string): string[] {
  const patterns = [host, ...wildcardsAbove(host)];
  const pairs = owners.flatMap((owner) => [`${owner} ${to}`, `${owner} ${EVERYONE}`]);
  return pairs.flatMap((pair) =>
    patterns.flatMap((pattern) => shared.selectValues('host-claims', `delegated ${pair} ${pattern}`)),
  );
}
