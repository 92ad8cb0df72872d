/** The entry of /readyz in which a server says how far it is with the newest configuration in the cluster. */
export const REVISION_CHECK = 'config-revision';

export interface ConfigRevision {
  /** Such as `configmaps/rendergate-config`. */
  readonly source: string;
  /** The generation of a RenderConfig, the resourceVersion of a ConfigMap, or `unknown` if the server cannot read it. */
  readonly revision: string;
  /** `served`: it is in use and, by a leader, published. */
  readonly state: 'pending' | 'refused' | 'served';
}

export function revisionNote({ source, revision, state }: ConfigRevision): string {
  return `${source} ${revision} ${state}`;
}

export function parseRevisionNote(note = ''): ConfigRevision | undefined {
  const [, source, revision = '', state] =
    /^((?:configmaps|renderconfigs)\/[a-z0-9][a-z0-9.-]*) (\w+) (pending|refused|served)$/.exec(note) ?? [];
  return source === undefined ? undefined : { source, revision, state: state as ConfigRevision['state'] };
}
