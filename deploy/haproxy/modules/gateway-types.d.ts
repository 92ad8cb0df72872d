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
