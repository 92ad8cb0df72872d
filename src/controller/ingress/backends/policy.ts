// The policy of one backend of an Ingress: what the features make of its annotations, and what depends on other objects.
import type { LogFormat, Policy } from '../../backend/model.js';
import { httpsOf } from '../../features/https/feature.js';
import { idleTimeout } from '../../features/timeouts/annotations.js';
import { addToPolicy, backendPolicyOf } from '../../policy/from-features.js';
import { formatVariables } from '../../values/variables.js';
import type { BackendDraft } from './draft.js';
import { ingressPlanOf } from '../claims.js';
import { fallbackOf } from './default-backend.js';
import { errorPagesOf } from './error-pages.js';
import { withoutHosts } from '../paths/route-patterns.js';
import type { IngressInstance } from '../types.js';

export function policyOf(instance: IngressInstance, draft: BackendDraft): Policy {
  const { name, settings, upstream, clientAuth } = draft;
  const balance = settings.loadBalance?.directive;
  const timeouts = { server: settings.timeoutServer, connect: settings.timeoutConnect };
  if (settings.blocked) return { balance, timeouts, blocked: true };

  const format = (parts: string[]): LogFormat => formatVariables(parts, instance.renderSubject, upstream.target);
  const routes = withoutHosts(draft.routes);
  const ofFeatures = backendPolicyOf(settings, {
    instance,
    name,
    format,
    routes,
    paths: () => routePaths(instance, name),
  });
  const idle = idleTimeout(settings);
  return addToPolicy(ofFeatures, {
    balance,
    timeouts: { ...timeouts, server: timeouts.server ?? idle, tunnel: idle },
    https: httpsOf(instance, draft),
    loginRedirects: draft.loginRedirect && [draft.loginRedirect],
    clientCertificates: clientAuth.length > 0 ? clientAuth : undefined,
    fallback: fallbackOf(instance, draft),
    errorPages: errorPagesOf(instance, draft),
    followedCookie: draft.followedCookie,
    paths: routes,
  });
}

/** The paths that lead to a backend. */
function routePaths(instance: IngressInstance, backend: string): string[] {
  const plan = ingressPlanOf(instance);
  if (!plan) return [];
  return plan.hosts
    .flatMap(({ routes }) => routes.filter((route) => plan.backends[route.backend]?.name === backend))
    .map(({ path }) => path);
}
