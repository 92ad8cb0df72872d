import { apiClient } from '../../app/startup/kube-options.js';
import type { ApiClient } from '../../cluster/client/api-client.js';
import type { RenderConfig } from '../../config/render-config.js';
import { warn } from '../../input/summary.js';
import type { ObjectRef } from '../../render/protocol/objects.js';
import { UsageError } from '../../util/usage-error.js';
import { renderedView, withCaveat } from '../live/cluster-view.js';
import type { LocalRender } from '../live/local-render.js';
import { readsInstall, type ViewOptions } from '../live/view-options.js';
import { openCurrentView } from './current-view.js';
import { type ClientRequest, parseRequest, type RequestOptions } from './parse-request.js';
import { printableJson, type Report } from './report.js';
import { ViewTraffic } from './reported-traffic.js';
import { reportOnRequest } from './request-report.js';

export interface ExplainOptions extends ViewOptions, Partial<RequestOptions> {
  readonly output: 'text' | 'json';
}

type Result = Report & { readonly gaps: ReadonlySet<string> | undefined };

/** The exit code is that of the report, or 2 if nothing was rendered. */
export async function explain(object: string | undefined, options: ExplainOptions): Promise<void> {
  const result = await resultFor(object, options);
  process.exitCode = result?.exitCode ?? 2;
  if (result === undefined) return;
  const { json, lines, gaps } = result;
  // The text about a request starts with them.
  const isSaid = object === undefined && options.output === 'text';
  if (readsInstall(options) && !isSaid) for (const gap of gaps ?? []) warn(gap);
  const text = options.output === 'json' ? printableJson({ ...json, gaps: gaps && [...gaps] }) : lines.join('\n');
  process.stdout.write(`${text}\n`);
}

/** Throws UsageError. */
async function resultFor(object: string | undefined, options: ExplainOptions): Promise<Result | undefined> {
  const { url } = options;
  if (url !== undefined) {
    if (object !== undefined) throw new UsageError('pass either an object or --url, not both');
    return ofRequest(parseRequest({ ...options, url }), options);
  }
  if (object === undefined) throw new UsageError('pass an object, such as ingress/web -n shop, or --url URL');
  if (/^https?:\/\//i.test(object)) throw new UsageError('to explain a request, pass its URL with --url');
  const misplaced = (['method', 'header', 'source', 'insecure'] as const).find((name) => options[name] !== undefined);
  if (misplaced !== undefined) throw new UsageError(`--${misplaced} needs --url`);
  const { parseObject, reportOnObject } = await import('./object.js');
  const refIn = ({ watchedResources }: RenderConfig, contextNamespace?: string): ObjectRef =>
    parseObject(object, watchedResources, options.namespace ?? contextNamespace);
  return ofRender(
    options,
    ({ engine, contextNamespace }) => reportOnObject(engine, refIn(engine.config, contextNamespace)),
    refIn,
  );
}

async function ofRequest(request: ClientRequest, options: ExplainOptions): Promise<Result | undefined> {
  if (readsInstall(options)) {
    const client = await apiClient(options);
    return ofInstall(client, request, options).finally(() => client.close());
  }
  const { viewOfRender } = await import('../live/local-render.js');
  return ofRender(options, async (render) => reportOnRequest(await viewOfRender(render), request));
}

/** Reports lack the values that are in no object, such as those of settings. Only a render has them. */
async function ofInstall(client: ApiClient, request: ClientRequest, options: ExplainOptions): Promise<Result> {
  const view = withCaveat(await openCurrentView(client, options));
  const traffic = new ViewTraffic(view);
  const report = await reportOnRequest(view, request, traffic);
  if (!traffic.lacksValues || view.namespace !== undefined) return { ...report, gaps: view.gaps };
  const rendered = await renderedView(client, options);
  if (rendered.gaps.size > 0) return { ...report, gaps: view.gaps };
  rendered.gaps.add('the answer depends on a value that is in no report, so this is a render of the objects');
  return { ...(await reportOnRequest(rendered, request)), gaps: rendered.gaps };
}

async function ofRender(
  options: ExplainOptions,
  reporter: (render: LocalRender) => Promise<Report>,
  onConfig?: (config: RenderConfig) => void,
): Promise<Result | undefined> {
  const { withLocalRender } = await import('../live/local-render.js');
  const work = async (render: LocalRender): Promise<Result | undefined> => {
    const { problem, result } = render.engine;
    if (result === 'failed') {
      process.stderr.write(`error: there is nothing to explain: ${problem ?? 'the render failed'}\n`);
      return undefined;
    }
    if (problem !== undefined)
      process.stderr.write(`warning: this configuration has not passed the check: ${problem}\n`);
    return { ...(await reporter(render)), gaps: render.gaps };
  };
  return withLocalRender(options, work, onConfig);
}
