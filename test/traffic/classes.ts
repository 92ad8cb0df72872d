// In some histories, a part of the Ingresses is in an internal class, which has its own address.
import type { V1Ingress } from '@kubernetes/client-node';
import type { ObjectChange } from '../../src/render/protocol/objects.js';
import type { Random } from '../fuzz/random.js';
import { SHARED_GATEWAY } from './objects.js';
import type { Sample } from './properties.js';

/** The ports of the class are this much above those of the main address. */
export const INTERNAL_OFFSET = 1_000;
const PREFIX = 'internal-';

export function isInternal(object: { readonly spec?: object }): boolean {
  return (object.spec as V1Ingress['spec'])?.ingressClassName?.startsWith(PREFIX) === true;
}

/** The same Ingress at the other address. */
export function moved<T extends { readonly spec: object }>(ingress: T): T {
  const name = String((ingress.spec as V1Ingress['spec'])?.ingressClassName);
  const ingressClassName = isInternal(ingress) ? name.slice(PREFIX.length) : PREFIX + name;
  return { ...ingress, spec: { ...ingress.spec, ingressClassName } };
}

/** Headers with which a client claims to have come through the other address. */
export function forgedHeaders(random: Random, host: string): Record<string, string> {
  const headers = {
    'x-forwarded-host': host,
    'x-forwarded-port': String(INTERNAL_OFFSET + 80),
    forwarded: `host=${host}`,
  };
  return Object.fromEntries(random.some(Object.entries(headers), 30));
}

/**
 * Judges by the objects and HAProxy's answer alone: a backend and a certificate come only from the address of their class.
 * @param revisions All that the history has stored. A quarantined object can be served with the Secret of an earlier one.
 */
export function crossing(
  { request, observed: { backend, certificate } }: Sample,
  ingresses: readonly ObjectChange[],
  revisions: readonly ObjectChange[],
): string | undefined {
  const isHere = ({ text = '{}' }: ObjectChange): boolean => isInternal(JSON.parse(text)) === request.isInternal;
  const owner = ingresses.find(({ namespace, name }) => backend?.startsWith(`${namespace}_${name}_`));
  if (owner !== undefined && !isHere(owner)) return `Ingress ${owner.namespace}/${owner.name} has another address`;
  if (certificate === undefined || (request.gateway !== undefined && !request.isShared)) return undefined;
  const [namespace, name] = certificate.split('/');
  const users = revisions.filter((one) =>
    one.alias === 'gateways'
      ? request.isShared && one.name === SHARED_GATEWAY[1]
      : one.alias === 'ingresses' && isHere(one),
  );
  const isNamed = users.some((one) => one.namespace === namespace && one.text?.includes(`ame":"${name}"`));
  return isNamed ? undefined : `no object at this address names ${certificate}`;
}
