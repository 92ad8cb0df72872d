import { isName, quote } from '../common/fields.js';
import { type Instance, warn } from '../common/instance.js';
import type { IngressClass } from '../common/kubernetes.js';
import { COMPATIBILITY, IMPLEMENTATION_SPECIFIC } from '../values/prefixes.js';
import type { IngressInstance } from './types.js';

/** The annotations of an IngressClass that change how its Ingresses are served. */
export type ServedClass = { compatibility: string | null; implementationSpecific: string | null };

declare module '../common/cells.js' {
  interface Cells {
    'ingress-class-settings': {
      /** By name. */
      'ingress-class': ServedClass | 'foreign';
      /** Has the key `default` while a class of this controller is a default class. The first by name wins. */
      'default-class': ServedClass;
    };
  }
}

type ClassInstance = Pick<Instance<IngressClass>, 'item' | 'renderSubject' | 'shared' | 'extraContext'>;

export function publishClass({ item, renderSubject: { name }, shared, extraContext }: ClassInstance): void {
  if (item.spec?.controller !== extraContext.controller) return shared.publish('ingress-class', name, 'foreign');
  const served = {
    compatibility: item.metadata.annotations?.[COMPATIBILITY] ?? null,
    implementationSpecific: item.metadata.annotations?.[IMPLEMENTATION_SPECIFIC] ?? null,
  };
  shared.publish('ingress-class', name, served);
  if (isDefault(item)) shared.publish('default-class', 'default', served);
}

/** The IngressClass through which this controller serves the Ingress, or undefined if it does not serve it. */
export function servedClass(instance: IngressInstance): ServedClass | undefined {
  const { item, shared } = instance;
  const specName = item.spec?.ingressClassName;
  const name = specName ?? item.metadata.annotations?.['kubernetes.io/ingress.class'] ?? null;
  if (name === null) return shared.select('ingress-class-settings', 'default-class', 'default');
  const named = isName(name) ? shared.select('ingress-class-settings', 'ingress-class', name) : undefined;
  if (specName && !named) {
    warn(instance, 'ClassMissing', `IngressClass ${quote(specName)} not found; the Ingress is not served`);
  }
  return named === 'foreign' ? undefined : named;
}

/** Whether the class of the Ingress opts in to ingress-nginx compatibility. */
export function usesNginx(instance: IngressInstance): boolean {
  const value = servedClass(instance)?.compatibility;
  if (value && value !== 'ingress-nginx') {
    warn(instance, 'UnknownCompatibility', `its class has ${COMPATIBILITY}: ${quote(value)}; expected "ingress-nginx"`);
  }
  return value === 'ingress-nginx';
}

function isDefault(ingressClass: IngressClass): boolean {
  return ingressClass.metadata.annotations?.['ingressclass.kubernetes.io/is-default-class'] === 'true';
}
