// The cells of Ingresses.
import type { Rank } from '../common/cells.js';
import type { CookieIdentity } from '../features/affinity/feature.js';
import type { Snippet } from '../features/nginx-snippets/model.js';
import type { SecretFile } from '../tls/secret-files.js';
import type { CanaryPlan } from './canary/types.js';
import type { PassthroughHost } from './hosts/passthrough.js';
import type { ServerSnippetClaim } from './snippets/server-snippets.js';
import type { Offer } from './tls/choice.js';
import type { LineGroup } from './tls/line-groups.js';
import type { CanaryClaim, ClientAuthClaim, IngressPlan } from './types.js';

declare module '../common/cells.js' {
  interface RoutingCells {
    /** By "namespace/name". */
    plan: IngressPlan;
    /** The claims to a host, by host. */
    host: Rank;
    /** The claims to a path or to the catch-all default backend, by `routeKey`. */
    route: Rank;
    /** The claims to another name of a host, by that name. */
    alias: { host: string; rank: Rank; redirect: boolean };
    /** The claims to write the regular expressions of a host, by "HOST" and by "NAMESPACE HOST". */
    'regex-host': Rank;
    /** The claims to write the marker of a site, by host. */
    marker: Rank;
    [ingressesOfHost: `ingresses of ${string}`]: Rank;

    /** By "namespace/name". */
    'server-snippet': Snippet;
    /** By "NAMESPACE HOST". */
    'server-snippet-host': ServerSnippetClaim;

    /** By "SERVICE PORT", in a cell for each "NAMESPACE ROUTE_KEY". */
    [canariesOfRoute: `canaries of ${string}`]: CanaryClaim;
    /** By "NAMESPACE HOST". */
    'canary-host': true;
    /** By "namespace/name". */
    'canary-plan': CanaryPlan;

    /** By "HOST" and by "NAMESPACE HOST". */
    'client-auth': ClientAuthClaim;
    [hostsBelowWildcard: `client-auth-hosts ${string}`]: string;
    /** By the "namespace/name" of the Secret. */
    'upstream-tls': { ca: SecretFile; client: SecretFile };

    /** The claims to the balancing of a Service port, by "NAMESPACE SERVICE PORT". */
    affinity: { cookie: CookieIdentity; rank: Rank };
    'hash-key': { parts: string[]; rank: Rank };

    /** The claims to a host's certificate, by host. The oldest wins, whatever its certificate is like. */
    certificate: Rank;
    /** By "NAMESPACE HOST". The one that fits best wins. */
    'certificate-offer': Offer;
    'default-certificate': Rank;
    /** The hosts for which their Ingress has no certificate, in a cell for each namespace and wildcard. */
    [hostsBelowWildcard: `hosts of ${string}`]: string;
  }

  interface Cells {
    'host-certificates': {
      /** The names that have an entry in the crt-list, with the Ingress that stands for it. A wildcard has its files. */
      served: { rank: Rank; files?: string[]; hasEcdsa?: boolean };
      [hostsBelowWildcard: `rsa-hosts ${string}`]: string;
      /** The groups that an object has names in, by its rank. */
      'line-groups': LineGroup[];
      /** By the id of a group. */
      'line-writer': Rank;
      [namesOfGroup: `names of ${string}`]: string;
    };
    passthrough: {
      /** The hosts of an Ingress whose TLS is passed through, by "namespace/name". */
      'passthrough-hosts': PassthroughHost[];
      /** By host. */
      'passthrough-host': true;
    };
  }
}
