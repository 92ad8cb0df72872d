import type { RenderConfig } from '../../config/render-config.js';
import type { ListedPart, ObjectChange } from '../../render/protocol/objects.js';
import { reviewScope } from '../review-scope.js';

const ALIASES = ['ingressclasses', 'gatewayclasses', 'gateways'] as const;

/** The names of this controller's objects. Undefined where templates decide, so that any object may be served. */
export interface OwnNames {
  readonly ingressClasses?: readonly string[] | undefined;
  readonly gatewayClasses?: readonly string[] | undefined;
  /** As `namespace/name`. */
  readonly gateways?: readonly string[] | undefined;
}

interface Spec {
  readonly controller?: unknown;
  readonly controllerName?: unknown;
  readonly gatewayClassName?: unknown;
}

/** Follows which classes and Gateways belong to the controller of a configuration. It needs no render. */
export class Owners {
  /** For each alias, the controller of each class or the class of each Gateway. */
  readonly #owners = new Map<string, Map<string, unknown>>(ALIASES.map((alias) => [alias, new Map<string, unknown>()]));
  readonly #controllers: { readonly ingress: string | undefined; readonly gateway: string | undefined };
  #names: OwnNames | undefined;

  constructor(config: RenderConfig) {
    const { controller, gateways } = reviewScope(config);
    this.#controllers = { ingress: controller, gateway: gateways?.controller };
  }

  get names(): OwnNames {
    return (this.#names ??= this.#compute());
  }

  listed({ alias, namespace }: ListedPart, changes: readonly ObjectChange[]): void {
    const owners = this.#owners.get(alias);
    if (owners === undefined) return;
    for (const key of owners.keys()) if (namespace === undefined || key.startsWith(`${namespace}/`)) owners.delete(key);
    this.#names = undefined;
    this.changed(changes);
  }

  changed(changes: readonly ObjectChange[]): void {
    for (const { alias, namespace, name, text } of changes) {
      const owners = this.#owners.get(alias);
      if (owners === undefined) continue;
      this.#names = undefined;
      const key = namespace === '' ? name : `${namespace}/${name}`;
      const { spec } = JSON.parse(text ?? '{}') as { readonly spec?: Spec | null };
      if (text === undefined) owners.delete(key);
      else owners.set(key, spec?.controller ?? spec?.controllerName ?? spec?.gatewayClassName);
    }
  }

  #compute(): OwnNames {
    const { ingress, gateway } = this.#controllers;
    const ownedBy = (alias: (typeof ALIASES)[number], owners: readonly unknown[]): string[] =>
      [...(this.#owners.get(alias) ?? [])].filter(([, owner]) => owners.includes(owner)).map(([key]) => key);
    const gatewayClasses = gateway === undefined ? undefined : ownedBy('gatewayclasses', [gateway]);
    return {
      ingressClasses: ingress === undefined ? undefined : ownedBy('ingressclasses', [ingress]),
      gatewayClasses,
      gateways: gatewayClasses && ownedBy('gateways', gatewayClasses),
    };
  }
}
