import { ingress, ingressClass, rule } from '../support/objects.js';

export const compatibleClass = {
  ...ingressClass,
  metadata: { name: 'nginx', annotations: { 'rendergate.dev/compatibility': 'ingress-nginx' } },
};

/** An Ingress of that class in the namespace shop, which sends the host NAME.test to a Service. */
export function compatibleIngress(
  name: string,
  service: string,
  values: Readonly<Record<string, string>> = {},
  spec: object = {},
): object {
  const entries = Object.entries(values).map(([key, value]) => [`nginx.ingress.kubernetes.io/${key}`, value]);
  const rules = [rule(`${name}.test`, ['Prefix', '/', service])];
  return {
    ...ingress('shop', name, { ingressClassName: 'nginx', rules, ...spec }),
    metadata: { namespace: 'shop', name, annotations: Object.fromEntries(entries) },
  };
}
