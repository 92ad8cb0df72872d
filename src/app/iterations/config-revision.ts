/** How far a server is with the newest configuration in the cluster. */
export interface ConfigRevision {
  /** Such as `configmaps/rendergate-config`. */
  readonly source: string;
  /** The generation of a RenderConfig, the resourceVersion of a ConfigMap, or `unknown` if the server cannot read it. */
  readonly revision: string;
  /** `served`: it is in use and, by a leader, published. */
  readonly state: 'pending' | 'refused' | 'served';
}
