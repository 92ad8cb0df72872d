import { ingress, ingressClass, rule } from '../../support/objects.js';

export const nginxClass = {
  ...ingressClass,
  metadata: { name: 'haproxy', annotations: { 'rendergate.dev/compatibility': 'ingress-nginx' } },
};

/** An Ingress for NAME.test. `title` is NAME or NAMESPACE/NAME. A key is ingress-nginx's unless it has a prefix. */
export function protectedIngress(title: string, given: Record<string, string>, spec?: object): object {
  const [name = '', namespace = 'shop'] = title.split('/').reverse();
  const keyOf = (key: string) => (key.includes('/') ? key : `nginx.ingress.kubernetes.io/${key}`);
  const annotations = Object.fromEntries(Object.entries(given).map(([key, value]) => [keyOf(key), value]));
  const rules = [rule(`${name}.test`, ['Prefix', '/', 'web'])];
  return { ...ingress(namespace, name, spec ?? { rules }), metadata: { namespace, name, annotations } };
}
