import type { ChartOptions } from './build/helm/chart.js';

export type ValidationMode = 'strict' | 'warn' | 'ignore';

export interface GatewayOptions {
  readonly gatewayClass?: readonly string[];
  /** As `NAMESPACE/NAME`. */
  readonly gateway?: readonly string[];
}

/** Options that `review`, `render` and `explain` share. */
export interface InputOptions extends GatewayOptions, ChartOptions {
  readonly config: string;
  readonly credentials?: string;
  readonly resources: readonly string[];
  readonly namespace?: string;
  readonly ingressClass?: readonly string[];
  readonly validate: ValidationMode;
}
