import type { Upstream } from '../../backend/model.js';
import type { Rank } from '../../common/cells.js';
import type { CanaryBackend, CanaryClaim } from '../types.js';

export type ServedCanary = CanaryClaim & { upstream: Upstream };

export interface CanaryPlan {
  backends: CanaryBackend[];
  /** `index` is the route's place in `backends`. */
  routes: { index: number; key: string }[];
  /** Unset at the main address. */
  extraClass?: string;
  rank: Rank;
  selection: Pick<CanaryClaim, 'cookie' | 'header' | 'pattern' | 'value'>;
  threshold: number;
}

export type MapEntry = [key: string, value: string | number];
