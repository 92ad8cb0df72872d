import { OwnerIndex, type OwnNames } from '../../cluster/webhook/owner-index.js';
import type { RenderConfig } from '../../config/render-config.js';
import type { ListedPart, ObjectChange } from '../../render/protocol/objects.js';
import { familiesOf } from '../review-scope.js';

export type { OwnNames };

/** Tracks which classes and parents belong to the controller of a configuration. It needs no render. */
export class Owners {
  readonly #indexes: readonly OwnerIndex[];

  constructor(config: RenderConfig) {
    this.#indexes = familiesOf(config).map((family) => new OwnerIndex(family));
  }

  get names(): OwnNames {
    return Object.fromEntries(this.#indexes.flatMap(({ names }) => Object.entries(names)));
  }

  listed(part: ListedPart, changes: readonly ObjectChange[]): void {
    for (const index of this.#indexes) index.listed(part, changes);
  }

  changed(changes: readonly ObjectChange[]): void {
    for (const index of this.#indexes) index.changed(changes);
  }
}
