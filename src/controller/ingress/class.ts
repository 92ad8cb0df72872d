import { controllerOfClass, extraClassNames } from '../common/extra-classes.js';
import { isName, quote } from '../common/fields.js';
import { type Instance, objectKey, warn } from '../common/instance.js';
import type { IngressClass } from '../common/kubernetes.js';
import type { ExtraContext } from '../common/settings.js';
import { nearestName } from '../common/spelling.js';
import { DEFAULT_CLASS } from '../features/host-ownership/adopted-list.js';
import { CLASS_ANNOTATION, COMPATIBILITY, IMPLEMENTATION_SPECIFIC } from '../values/prefixes.js';
import type { IngressInstance } from './types.js';

/** The address of an IngressClass, and the annotations that change how its Ingresses are served. */
export type ServedClass = { extraClass?: string; compatibility: string | null; implementationSpecific: string | null };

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

const MAX_TYPING_ERRORS = 2;

type ClassInstance = Pick<Instance<IngressClass>, 'item' | 'renderSubject' | 'shared' | 'extraContext'>;

/**
 * Undefined for the class of another controller. An extra class has a controller name of its own, so that its Ingresses
 * never get the main address while a server lacks its settings, as during an upgrade or after a rollback.
 */
export function addressOfClass(
  extraContext: ExtraContext,
  { metadata, spec }: IngressClass,
): Pick<ServedClass, 'extraClass'> | undefined {
  const isMain = spec?.controller === extraContext.controller;
  const extraClass = extraClassNames(extraContext).find((name) =>
    isMain ? metadata.name === name : spec?.controller === controllerOfClass(extraContext, name),
  );
  return extraClass === undefined ? (isMain ? {} : undefined) : { extraClass };
}

export function publishClass({ item, renderSubject: { name }, shared, extraContext }: ClassInstance): void {
  const address = addressOfClass(extraContext, item);
  if (!address) return shared.publish('ingress-class', name, 'foreign');
  const served = {
    ...address,
    compatibility: item.metadata.annotations?.[COMPATIBILITY] ?? null,
    implementationSpecific: item.metadata.annotations?.[IMPLEMENTATION_SPECIFIC] ?? null,
  };
  shared.publish('ingress-class', name, served);
  if (isDefault(item)) shared.publish('default-class', 'default', served);
}

/** The names by which Ingresses come to a class of this controller. */
export function classKeysOf({
  item,
  renderSubject,
  extraContext,
}: Pick<Instance, 'item' | 'renderSubject' | 'extraContext'>): string[] {
  if (!addressOfClass(extraContext, item)) return [];
  return isDefault(item) ? [renderSubject.name, DEFAULT_CLASS] : [renderSubject.name];
}

/** The IngressClass through which this controller serves the Ingress, or undefined if it does not serve it. */
export function servedClass(instance: IngressInstance): ServedClass | undefined {
  const { item, shared } = instance;
  const specName = item.spec?.ingressClassName;
  const name = specName ?? item.metadata.annotations?.[CLASS_ANNOTATION] ?? null;
  if (name === null) return shared.select('ingress-class-settings', 'default-class', 'default');
  const named = isName(name) ? shared.select('ingress-class-settings', 'ingress-class', name) : undefined;
  if (specName && !named) {
    warn(
      instance,
      'ClassMissing',
      `IngressClass ${quote(specName)} not found; the Ingress is not served; correct spec.ingressClassName`,
    );
  }
  return named === 'foreign' ? undefined : named;
}

/**
 * Reports an Ingress that no IngressClass claims. Other controllers may need none, so an annotation counts only if it
 * resembles a class of this one, and the Event is a warning only if no other controller has a class.
 */
export function reportUnclaimed(instance: IngressInstance): void {
  const { item, resources, extraContext } = instance;
  if (item.spec?.ingressClassName) return;
  const annotated = item.metadata.annotations?.[CLASS_ANNOTATION];
  const classes = resources.ingressclasses.list();
  if (classes.some((one) => (annotated ? one.metadata.name === annotated : isDefault(one)))) return;
  const own = classes.filter((one) => addressOfClass(extraContext, one)).map((one) => one.metadata.name);
  // Only the author knows whether the Ingress is meant to be public.
  const choices = extraClassNames(extraContext).length > 0 && own.length > 1 ? own.join(' or ') : own[0];
  const intended = annotated ? nearestName(String(annotated).toLowerCase(), own, MAX_TYPING_ERRORS) : choices;
  if (intended === undefined) return;
  const message = annotated
    ? `IngressClass ${quote(annotated)} not found, so it is not served; set ${CLASS_ANNOTATION} to ${intended}`
    : `it has no class and there is no default, so it is not served; set spec.ingressClassName to ${intended}`;
  instance.event(own.length === classes.length ? 'Warning' : 'Normal', 'NoClass', `${objectKey(instance)}: ${message}`);
}

/** Whether the class of the Ingress opts in to ingress-nginx compatibility. */
export function usesNginx(instance: IngressInstance): boolean {
  const value = servedClass(instance)?.compatibility;
  if (value && value !== 'ingress-nginx') {
    warn(instance, 'UnknownCompatibility', `its class has ${COMPATIBILITY}: ${quote(value)}; expected "ingress-nginx"`);
  }
  return value === 'ingress-nginx';
}

/** Whether a class at this address opts in to ingress-nginx compatibility. That also changes its frontend. */
export function hasCompatibleClass({ resources, extraContext }: Pick<Instance, 'resources' | 'extraContext'>): boolean {
  return resources.ingressclasses.list().some((one) => {
    const address = addressOfClass(extraContext, one);
    const isHere = address !== undefined && address.extraClass === extraContext.extraClass;
    return isHere && one.metadata.annotations?.[COMPATIBILITY] === 'ingress-nginx';
  });
}

function isDefault(ingressClass: IngressClass): boolean {
  return ingressClass.metadata.annotations?.['ingressclass.kubernetes.io/is-default-class'] === 'true';
}
