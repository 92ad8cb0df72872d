import { quote } from '../common/fields.js';
import { warn } from '../common/instance.js';
import type { IngressClass } from '../common/kubernetes.js';
import { COMPATIBILITY } from '../values/prefixes.js';
import type { IngressInstance } from './types.js';

/** The IngressClass through which this controller serves the Ingress, or undefined if it does not serve it. */
export function servedClass(instance: IngressInstance): IngressClass | undefined {
  const { item, resources, extraContext } = instance;
  const isOurs = (ingressClass: IngressClass) => ingressClass.spec?.controller === extraContext.controller;
  const specName = item.spec?.ingressClassName ?? null;
  if (specName !== null && specName !== '' && !resources.ingressclasses.find('', specName)) {
    warn(instance, 'ClassMissing', `IngressClass ${quote(specName)} not found; the Ingress is not served`);
  }
  const name = specName ?? item.metadata.annotations?.['kubernetes.io/ingress.class'] ?? null;
  if (name === null) return resources.ingressclasses.list().find((one) => isDefault(one) && isOurs(one));
  const named = typeof name === 'string' ? resources.ingressclasses.find('', name) : undefined;
  return named && isOurs(named) ? named : undefined;
}

/** Whether the class of the Ingress opts in to ingress-nginx compatibility. */
export function usesNginx(instance: IngressInstance): boolean {
  const value = servedClass(instance)?.metadata.annotations?.[COMPATIBILITY];
  if (value && value !== 'ingress-nginx') {
    warn(instance, 'UnknownCompatibility', `its class has ${COMPATIBILITY}: ${quote(value)}; expected "ingress-nginx"`);
  }
  return value === 'ingress-nginx';
}

function isDefault(ingressClass: IngressClass): boolean {
  return ingressClass.metadata.annotations?.['ingressclass.kubernetes.io/is-default-class'] === 'true';
}
