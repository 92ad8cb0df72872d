// A namespace that holds the key of a host's certificate gains nothing from answering its ACME challenge, and has to if it
// renews that certificate.
import { parseRank } from '../../common/claims.js';
import { listOf } from '../../common/fields.js';
import type { Gateway, HttpRoute, ListenerSet } from '../../common/gateway-api.js';
import { includesHost } from '../../common/hostnames.js';
import type { Instance, Resources } from '../../common/instance.js';
import { candidateOf, covers } from '../../tls/certificate-choice.js';
import { leafOf } from '../../tls/secret.js';
import { wildcardsAbove } from './claims.js';
import type { Owners } from './owners.js';

type Name = [namespace: string, name: string];

/** A copy that merely lies in the owner's namespace does not count, because a replicator lets anyone put one there. */
export function holdsServedKey(instance: Instance, host: string, owners: Owners): boolean {
  const { resources, renderSubject, extraContext } = instance;
  const held = new Set(resources.secrets.get(renderSubject.namespace).map(({ data }) => data?.['tls.key']));
  if (held.size === 0) return false;
  const served = [
    ...named(extraContext.defaultCertificate),
    ...owners.namespaces.flatMap((namespace) => ingressSecrets(resources, namespace, host)),
    ...parentsOf(instance, owners).flatMap((parent) => listenerSecrets(parent, host)),
  ];
  return served.some(([namespace, name]) => {
    const data = resources.secrets.find(namespace, name)?.data;
    const key = data?.['tls.key'];
    return Boolean(key) && held.has(key) && covers(candidateOf(undefined, name, leafOf(data)), host);
  });
}

/** @param setting "namespace/name" */
function named(setting: string | undefined): Name[] {
  const [namespace, name] = (setting ?? '').split('/');
  return namespace && name ? [[namespace, name]] : [];
}

function ingressSecrets({ ingresses }: Resources, namespace: string, host: string): Name[] {
  const entries = ingresses.get(namespace).flatMap(({ spec }) =>
    listOf(spec?.tls).filter((entry) => {
      const listed = listOf(entry?.hosts);
      const names = listed.length > 0 ? listed : listOf(spec?.rules).map((rule) => rule?.host);
      return names.some((name) => typeof name === 'string' && includesHost(name, host));
    }),
  );
  return entries.map((entry) => [namespace, String(entry?.secretName)]);
}

/** The shared Gateway, and the objects with the listeners of the claim that makes the owner. */
function parentsOf({ resources, extraContext }: Instance, { claim }: Owners): (Gateway | ListenerSet)[] {
  // These watches can be disabled.
  const { gateways, listenersets, httproutes, grpcroutes }: Partial<Resources> = resources;
  const parents: (Gateway | ListenerSet | undefined)[] = named(extraContext.sharedGateway).map((one) =>
    gateways?.find(...one),
  );
  if (claim) {
    const { kind, namespace, name } = parseRank(claim);
    if (kind === 'listenersets') parents.push(listenersets?.find(namespace, name));
    const route: HttpRoute | undefined = { httproutes, grpcroutes }[kind]?.find(namespace, name);
    for (const ref of listOf(route?.spec?.parentRefs)) {
      const accessor = ref?.kind === 'ListenerSet' ? listenersets : gateways;
      parents.push(accessor?.find(String(ref?.namespace ?? namespace), String(ref?.name)));
    }
  }
  return parents.filter((parent) => parent !== undefined);
}

/** Only the most specific listeners for the host count. A tenant can put any name into the certificate of another listener. */
function listenerSecrets({ metadata, spec }: Gateway | ListenerSet, host: string): Name[] {
  const secured = listOf(spec?.listeners).filter((listener) => listener?.tls);
  const byName = Map.groupBy(secured, (listener) => listener?.hostname ?? '*');
  const closest = [host, ...wildcardsAbove(host), '*'].map((name) => byName.get(name)).find(Boolean);
  const refs = listOf(closest).flatMap((listener) => listOf(listener?.tls?.certificateRefs));
  return refs.map((ref) => [String(ref?.namespace ?? metadata.namespace), String(ref?.name)]);
}
