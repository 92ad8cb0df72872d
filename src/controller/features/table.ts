import { ACCESS_LOG } from './access-log/feature.js';
import { AFFINITY } from './affinity/feature.js';
import { BASIC_AUTH } from './basic-auth/feature.js';
import { BODY_LIMIT } from './body-limit/feature.js';
import { CANARY } from './canary/feature.js';
import { CLIENT_CERTIFICATES } from './client-certificates/feature.js';
import { CLIENT_LIMITS, KEY_LIMITS } from './client-limits/feature.js';
import { CORS } from './cors/feature.js';
import { DEFAULT_BACKEND } from './default-backend/feature.js';
import { ENDPOINTS } from './endpoints/feature.js';
import { ERROR_PAGE_REQUEST, ERROR_PAGES } from './error-pages/feature.js';
import { EXTERNAL_AUTH, EXTERNAL_AUTH_FILTER } from './external-auth/feature.js';
import type { Feature } from './feature.js';
import { DENIALS_AFTER_REWRITE, FIXED_RESPONSES, PUBLIC_RESPONSES } from './fixed-responses/feature.js';
import { FORWARDED_FOR, REQUEST_HEADERS, RESPONSE_HEADERS, SAVED_VALUES, VERIFIED_VALUES } from './headers/feature.js';
import { HOST_ALIASES } from './host-aliases/feature.js';
import { HOST_OWNERSHIP } from './host-ownership/feature.js';
import { HTTP2 } from './http2/feature.js';
import { HTTP3 } from './http3/feature.js';
import { HTTPS, LOGIN_REDIRECT } from './https/feature.js';
import { JWT } from './jwt/feature.js';
import { MIRROR } from './mirror/feature.js';
import { NGINX_SNIPPETS } from './nginx-snippets/feature.js';
import { PASSTHROUGH } from './passthrough/feature.js';
import { PROXY_HEADERS } from './proxy-headers/feature.js';
import { EXTRA_BACKEND, RAW_CONFIG } from './raw-config/feature.js';
import { REDIRECTS } from './redirects/feature.js';
import { REQUIRED_PROTECTION } from './required-protection/feature.js';
import { RESPONSE_REWRITES } from './response-rewrites/feature.js';
import { MATCHED_PATH, REWRITES } from './rewrites/feature.js';
import { SHARED_GATEWAY } from './shared-gateway/feature.js';
import { SOURCE_RANGES } from './source-ranges/feature.js';
import { TIMEOUTS } from './timeouts/feature.js';
import { UPSTREAM } from './upstream/feature.js';
import { ZONES } from './zones/feature.js';

/**
 * Every feature, in the order in which a backend has their rules. Annotations are validated in this order too.
 * A feature whose rules are in several places has an entry for each place.
 */
const TABLE = [
  // Which requests an object takes. These have no rules.
  HOST_OWNERSHIP,
  HOST_ALIASES,
  SHARED_GATEWAY,
  PASSTHROUGH,
  HTTP3,
  // Before any rule that can end a request.
  ACCESS_LOG,
  // The request as it arrived.
  PROXY_HEADERS,
  SAVED_VALUES,
  // Access rules and limits. A feature that answers requests itself skips the entries after it.
  PUBLIC_RESPONSES,
  HTTPS,
  LOGIN_REDIRECT,
  CLIENT_CERTIFICATES,
  FIXED_RESPONSES,
  REQUIRED_PROTECTION,
  SOURCE_RANGES,
  CORS,
  RESPONSE_HEADERS,
  CLIENT_LIMITS,
  BODY_LIMIT,
  JWT,
  BASIC_AUTH,
  EXTERNAL_AUTH,
  VERIFIED_VALUES,
  FORWARDED_FOR,
  EXTERNAL_AUTH_FILTER,
  KEY_LIMITS,
  // Where a permitted request goes.
  REDIRECTS,
  UPSTREAM,
  AFFINITY,
  ENDPOINTS,
  RESPONSE_REWRITES,
  ERROR_PAGE_REQUEST,
  DEFAULT_BACKEND,
  MATCHED_PATH,
  CANARY,
  // What the Service receives.
  REWRITES,
  DENIALS_AFTER_REWRITE,
  REQUEST_HEADERS,
  NGINX_SNIPPETS,
  TIMEOUTS,
  RAW_CONFIG,
  EXTRA_BACKEND,
  MIRROR,
  ERROR_PAGES,
  // After every change of the host and the path.
  HTTP2,
  // HAProxy warns about a request rule that follows the choice of a server.
  ZONES,
] as const;

export const FEATURES: readonly Feature[] = TABLE;

type RowsOf<Entries> = Entries extends readonly [infer First, ...infer Rest]
  ? (First extends { annotations: infer Rows } ? Rows : unknown) & RowsOf<Rest>
  : unknown;

/** The annotations of all features, by the key of the setting. */
export type AllRows = RowsOf<typeof TABLE>;
