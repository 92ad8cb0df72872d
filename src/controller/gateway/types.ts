import type { KEEP_LAST } from '../common/addresses.js';
import type { Gateway, ListenerSet } from '../common/gateway-api.js';
import type { ControllerResources, Instance } from '../common/instance.js';
import type { LabelSelector, Unchecked } from '../common/kubernetes.js';
import type { ParentAccess } from './access/types.js';
import type { Defects } from '../tls/certificate-choice.js';

export interface GatewayInstance extends Instance<Gateway> {
  controller: ControllerResources;
}

export type ListenerSetInstance = Instance<ListenerSet>;
/** An instance of either kind that has listeners. */
export type ListenerOwner = Instance<Gateway | ListenerSet>;

export type ObjectName = { namespace: string; name: string };

/** What routes need to know about a listener. */
export type Listener = {
  name: string;
  /** Unique in the cluster, and safe in a map. */
  id: string;
  /** The name of the bind lines for this port of the Gateway. */
  socket: string;
  port: number;
  protocol: string;
  hostname?: string;
  /** A TLS listener that leaves the handshake to the backend. */
  passthrough?: true;
  /** The kinds of routes that can attach. */
  kinds: string[];
  /** HAProxy serves it. */
  programmed: boolean;
  /** Not validated. An unknown `from` or a malformed selector must admit no route. */
  namespaces: { from: string; selector?: Unchecked<LabelSelector> };
};

/** What every route of a Gateway or ListenerSet reads. */
export type ParentPlan = {
  gateway: ObjectName;
  /** Why a set has no listeners. */
  refusal?: string;
  /** The access rules of the Gateway, and then those of the set. */
  access?: ParentAccess[];
};

/** What maps need to know about a listener that has its hostname. */
export type HeldListener = Omit<Listener, 'name' | 'kinds' | 'namespaces'>;

/** What the bind lines of a port need to know about a listener. */
export type ListenerKind = Pick<Listener, 'socket' | 'port' | 'protocol' | 'passthrough'>;

/** Why a condition does not have its normal value. `message` is also a warning. */
export type Problem = {
  reason: string;
  message: string;
  /** Set if the cause lies in the object itself. Unless it starts with "spec.", a listener's is relative to the listener. */
  field?: string;
};

/** A validated listener. */
export type ListenerSpec = Omit<Listener, 'programmed'> & {
  /** Sets Accepted to False. */
  rejected?: Problem;
  /** Sets ResolvedRefs to False. */
  unresolved: Problem[];
  lacksCertificate?: true;
  /** Of a ListenerSet: its hostname belongs to another namespace. */
  isForeign?: true;
  /** Of the shared Gateway: the Ingresses have no port for it. */
  lacksSharedPort?: true;
};

/** `secret` is "namespace/name". */
export type CrtListEntry = Defects & { secret: string; host: string; isEcdsa: boolean };
/** `fallback` is for names without an entry. */
export type Certificates = { entries: CrtListEntry[]; fallback?: Defects & { secret: string } };
export type ClientValidation = { caFile: string; isOptional: boolean };
export type SocketTls = { strictSni: boolean; validation?: ClientValidation };

/** One port of a Gateway, with the certificates of the Gateway's own listeners. */
export type SocketRequest = { name: string; port: number; certificates?: Certificates };
/** One port of a Gateway or its ListenerSets. */
export type SocketSpec = { name: string; port: number; tls?: SocketTls };
export type Socket = SocketSpec & { podPort: number };

/** A validated ListenerSet that its Gateway allows. `certificates` has one entry for each listener. */
export type ListenerSetSpec = { key: string; rank: string; listeners: ListenerSpec[]; certificates: Certificates[] };

/** What the other objects on a Gateway mean for a listener. */
export type ListenerOutcome = {
  /** Why a listener of a ListenerSet does not get its hostname. */
  refusal?:
    | 'ProtocolConflict'
    | 'HostnameConflict'
    | 'OwnConflict'
    | 'VerifiedPort'
    | 'Authenticated'
    | 'TooManyPorts'
    | 'HostNotOwned';
  lacksCa?: true;
  /** Its hostname overlaps that of another object's HTTPS listener. */
  overlaps?: true;
  losesCertificate?: true;
  /** The more specific hostnames of newer sets in other namespaces: their number, and the last with its set. */
  taken?: { count: number; hostname: string; by?: string };
};

/** A Gateway together with its ListenerSets. */
export type MergedListeners = {
  sockets: SocketSpec[];
  /** For the Gateway's own listeners. */
  outcomes: ListenerOutcome[];
  /** One for all valid listeners of the sets that are alike. */
  setListeners: ListenerKind[];
  hasSets: boolean;
};

export type PortState = {
  /** Set while the port is open. */
  scheme?: 'http' | 'https';
  verifiesClients: boolean;
  /** Also if a client may go on without one. */
  asksForCertificates?: true;
  problem?: Problem;
};

export type GatewayAddress = { type: string; value: string; routability?: string };
export type ServiceMetadata = Record<'labels' | 'annotations', Record<string, string>>;

/** A validated Gateway, before its claims to ports and addresses are decided. The cell `gateway` of the group `routing`. */
export type GatewaySpec = {
  listeners: ListenerSpec[];
  sockets: SocketRequest[];
  /** By port. A Gateway that allows ListenerSets also has `default`, for the other ports. */
  validations: Record<string, ClientValidation | 'none' | 'unusable'>;
  allowsSets: boolean;
  /** An empty value asks for any address of the type. */
  addresses: GatewayAddress[];
  metadata: ServiceMetadata;
  rejected?: Problem;
  access?: ParentAccess;
  /** One of its access rules needs to read requests. */
  authenticates?: true;
};

/** What the bind lines of a socket need. */
export interface BoundSocket {
  name: string;
  podPort: number;
  protocol: 'http' | 'https';
  options: string[];
  validation: ClientValidation | null;
  /** The frontend `streams` has the port, and passes the HTTPS connections on. */
  isInternal: boolean;
}

/** The Service that gives a Gateway its address. */
export interface GatewayService extends ServiceMetadata {
  name: string;
  /** With `hasUdp`, the port is forwarded for HTTP/3 too. */
  ports: { port: number; podPort: number | string; hasUdp?: true }[];
  addresses: string[];
  isClusterOnly: boolean;
}

export interface Condition {
  type: string;
  status: string;
  reason: string;
  message: string;
  /** null stands for the generation of a quarantined object. */
  observedGeneration: number | null;
}

export interface ListenerStatus {
  id: string;
  name: string;
  supportedKinds: { group: string; kind: string }[];
  conditions: Condition[];
}

/** The status of a deployed Gateway or ListenerSet, without attachedRoutes. */
export interface ParentStatus {
  conditions: Condition[];
  listeners: ListenerStatus[];
}

export interface GatewayStatus extends ParentStatus {
  addresses: GatewayAddress[] | typeof KEEP_LAST;
}

/** The argument of `status()`. */
export type StatusVariants = Record<'deployed' | 'deployFailed' | 'renderFailed', object>;

/** How a listener takes connections. `https` occurs only on a port that has TLS listeners too. */
export type StreamMode = 'tcp' | 'passthrough' | 'terminate' | 'https';

/** A port with TLS or TCP listeners. */
export type StreamSocket = {
  name: string;
  podPort: number;
  /** Those of its programmed listeners, sorted. */
  modes: StreamMode[];
  /** The bind options for the mode `terminate`. */
  tls: string[];
};
