// Canaries. ingress/canary/canary.ts finds those of a backend.
import type { LogFormat } from '../../backend/model.js';
import type { Feature } from '../feature.js';
import { ANNOTATIONS } from './annotations.js';

/** The weight of a canary is a share of this number. */
export const WEIGHT_SCALE = 1000000;

declare module '../../backend/model.js' {
  interface FeatureSnippets {
    /** `continues` is the condition of the requests that need the frontend's later rules. */
    'frontend-canary': { continues: LogFormat | undefined };
  }
}

export const CANARY = { annotations: ANNOTATIONS, isAccessNeutral: true } satisfies Feature;
