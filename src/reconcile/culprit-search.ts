import type { CheckFinding } from '../render/protocol/finding.js';
import { refKey } from '../render/protocol/keys.js';
import type { ObjectRef } from '../render/protocol/objects.js';

/** The checker's findings, or undefined if it passes. */
export type Refusal = readonly CheckFinding[] | undefined;

/** The check passes with the cleared suspects, and fails like this if only this object is added. */
export interface Culprit {
  readonly object: ObjectRef;
  readonly findings: readonly CheckFinding[];
}

export interface SearchOptions {
  /** Of two that fail only together, the later one is blamed. The check fails with all of them. */
  readonly suspects: readonly ObjectRef[];
  /** If the check fails, `accused` is a culprit, unless a later check clears it. */
  readonly checkWithout: (objects: readonly ObjectRef[], accused?: ObjectRef) => Promise<Refusal>;
  /** The suspects that can be left undecided, now that these are refused. */
  readonly toDefer: (refused: readonly ObjectRef[]) => Promise<readonly ObjectRef[]>;
}

/** The check passes without these. */
export interface SearchResult {
  readonly culprits: readonly Culprit[];
  readonly undecided: readonly ObjectRef[];
}

/** The number of pairs grows with the square, so only this many of a namespace's refused objects are tried in pairs. */
const MAX_PAIRED = 5;

/**
 * Finds the objects at fault when the checker's message proves nothing. It starts from a configuration that passes, without any suspect,
 * and adds all that keep it passing. Each culprit costs about one bisection.
 */
export class CulpritSearch {
  readonly #cleared = new Set<ObjectRef>();

  constructor(private readonly options: SearchOptions) {}

  /** Undefined if the check fails even without all suspects. */
  async run(): Promise<SearchResult | undefined> {
    const { suspects } = this.options;
    if (suspects.length === 0 || !(await this.#clears([]))) return undefined;
    const refused = await this.#scan();
    const culprits = await this.#confirm(refused);
    return { culprits, undecided: this.#uncleared(suspects).filter((object) => !refused.includes(object)) };
  }

  /** Returns each suspect that fails beside the cleared ones before it. */
  async #scan(): Promise<readonly ObjectRef[]> {
    const refused: ObjectRef[] = [];
    let rest = this.options.suspects;
    let stride = rest.length;
    do {
      const at = await this.#clearUpToRefusal(rest, stride);
      refused.push(...rest.slice(at, at + 1));
      const deferred = new Set((await this.options.toDefer(refused)).map(refKey));
      rest = rest.slice(at + 1).filter((object) => !deferred.has(refKey(object)));
      // In a run of bad objects, a bisection for each would be wasted.
      stride = at === 0 ? 1 : rest.length;
    } while (rest.length > 0 && !(await this.#clears(rest)));
    return refused;
  }

  /** Bisects objects that fail together, and returns the index of one that fails. The first step is at most `stride`. */
  async #clearUpToRefusal(objects: readonly ObjectRef[], stride: number): Promise<number> {
    let passing = 0;
    let failing = objects.length;
    for (let step = stride; failing - passing > 1; step *= 4) {
      const middle = Math.min(passing + step, Math.floor((passing + failing) / 2));
      if (await this.#clears(objects.slice(passing, middle))) passing = middle;
      else failing = middle;
    }
    return passing;
  }

  /** An object may have failed only for lack of a later one, so each is tried again until no more are cleared. */
  async #confirm(refused: readonly ObjectRef[]): Promise<readonly Culprit[]> {
    const culprits: Culprit[] = [];
    for (const object of refused.toReversed()) {
      const findings = await this.#add([object], object);
      if (findings !== undefined) culprits.push({ object, findings });
    }
    const isFinal = culprits.length === refused.length && !(await this.#clearsPair(refused));
    return isFinal ? culprits : this.#confirm(this.#uncleared(refused));
  }

  /** Two objects of one namespace may need each other. */
  async #clearsPair(refused: readonly ObjectRef[]): Promise<boolean> {
    for (const namespace of new Set(refused.map((object) => object.namespace))) {
      const candidates = refused.filter((object) => object.namespace === namespace).slice(0, MAX_PAIRED);
      const pairs = candidates.flatMap((first, at) => candidates.slice(at + 1).map((second) => [first, second]));
      for (const pair of pairs) if (await this.#clears(pair)) return true;
    }
    return false;
  }

  async #clears(objects: readonly ObjectRef[]): Promise<boolean> {
    return (await this.#add(objects)) === undefined;
  }

  /** Checks the objects beside the cleared ones, and clears them if that passes. */
  async #add(objects: readonly ObjectRef[], accused?: ObjectRef): Promise<Refusal> {
    const { suspects, checkWithout } = this.options;
    const added = new Set(objects);
    const leftOut = this.#uncleared(suspects).filter((object) => !added.has(object));
    const refusal = await checkWithout(leftOut, accused);
    if (refusal === undefined) for (const object of objects) this.#cleared.add(object);
    return refusal;
  }

  #uncleared(objects: readonly ObjectRef[]): readonly ObjectRef[] {
    return objects.filter((object) => !this.#cleared.has(object));
  }
}
