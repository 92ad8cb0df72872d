// The values that components share, by group and cell. A claim is published with a rank, and the smallest rank wins.
import type { SafeText } from 'rendergate';
import type { UserlistCells } from '../features/basic-auth/userlists.js';
import type { Snippet } from '../features/nginx-snippets/directives.js';
import type { ClientCertificate } from '../gateway/client-certificate.js';
import type { BackendTlsCells, CaFileCells, ServiceUser } from '../backend-tls/types.js';
import type { ForeignPolicyCells } from './foreign-policy.js';
import type { PortRequest } from '../gateway/ports.js';
import type {
  BoundSocket,
  GatewayPlan,
  GatewayService,
  GatewaySpec,
  GatewayStatus,
  HeldListener,
  ListenerOutcome,
  ListenerSetPlan,
  ListenerSetSpec,
  MergedListeners,
  ObjectName,
  ParentStatus,
  PortState,
  Problem,
} from '../gateway/types.js';
import type { Owners } from '../features/host-ownership/owners.js';
import type { CanaryPlan } from '../ingress/canary.js';
import type { ClientAuthClaim } from '../ingress/client-auth.js';
import type { ServerSnippetClaim } from '../ingress/server-snippets.js';
import type { PassthroughHost } from '../ingress/passthrough.js';
import type { CanaryClaim, IngressPlan } from '../ingress/types.js';
import type { RoutePlan } from '../routes/types.js';
import type { StreamPlan, StreamReport, StreamSocket } from '../streams/types.js';
import type { FileSource, SecretFile } from '../tls/secret-files.js';
import type { Rank } from './claims.js';
import type { Address } from './kubernetes.js';

interface Cells {
  /** By IP address. Published by the component in deploy/chart/files/node-addresses.yaml, if the install adds it. */
  'node-addresses': { address: Address };
  'host-claims': {
    /** The hosts that an object asks for, by its `claimRank`. */
    hosts: string[];
    /** By host. */
    oldest: Rank;
    /** The oldest claim of each namespace. */
    [hostsBelowWildcard: `below ${string}`]: { host: string; rank: Rank };
    /** The cell is "delegated FROM TO HOST". */
    [delegatedPaths: `delegated ${string}`]: string;
    /** The wildcards whose hosts any namespace may claim, by "NAMESPACE WILDCARD". */
    open: true;
  };
  'host-wildcards': {
    /** Among the claims that overlap no other namespace, by wildcard. */
    oldest: Rank;
    /** By "NAMESPACE WILDCARD". */
    overlap: Owners;
  };
  /** By host. Only the engine reads it, to see that an object has lost a host. */
  'host-owners': { owned: true };
  'foreign-policies': ForeignPolicyCells;
  /** Published by the components `ingress`, `gateway` and `listenerset`. */
  routing: UserlistCells & {
    /** By "namespace/name". */
    plan: IngressPlan;
    /** The Lua scripts in use, by the name of their output. */
    script: string;
    /** The claims to a host, by host. */
    host: Rank;
    /** The claims to a path or to the catch-all default backend, by `routeKey`. */
    route: Rank;
    /** The claims to another name of a host, by that name. */
    alias: { host: string; rank: Rank; redirect: boolean };
    /** The claims to write the regular expressions of a host, by "HOST" and by "NAMESPACE HOST". */
    'regex-host': Rank;
    [ingressesOfHost: `ingresses of ${string}`]: Rank;

    /** By "namespace/name". */
    'server-snippet': Snippet;
    /** By "NAMESPACE HOST". */
    'server-snippet-host': ServerSnippetClaim;

    /** By "NAMESPACE ROUTE_KEY". */
    canary: CanaryClaim;
    /** By "NAMESPACE HOST". */
    'canary-host': true;
    /** By "namespace/name". */
    'canary-plan': CanaryPlan;

    /** The claims to a host's certificate, by host. */
    certificate: { ecdsa: boolean; file: string; files: string[]; rank: Rank };
    'default-certificate': Rank;
    [hostsBelowWildcard: `rsa-hosts ${string}`]: string;
    /** By "HOST" and by "NAMESPACE HOST". */
    'client-auth': ClientAuthClaim;
    [hostsBelowWildcard: `client-auth-hosts ${string}`]: string;
    /** The file in certs/ for each TLS Secret in use, by "namespace/name". */
    secret: string;
    /** Why a Secret in use cannot be served, by "namespace/name". */
    'unusable-secret': string;
    /** By the "namespace/name" of the Secret. */
    'upstream-tls': { ca: SecretFile; client: SecretFile };
    /** The content of secrets/, and the objects that it comes from, by file name. */
    'secret-file': string;
    'secret-file source': FileSource;

    /** By "namespace/name". */
    gateway: GatewaySpec;
    'client-certificate': ClientCertificate;
    /** The "namespace/name" of the Gateway, by `bitsOf` the address. */
    'gateway-address': string;
    /** These two are by the "namespace/name" of the ListenerSet. */
    'listener-set': { parent: ObjectName; rejected?: Problem };
    [setsOfGateway: `listener sets of ${string}`]: ListenerSetSpec;
  };
  'gateway-listeners': {
    /** By the "namespace/name" of the Gateway. */
    merged: MergedListeners;
    /** For each listener of a ListenerSet that fits its Gateway, by "namespace/name". */
    outcomes: ListenerOutcome[];
    /** The content of crt-lists/, by file name. */
    'crt-list': string;
    /** The claims to a Pod port, by port. */
    'gateway-port': { name: string; gateway: string };
    /** By socket. */
    'gateway-port-request': PortRequest;
  };
  passthrough: {
    /** The hosts of an Ingress whose TLS is passed through, by "namespace/name". */
    'passthrough-hosts': PassthroughHost[];
  };
  certificates: {
    /** The content of certs/, by file name. */
    file: string;
    /** The file of the default certificate. */
    default: string;
  };
  'backend-tls': CaFileCells;
  gateways: BackendTlsCells & {
    /** These three are by "namespace/name". */
    plan: GatewayPlan;
    status: GatewayStatus;
    service: GatewayService;
    /** These three are by socket. */
    'stream-socket': StreamSocket;
    socket: BoundSocket;
    'verifying-socket': true;
    /** For ListenerSets: their Gateway by "namespace/name", and its ports by socket. */
    parent: { isAccepted: boolean; hasAddress: boolean };
    port: PortState;
  };
  'listener-sets': {
    /** These three are by "namespace/name". */
    plan: ListenerSetPlan;
    status: ParentStatus;
    [acceptedSetsOfGateway: `attached to ${string}`]: true;
    /** By listener id. */
    [listenersOfGateway: `listeners of ${string}`]: HeldListener;
  };
  routes: UserlistCells & {
    /** By `routeId`. */
    plan: RoutePlan;
    /** As in `routing`. */
    script: string;
    /** Has the key `any` while a rule has sessions. */
    session: true;
    /** The claims to a match, by `SiteMatch.id`. */
    match: Rank;
    /** The claims to the marker of a host and path with conditions, by its key without the "~". */
    marker: Rank;
    /** Of TLSRoutes and TCPRoutes, by `routeId`. */
    'stream-plan': StreamPlan;
    'stream-report': StreamReport;
    /** The claims to a hostname on a listener, by `hostKey`. */
    'stream-host': Rank;
    /** The most specific hostname of a route that includes the hostname of a listener, by listener. */
    'route-hostname': string;
    /** By `routeId`. */
    [routesOfListener: `attached ${string}`]: true;
    /** For each Service with a BackendTLSPolicy, by "GATEWAY PORT". */
    [usersOfService: `users of ${string}`]: ServiceUser;
  };
}

type Group = keyof Cells;
type Cell<G extends Group> = keyof Cells[G] & string;
type AnyCell = { [G in Group]: Cell<G> }[Group];
type Published<C> = { [G in Group]: C extends keyof Cells[G] ? Cells[G][C] : never }[Group];

/** `shared`, with the types of the shipped cells. */
export interface Shared {
  publish<C extends AnyCell>(cell: C, key: string, value: Published<C>, options?: { rank: string }): void;
  unique(cell: string, key: string, text: SafeText): void;
  select<G extends Group, C extends Cell<G>>(group: G, cell: C, key: string): Cells[G][C] | undefined;
  selectValues<G extends Group, C extends Cell<G>>(group: G, cell: C): readonly Cells[G][C][];
  count<G extends Group>(group: G, cell: Cell<G>): number;
}

/** The value of a key that is known to be published, such as one that the object itself has claimed. */
export function winnerOf<G extends Group, C extends Cell<G>>(
  shared: Shared,
  group: G,
  cell: C,
  key: string,
): Cells[G][C] {
  const winner = shared.select(group, cell, key);
  if (winner === undefined) throw new Error(`the cell ${cell} of the group ${group} lacks a value that was published`);
  return winner;
}
