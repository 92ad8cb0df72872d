import { ingress, ingressClass, rule } from '../support/objects.js';

export const NGINX = 'nginx.ingress.kubernetes.io/';

export const compatibleClass = {
  ...ingressClass,
  metadata: { name: 'compatible', annotations: { 'rendergate.dev/compatibility': 'ingress-nginx' } },
};

/** The Ingress shop/NAME for NAME.example.com. The annotations have their prefix. */
export function annotated(name: string, annotations: object, ingressClassName = 'haproxy', spec: object = {}): object {
  const rules = [rule(`${name}.example.com`, ['Prefix', '/', 'web'])];
  const metadata = { namespace: 'shop', name, annotations };
  return { ...ingress('shop', name, { ingressClassName, rules, ...spec }), metadata };
}
