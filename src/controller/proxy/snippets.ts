import type { FeatureSnippets, LogFormat, Policy, Target, Upstream } from '../backend/model.js';
import type { KubernetesObject } from '../common/kubernetes.js';
import type { ExtraContext } from '../common/settings.js';
import type { RuleContext } from '../features/feature.js';
import type { Claimer } from './claims.js';

/** The arguments of each snippet. `npm run typecheck` checks the templates against them. */
export interface Snippets extends FeatureSnippets {
  // The extension points. They are stable.
  'extra-global': undefined;
  'extra-frontend': { name: 'http' | 'gateways'; ingressClass?: string | undefined };
  'extra-backend': { name: string; object: KubernetesObject; service: Target | undefined };
  'backend-rules': RuleContext & { policy: Policy };
  'backend-status': { status: 403 | 500; isGrpc?: true | undefined };
  'backend-grpc-status': { code: number; message: string; condition?: LogFormat };
  'backend-destination': Upstream;
  'backend-servers': Upstream;
  'backend-claims': { claim: Claimer };
  'frontend-shared-backends': { target: LogFormat; condition?: LogFormat };
  'log-shared-requests': { route: LogFormat };
  'connection-share': { namespace: LogFormat; isHttp?: boolean };
  'backend-sections': undefined;
  'log-requests': { scheme: LogFormat };
  'log-connections': { frontend: 'streams' | 'passthrough' | 'tcp-services' };
  'log-reasons': undefined;
  'unlogged-objects': undefined;
  'unlogged-routes': undefined;
  'log-unserved': { prefix?: string };
  'trace-requests': {
    sampledPerMillion: number;
    trustedClients: string[];
    propagateUnsampled: boolean;
    scheme: LogFormat;
  };
  'route-metrics': undefined;
  'tcp-frontend': undefined;
  'lua-global': undefined;
  'lua-routes': undefined;
  'limit-routes': undefined;
  'login-routes': undefined;

  'frontend-headers': {
    port: LogFormat;
    scheme?: LogFormat;
    keepsOriginals?: boolean;
    verifiesClients?: boolean;
    decidesRetries?: boolean;
  };
  'frontend-client-address': undefined;
  'ingress-frontend': { context: ExtraContext; ownLines: string };
  'frontend-passthrough': { context: ExtraContext };
  'frontend-status-port': undefined;
  'frontend-settings': undefined;
  'frontend-expect': undefined;
  'frontend-handover': undefined;
  'frontend-target': undefined;
  'gateway-handover': undefined;
  'gateway-binds': undefined;
  'gateway-frontend': undefined;
  'gateway-listener': undefined;
  'gateway-routes': { afterListener?: LogFormat; beforeBackends?: LogFormat };
  'shared-gateway-host': { context: ExtraContext; mayHaveBackend: boolean };
  'shared-gateway-choice': { context: ExtraContext; answersProbes: boolean; isHttps: LogFormat };
  'shared-gateway-routes': { context: ExtraContext; isHttps: LogFormat; ingressBackends: LogFormat };
  'stream-frontend': undefined;
  'gateway-sessions': undefined;
}
