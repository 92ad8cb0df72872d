// Runs the leader's code for route reports on an engine, with a stand-in for the API server.
import { isDeepStrictEqual } from 'node:util';
import type { ApiCall, ApiClient } from '../../../src/cluster/client/api-client.js';
import { ApiError } from '../../../src/cluster/client/api-error.js';
import {
  INSTALL_LABEL,
  objectsOfPart,
  REPORT_FORMAT,
  type ReportObject,
  ReportPlaces,
  type RoutesContent,
  ROUTE_REPORTS,
  unpack,
} from '../../../src/cluster/reports/report-object.js';
import { packed } from '../../../src/cluster/reports/report-writer.js';
import type { RenderHost } from '../../../src/render/host/render-host.js';
import type { ReportPart } from '../../../src/render/protocol/route-report.js';
import { readReports } from '../../../src/tools/live/reports.js';
import type { Engine } from '../../../src/tools/offline/engine.js';

const PLACES = new ReportPlaces('edge', 'edge-published');
const PATH = /^\/apis\/[^/]+\/\w+(?:\/namespaces\/([^/]+))?\/(\w+)(?:\/([^/]+))?$/;

type Parts = Map<string, ReportPart>;

const partsByEngine = new WeakMap<RenderHost, Parts>();

/** Applies the parts that have changed to `parts`, and returns them too. */
export async function drain(host: RenderHost, parts: Parts = new Map()) {
  const changed: string[] = [];
  for (;;) {
    const batch = await host.request('nextReports', { budgetMs: 50 });
    if (batch === null) throw new Error('no root is marked');
    if (batch.isFirst) parts.clear();
    for (const part of batch.parts) {
      const key = `${part.namespace} ${part.part}`;
      if (!isDeepStrictEqual(parts.get(key)?.content, part.content)) changed.push(key);
      if (part.content) parts.set(key, part);
      else parts.delete(key);
    }
    if (batch.isLast) return { parts, changed, sources: batch.sources };
  }
}

/** The stored objects, made from the changes since the last call. Throws if a new leader would write others. */
export async function writtenReports({ host }: Engine, isCompared = false) {
  await host.request('markReports', null);
  const { parts, sources } = await drain(host, partsByEngine.get(host));
  partsByEngine.set(host, parts);
  if (isCompared) {
    await host.request('repeatReports', null);
    const { parts: cold } = await drain(host);
    const key = [...parts.keys(), ...cold.keys()].find((one) => !isDeepStrictEqual(parts.get(one), cold.get(one)));
    if (key) throw new Error(`the report ${key} is stale: ${JSON.stringify([parts.get(key), cold.get(key)])}`);
  }
  const summary = [PLACES.summary, { type: 'summary', configuration: 'mounted files', sources }] as const;
  const all = [...parts.values()].flatMap((part) => objectsOfPart(PLACES, part, part.namespace !== ''));
  return Promise.all(
    [...all.flatMap(([place, content]) => (content ? [[place, content] as const] : [])), summary].map(
      async ([place, content]) => ({
        kind: ROUTE_REPORTS.kind,
        metadata: { ...place, labels: { [INSTALL_LABEL]: 'edge' } },
        report: { format: REPORT_FORMAT, version: '9.9.9', ...(await packed(content)) },
      }),
    ),
  );
}

/** What an operator reads from the reports and the objects, or the team of one namespace. */
export async function reportedView(engine: Engine, team?: string) {
  const reports = await writtenReports(engine, true);
  const json = async ({ path }: ApiCall): Promise<unknown> => {
    const [, namespace, resource, name] = PATH.exec(path) ?? [];
    if (resource === ROUTE_REPORTS.resource && name !== undefined) throw new ApiError(403, 'forbidden');
    if (resource === ROUTE_REPORTS.resource)
      return { items: reports.filter(({ metadata }) => (namespace ?? metadata.namespace) === metadata.namespace) };
    const { alias = '' } = engine.config.watchedResources.find((one) => one.alias === resource) ?? {};
    const stored = engine.cluster.objectsOf(alias).filter((one) => (namespace ?? one.namespace) === one.namespace);
    if (name === undefined) return { items: stored.map(({ text = '' }): unknown => JSON.parse(text)) };
    const found = stored.find((one) => one.name === name);
    if (found === undefined) throw new ApiError(404, 'not found');
    return JSON.parse(found.text ?? '');
  };
  return readReports({ json } as unknown as ApiClient, undefined, team);
}

/** Everything that a reader of the stored object learns. */
export function textOf({ metadata, report: { routes, traffic, ...rest } }: ReportObject<RoutesContent>) {
  return JSON.stringify([metadata.name, rest, routes && unpack(routes), traffic && unpack(traffic)]);
}
