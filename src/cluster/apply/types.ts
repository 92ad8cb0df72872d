import type { Logger } from 'pino';
import type { AppliedKind } from '../../config/render-config.js';
import type { ObjectRef } from '../../render/protocol/objects.js';
import type { ApiClient } from '../client/api-client.js';
import type { RetryTimes } from '../client/retried-call.js';
import type { ApplyCache } from './apply-cache.js';
import type { ApplyFailure } from './apply-failure.js';

/** An object for which a resource was rendered but not applied. */
export interface FailedSource extends ObjectRef {
  readonly problem: string;
}

export interface ApplyResult {
  readonly applied: number;
  readonly pruned: number;
  readonly failures: readonly ApplyFailure[];
  /** Set if there are failures and all of them are isolated: the only objects whose status they affect. */
  readonly failedSources?: readonly FailedSource[];
}

export interface ResourceApplierOptions {
  readonly client: Pick<ApiClient, 'answer'>;
  /** rendergate's own namespace. It holds the owned set, and is the default for documents without one. */
  readonly namespace: string;
  readonly conflicts: 'report' | 'force';
  readonly log: Pick<Logger, 'info' | 'warn'>;
  /** Without one, every pass applies every object. */
  readonly cache?: ApplyCache;
  readonly retry?: RetryTimes;
  readonly kinds?: readonly AppliedKind[];
  /** The aliases of the watched resources that are absent now. */
  readonly absent?: () => readonly string[];
}
