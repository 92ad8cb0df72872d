import { tcpEntryPoint } from '../../config/shipped-contract.js';
import type { RenderConfig } from '../../config/render-config.js';
import { CLUSTER_SCOPED } from '../../config/resources/cluster-scoped.js';
import type { StoredObject } from '../../store/canonical.js';
import { isRecord } from '../../util/is-record.js';
import { refKey } from '../protocol/keys.js';
import type { ObjectRef, QuarantineEntry } from '../protocol/objects.js';
import type { ReportSource } from '../protocol/route-report.js';
import { type RenderState, storedIn } from '../session/render-state.js';

export interface Quarantined {
  readonly entry: QuarantineEntry;
  /** The refused revision. */
  readonly object: StoredObject | undefined;
}

/** A port of the setting `tcpServices`. Its Service declares it, so nothing does if that is missing. */
export interface TcpService extends ObjectRef {
  readonly port: string;
  readonly entryPoint: string;
}

/** The parts of an accepted render that reports describe. It does not keep the graph. */
export class MarkedRoot {
  readonly state: Pick<RenderState, 'snapshots' | 'outputs' | 'effects' | 'traffic'>;
  readonly sources: readonly ReportSource[];
  readonly tcpServices: readonly TcpService[];
  /** By `refKey`. */
  readonly quarantined: ReadonlyMap<string, Quarantined>;

  constructor(
    readonly config: RenderConfig,
    { snapshots, outputs, effects, traffic, absent, context }: RenderState,
    quarantined: readonly Quarantined[],
  ) {
    this.state = { snapshots, outputs, effects, traffic };
    this.sources = sourcesOf(config).filter(({ alias }) => !absent.has(alias));
    this.tcpServices = tcpServicesOf(config, context?.['tcpServices']);
    this.quarantined = new Map(quarantined.map((one) => [refKey(one.entry), one]));
  }

  /** The newest revision that the render has seen. */
  objectOf(ref: ObjectRef): StoredObject | undefined {
    return this.quarantined.get(refKey(ref))?.object ?? storedIn(this.state, ref);
  }

  isSource({ alias }: ObjectRef): boolean {
    return this.sources.some((source) => source.alias === alias);
  }

  kindOf({ alias }: ObjectRef): string {
    return this.config.watchedResources.find((one) => one.alias === alias)?.kind ?? alias;
  }
}

/** Objects of the core group have no generation. */
function sourcesOf({ watchedResources, components }: RenderConfig): readonly ReportSource[] {
  const declaring = components.filter(({ effects }) => effects.includes('declareTraffic'));
  return watchedResources
    .filter(({ alias }) => declaring.some(({ sources }) => sources.includes(alias)))
    .filter(({ apiVersion, kind }) => apiVersion.includes('/') && !CLUSTER_SCOPED.has(kind))
    .map(({ alias, apiVersion, otherVersions, kind, resource, ignoreFields, ...scope }) => ({
      alias,
      apiVersion,
      otherVersions,
      kind,
      resource,
      ignoreFields,
      namespaces: scope.namespaces,
      labelSelector: scope.labelSelector,
      fieldSelector: scope.fieldSelector,
    }));
}

function tcpServicesOf({ watchedResources }: RenderConfig, setting: unknown): readonly TcpService[] {
  const alias = watchedResources.find(({ kind }) => kind === 'Service')?.alias ?? 'services';
  return Object.entries(isRecord(setting) ? setting : {}).flatMap(([port, target]) => {
    if (typeof target !== 'string') return [];
    const [namespace = '', name = ''] = target.split(/[/:]/);
    return { alias, namespace, name, port, entryPoint: tcpEntryPoint(Number(port)) };
  });
}
