// A RouteReport as the API server stores it (src/render/report/README.md).
import { gunzipSync } from 'node:zlib';
import type { ReportPart, ReportSource } from '../../render/protocol/route-report.js';
import type { RecordedDenial } from '../status/denial-event.js';

export const ROUTE_REPORTS = { apiVersion: 'rendergate.dev/v1alpha1', kind: 'RouteReport', resource: 'routereports' };
export const REPORT_FORMAT = 1;
export const INSTALL_LABEL = 'rendergate.dev/install';
export const DIGEST_ANNOTATION = 'rendergate.dev/digest';

const MAX_UNPACKED = 64 * 2 ** 20;

interface Header {
  readonly format: number;
  /** The release of the server. */
  readonly version: string;
}

export interface RoutesContent extends Omit<ReportPart, 'content'> {
  readonly type: 'routes';
  readonly counts: NonNullable<ReportPart['content']>['counts'];
  /** Operators have a copy that names other namespaces' objects. */
  readonly isRedacted?: boolean | undefined;
  /** JSON, as gzip data in base64. Both are absent if the part is too large. */
  readonly routes?: string;
  readonly traffic?: string;
}

export interface DenialsContent {
  readonly type: 'denials';
  readonly namespace: string;
  readonly denials: readonly RecordedDenial[];
}

/** It exists once a leader has made all parts. */
export interface SummaryContent {
  readonly type: 'summary';
  /** Where the configuration comes from. */
  readonly configuration: string;
  readonly sources: readonly ReportSource[];
}

export type ReportContent = RoutesContent | DenialsContent | SummaryContent;

export interface ReportObject<Content = ReportContent> {
  readonly metadata: {
    readonly namespace: string;
    readonly name: string;
    readonly labels?: Readonly<Record<string, string>>;
    readonly annotations?: Readonly<Record<string, string>>;
    readonly ownerReferences?: readonly { readonly uid: string }[];
    readonly managedFields?: readonly { readonly manager?: string; readonly fieldsV1?: object }[];
  };
  readonly report: Header & Content;
}

export type ReportPlace = Pick<ReportObject['metadata'], 'namespace' | 'name'>;

/** The places of an install's reports. Those that only operators may read are in `ownNamespace`. */
export class ReportPlaces {
  constructor(
    readonly install: string,
    readonly ownNamespace: string,
  ) {}

  part({ namespace, part }: Pick<ReportPart, 'namespace' | 'part'>): ReportPlace {
    return { namespace, name: `${this.install}.${part}` };
  }

  fullPart({ namespace, part }: Pick<ReportPart, 'namespace' | 'part'>): ReportPlace {
    return { namespace: this.ownNamespace, name: [this.install, 'full', namespace || [], part].flat().join('.') };
  }

  denials(namespace: string): ReportPlace {
    return { namespace, name: `${this.install}.denials` };
  }

  get summary(): ReportPlace {
    return { namespace: this.ownNamespace, name: `${this.install}.summary` };
  }
}

/**
 * The contents that a part has at its places, still as plain JSON. Without content, a place must be empty.
 * @param isWritable Whether the server may write in the part's namespace.
 */
export function objectsOfPart(
  places: ReportPlaces,
  { content, ...part }: ReportPart,
  isWritable: boolean,
): readonly (readonly [ReportPlace, RoutesContent | undefined])[] {
  const { counts, routes, fullRoutes, traffic } = content ?? {};
  const contentWith = (text: string | undefined, isRedacted?: true): RoutesContent | undefined =>
    counts && traffic && text ? { type: 'routes', ...part, counts, isRedacted, routes: text, traffic } : undefined;
  if (!isWritable) return [[places.fullPart(part), contentWith(fullRoutes ?? routes)]];
  return [
    [places.fullPart(part), contentWith(fullRoutes)],
    [places.part(part), contentWith(routes, fullRoutes === undefined ? undefined : true)],
  ];
}

/** Throws if the text is damaged. */
export function unpack(packed: string): unknown {
  return JSON.parse(gunzipSync(Buffer.from(packed, 'base64'), { maxOutputLength: MAX_UNPACKED }).toString());
}
