export type LabelSelector = {
  matchLabels?: Record<string, string>;
  matchExpressions?: { key: string; operator: string; values?: string[] }[];
};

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
  /** HTTPRoute is one of its supported kinds. */
  acceptsRoutes: boolean;
  /** HAProxy serves it. */
  programmed: boolean;
  /** Not validated. An unknown `from` or a malformed selector must admit no route. */
  namespaces: { from: string; selector?: LabelSelector };
};

/** The cell `plan` of the group `gateways`, by "namespace/name". */
export type GatewayPlan = { listeners: Listener[] };

/** Why a condition does not have its normal value. `message` is also a warning. */
export type Problem = { reason: string; message: string };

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
