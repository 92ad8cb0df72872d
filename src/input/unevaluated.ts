import type { Place } from './build/place.js';

/** Input that may affect traffic, but could not be turned into objects. `diff` compares it between the two trees. */
export interface Unevaluated {
  /** Equal in both trees: a path relative to the checkout, or a title such as "HelmRelease shop/web". */
  readonly subject: string;
  /** The cause, and the fix if there is one. */
  readonly reason: string;
  /** Everything that its result depends on, as a JSON value. Reports show the paths that differ, and never a value. */
  readonly content: unknown;
  /** Without one, it belongs to every environment. */
  readonly place?: Place;
  /** Any file of the checkout may be one of its inputs. */
  readonly mayReadAnyFile?: true;
  /** It is unreadable, but nothing suggests that it is applied as a manifest. */
  readonly isForeign?: boolean;
  /** Its objects are in the input, but can be different in the cluster. */
  readonly isRendered?: true;
  /** A note already describes it, so it is reported only if it changes. */
  readonly isNoted?: true;
}
