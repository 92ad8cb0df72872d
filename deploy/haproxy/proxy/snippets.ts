import type { SafeText } from 'rendergate';
import type { ErrorPages } from '../features/error-pages/feature.js';
import type { Fallback } from '../features/default-backend/feature.js';
import type { FixedResponse } from '../features/fixed-responses/model.js';
import type {
  BasicAuth,
  BodyLimit,
  Canary,
  ClientCertificateRule,
  ClientLimits,
  Cors,
  Https,
  LogFormat,
  PathPattern,
  Redirect,
  Rewrite,
  SessionCookie,
  SourceRanges,
  Target,
  Upstream,
  Userlist,
} from '../backend/model.js';
import type { ResponseRewrite } from '../features/response-rewrites/replacements.js';
import type { SessionToken } from '../features/affinity/model.js';
import type { Deadline, Retries } from '../features/timeouts/model.js';
import type { KubernetesObject } from '../common/kubernetes.js';
import type { ExternalAuth } from '../features/external-auth/model.js';
import type { Mirroring } from '../features/mirror/model.js';

/** The arguments of each snippet. `npm run typecheck` checks the templates against them. */
export interface Snippets {
  // The extension points. They are stable.
  'extra-global': undefined;
  'extra-frontend': { name: 'http' | 'gateways' };
  'extra-backend': { name: string; object: KubernetesObject; service: Target | undefined };

  'backend-proxy-headers': undefined;
  'backend-https': Https;
  'backend-client-certificate': { rules: ClientCertificateRule[] };
  'backend-fixed-responses': { responses: FixedResponse[]; afterRewrite?: { firstIndex: number } };
  'backend-source-ranges': SourceRanges;
  'backend-connection-ranges': SourceRanges;
  'backend-cors': Cors;
  'backend-client-limits': ClientLimits;
  'backend-body-limit': BodyLimit;
  'backend-auth': BasicAuth;
  'backend-external-auth': ExternalAuth & { tlsBackend: string | undefined };
  'backend-redirect': Redirect;
  'backend-session-cookie': SessionCookie;
  'backend-session-token': { name: string; token: SessionToken };
  'backend-forwarded-for': undefined;
  'backend-retries': Retries;
  'backend-deadline': Deadline;
  'backend-response-rewrite': ResponseRewrite;
  'backend-fallback': Fallback;
  'backend-error-pages': ErrorPages & { stage: 'received' | 'forwarded' };
  'backend-paths': { paths: PathPattern[] };
  'backend-canary': { canaries: Canary[] };
  'backend-rewrite': Rewrite;
  'backend-status': { status: 403 | 500; isGrpc?: true | undefined };
  'backend-grpc-status': { code: number; message: string; condition?: LogFormat };
  'backend-mirroring': Mirroring & { extra: SafeText };
  'backend-servers': Upstream;
  'backend-userlist': Userlist;
  'backend-sections': undefined;

  'error-pages-frontend': undefined;
  'mirror-frontend': undefined;
  'log-requests': undefined;
  'log-connections': { frontend: 'streams' | 'passthrough' | 'tcp-services' };
  'route-metrics': undefined;
  'tcp-frontend': undefined;
  'lua-global': undefined;
  'lua-routes': undefined;
  'external-auth-proxy': undefined;
  'external-auth-tls': undefined;

  'frontend-headers': { port: LogFormat; scheme?: LogFormat; keepsOriginals?: boolean; verifiesClients?: boolean };
  'frontend-passthrough': { terminates: boolean };
  'frontend-settings': undefined;
  'frontend-handover': undefined;
  'frontend-target': undefined;
  'gateway-handover': undefined;
  'gateway-binds': undefined;
  'gateway-frontend': undefined;
  'gateway-global': undefined;
  'stream-frontend': undefined;
  'gateway-sessions': undefined;
}
