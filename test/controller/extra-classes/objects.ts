import { ingressClass } from '../../support/objects.js';

/** An IngressClass at the address of the extra class `internal`. */
export function internalClassOf(main: typeof ingressClass, name = `internal-${main.metadata.name}`) {
  return { ...main, metadata: { ...main.metadata, name }, spec: { controller: `${main.spec.controller}/internal` } };
}

export const internalClass = internalClassOf(ingressClass, 'internal');

/** The part of an Ingress's spec that puts it there. */
export const INTERNAL = { ingressClassName: 'internal' } as const;

/** The setting that adds the class. */
export function internalAt(http: number, https: number, more: object = {}, address = '127.0.0.1') {
  const bind = { http: [`${address}:${http}`], https: [`${address}:${https}`] };
  return { extraIngressClasses: { internal: { bind, ...more } } };
}
