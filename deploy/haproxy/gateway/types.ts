import type { ControllerResources, Instance } from '../common/instance.js';
import type { LabelSelector, Unchecked } from '../common/kubernetes.js';
import type { Gateway } from './api.js';

export interface GatewayInstance extends Instance<Gateway> {
  controller: ControllerResources;
}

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

/** The cell `plan` of the group `gateways`, by "namespace/name". */
export type GatewayPlan = { listeners: Listener[] };

/** Why a condition does not have its normal value. `message` is also a warning. */
export type Problem = {
  reason: string;
  message: string;
  /** Set if the cause lies in the Gateway itself. Unless it starts with "spec.", a listener's is relative to the listener. */
  field?: string;
};

/** A validated listener. */
export type ListenerSpec = Omit<Listener, 'programmed'> & {
  /** Sets Accepted to False. */
  rejected?: Problem;
  /** Sets ResolvedRefs to False. */
  unresolved: Problem[];
  lacksCertificate?: true;
};

export type CrtListEntry = { file: string; host: string; excluded: string[] };
export type ClientValidation = { caFile: string; isOptional: boolean };
export type SocketTls = { entries: CrtListEntry[]; strictSni: boolean; validation?: ClientValidation };

/** One port of a Gateway. */
export type SocketSpec = { name: string; port: number; tls?: SocketTls };
export type Socket = SocketSpec & { podPort: number };

export type GatewayAddress = { type: string; value: string };
export type ServiceMetadata = Record<'labels' | 'annotations', Record<string, string>>;

/** A validated Gateway, before its claims to ports and addresses are decided. The cell `gateway` of the group `routing`. */
export type GatewaySpec = {
  listeners: ListenerSpec[];
  sockets: SocketSpec[];
  /** An empty value asks for any address of the type. */
  addresses: GatewayAddress[];
  metadata: ServiceMetadata;
  rejected?: Problem;
};

/** What the bind lines of a socket need. */
export interface BoundSocket {
  name: string;
  podPort: number;
  options: string[];
  validation: ClientValidation | null;
}

/** The Service that gives a Gateway its address. */
export interface GatewayService extends ServiceMetadata {
  name: string;
  ports: { port: number; podPort: number | string }[];
  addresses: string[];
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

/** The status of a deployed Gateway, without attachedRoutes. */
export interface GatewayStatus {
  addresses: GatewayAddress[];
  conditions: Condition[];
  listeners: ListenerStatus[];
}

/** The argument of `status()`. */
export type StatusVariants = Record<'deployed' | 'deployFailed' | 'renderFailed', object>;
