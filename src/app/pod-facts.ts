// What a Pod tells `rendergate status` beside its checks, in /readyz?output=json.
import type { FollowerReport } from '../dataplane/follow/followers.js';
import type { ConfigRevision } from './iterations/config-revision.js';

interface Facts {
  readonly version: string;
  /** What its container's memory request has to cover. */
  readonly memoryBytes?: number | undefined;
}

export interface ServerFacts extends Facts {
  /** Such as "generation 3". Undefined for the configuration that it has started with. */
  readonly configuration?: string | undefined;
  readonly newest?: ConfigRevision | undefined;
  /** What is wrong with the configuration in use, although it runs. */
  readonly configWarnings?: readonly string[] | undefined;
  /** Of its last publication. */
  readonly published?: { readonly occurrence: string; readonly digest: string } | undefined;
  /** Why that is not in the published Secrets, although connected proxies get it. */
  readonly storeProblem?: string | undefined;
  /** The connected followers, unless `--followers` names a Service that lists them. */
  readonly followers?: readonly (FollowerReport & { readonly name: string })[] | undefined;
  /** The number of quarantined objects. Its gauge can be seconds behind. */
  readonly quarantined?: number | undefined;
  /** Why route reports are out of date. */
  readonly reportProblem?: string | undefined;
}

export interface FollowerFacts extends Facts {
  /** Why HAProxy may not run the newest configuration. */
  readonly problem?: string | undefined;
  /** The API server has refused to let it read that. */
  readonly isForbidden: boolean;
  /** Its links that are down, each with cause, effect and fix. */
  readonly warnings?: readonly string[];
}
