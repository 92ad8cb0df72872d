// What a denied team asks for. The commands are meant to be pasted, so a tenant's text gets into them only if it is plain.
import { unique } from 'rendergate';
import { namespaceOf } from '../../common/claims.js';
import type { Instance, Resources } from '../../common/instance.js';
import { claimantOf } from './claims.js';
import { DELEGATE_HOSTS } from './delegations.js';
import type { Owners } from './owners.js';
import { adoptsHosts, EVERYONE } from './settings.js';

const GRANTS = 'extraContext.hostOwnership.grants';
/** More paths are replaced by their common prefix, and more namespaces are not listed. */
const MAX_LISTED = 4;
const MAX_PATH = 100;

export function solverFix({ renderSubject: { namespace } }: Instance, host: string): string {
  const exemption = `ask the operator to add ${namespace} to extraContext.hostOwnership.solverNamespaces`;
  return host.startsWith('*') ? `name the host of the certificate, or ${exemption}` : exemption;
}

/** @param paths Those that are not delegated yet, each as the text with which its requests start. */
export function sharingFix(instance: Instance, host: string, paths: string[], owners: Owners | undefined): string {
  const { namespace } = instance.renderSubject;
  const own = host.startsWith('*') ? 'name your own hosts' : 'use another host';
  if (owners?.isOverlap && adoptsHosts(instance.extraContext)) {
    const annotation = `${DELEGATE_HOSTS}: "${host}=${EVERYONE}"`;
    return `${own}, or leave theirs to the other namespaces by giving this object the annotation ${annotation}`;
  }
  const holders = owners?.isOverlap ? [] : (owners?.namespaces ?? []).filter((one) => one !== EVERYONE);
  const grant = `ask the operator ${grantRequest(host, holders, namespace)}`;
  const [owner] = holders;
  if (!owners || !owner) return `${own}, or ${grant}`;
  const entries = narrowest(paths)
    .map((path) => `${host}${path}=${namespace}`)
    .join(',');
  const annotation = `${owner} for the annotation ${DELEGATE_HOSTS}: "${entries}"`;
  return `${own}, or ask ${delegationRequest(instance, owners, entries) ?? annotation}, or ${grant}`;
}

function grantRequest(host: string, holders: readonly string[], namespace: string): string {
  if (holders.length > MAX_LISTED) return `to grant ${host} to ${namespace} and to its present namespaces in ${GRANTS}`;
  return `for ${GRANTS}: {"${host}": ["${[...holders, namespace].join('", "')}"]}`;
}

/** Undefined if no object of an owner is known. The command keeps the entries that the object has, and does not show them. */
function delegationRequest({ resources, shared }: Instance, owners: Owners, entries: string): string | undefined {
  const claim = owners.claim ?? shared.select('host-claims', 'oldest', owners.host);
  if (!claim || !owners.namespaces.includes(namespaceOf(claim))) return undefined;
  const { alias, namespace, name } = claimantOf(claim);
  const object = `${alias === 'ingresses' ? 'ingress' : `${alias}.gateway.networking.k8s.io`} ${name} -n ${namespace}`;
  const present = resources[alias as keyof Resources].find(namespace, name)?.metadata.annotations?.[DELEGATE_HOSTS];
  const reading = `kubectl get ${object} -o jsonpath='{.metadata.annotations.${DELEGATE_HOSTS.replaceAll('.', '\\.')}}'`;
  const value = present === undefined ? `'${entries}'` : `"$(${reading}),${entries}" --overwrite`;
  return `${namespace} to run \`kubectl annotate ${object} ${DELEGATE_HOSTS}=${value}\``;
}

/** The whole path elements that cover these paths, without their last "/". */
function narrowest(paths: string[]): string[] {
  const prefixes = unique(paths.map((path) => /^(?:\/[\w.~%-]+(?=\/))*/.exec(path.slice(0, MAX_PATH))?.[0] ?? ''));
  if (prefixes.length > MAX_LISTED) return [prefixes.reduce(commonPrefix)];
  return prefixes.filter((path) => !prefixes.some((other) => path.startsWith(`${other}/`)));
}

function commonPrefix(left: string, right: string): string {
  const elements = left.split('/');
  const others = right.split('/');
  const differing = elements.findIndex((element, at) => element !== others[at]);
  return differing === -1 ? left : elements.slice(0, differing).join('/');
}
