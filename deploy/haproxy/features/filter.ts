import type { HeaderChange } from '../backend/model.js';
import type { AuthFilter } from './external-auth/filter.js';
import type { MirrorFilter } from './mirror/filter.js';
import type { RetryFilter } from './timeouts/retry.js';
import type { SessionFilter } from './affinity/filter.js';

/**
 * The filters and timeouts of one backend: those of the rule, then those of the backendRef. The name of the backend
 * has a digest of this value, so a change of its form renames backends.
 */
export type Filters = {
  /** The route has an access rule that cannot be enforced, so the backend answers 403. */
  blocked?: true;
  auth?: AuthFilter[];
  cors?: CorsFilter;
  mirrors?: MirrorFilter[];
  /** Applies to the forwarded request, or to the Location of a redirect. */
  path?: PathChange;
  redirect?: RedirectFilter;
  requestHeaders?: HeaderFilter[];
  responseHeaders?: HeaderFilter[];
  retry?: RetryFilter | undefined;
  session?: SessionFilter;
  /** For each attempt, in milliseconds. */
  timeout?: number;
};

export type HeaderFilter = HeaderChange & { value?: string };

/** `value` is percent-encoded. A prefix has no trailing slash, so it can be empty. */
export type PathChange = { isPrefix: boolean; value: string };

export type RedirectFilter = { code: number; hostname?: string; port?: number; scheme?: 'http' | 'https' };

export type CorsFilter = {
  credentials: boolean;
  expose: string[];
  headers: string[];
  maxAge: number;
  methods: string[];
  origins: string[];
};

/** `message` continues a sentence that starts with `field`. `reason` is for the status condition. */
export type Unsupported = { field: string; reason: string; message: string };

/** The reason for a field that has no effect, or not its full one. The rule is still served. */
export const IGNORED = 'FieldIgnored';

/** Records why a rule cannot be served. Reading continues, so that a later field can still deny the route. */
export type Report = (field: string, message: string, reason?: string) => void;
