import type { RenderConfig } from '../../config/render-config.js';
import type { InputOptions } from '../../input/options.js';
import type { OfflineCluster } from '../../manifests/offline-cluster.js';
import { UsageError } from '../../util/usage-error.js';
import { type KubeOptions, withObjects } from '../cluster-copy.js';
import { loadCommandConfig } from '../command-config.js';
import type { Engine } from '../offline/engine.js';
import { withEngine } from '../offline/with-engine.js';
import { parseObject, reportOnObject } from './object.js';
import { parseRequest, type RequestOptions } from './parse-request.js';
import { printableJson, type Report } from './report.js';
import { reportOnRequest } from './request-report.js';

export interface ExplainOptions extends InputOptions, KubeOptions, Partial<RequestOptions> {
  readonly output: 'text' | 'json';
}

type Reporter = (engine: Engine) => Promise<Report>;

/** The exit code is that of the report, or 2 if nothing was rendered. */
export async function explain(object: string | undefined, options: ExplainOptions): Promise<void> {
  const config = loadCommandConfig(options.config);
  const reporter = reporterFor(object, options, config);
  const run = (cluster: OfflineCluster): Promise<number> =>
    withEngine({ ...options, config, cluster }, (engine) => print(engine, reporter, options.output));
  process.exitCode = (await withObjects(options, config, run)).result;
}

/** Throws UsageError. */
function reporterFor(object: string | undefined, options: ExplainOptions, config: RenderConfig): Reporter {
  const { url } = options;
  if (url !== undefined) {
    if (object !== undefined) throw new UsageError('pass either an object or --url, not both');
    const request = parseRequest({ ...options, url });
    return (engine) => reportOnRequest(engine, request);
  }
  if (object === undefined) throw new UsageError('pass an object, such as ingresses/shop/web, or --url URL');
  if (/^https?:\/\//i.test(object)) throw new UsageError('to explain a request, pass its URL with --url');
  const misplaced = (['method', 'header', 'source'] as const).find((name) => options[name] !== undefined);
  if (misplaced !== undefined) throw new UsageError(`--${misplaced} needs --url`);
  const ref = parseObject(object, config.watchedResources, options.namespace);
  return (engine) => reportOnObject(engine, ref);
}

async function print(engine: Engine, reporter: Reporter, output: ExplainOptions['output']): Promise<number> {
  const { problem, result } = engine;
  if (result === 'failed') {
    process.stderr.write(`error: there is nothing to explain: ${problem ?? 'the render failed'}\n`);
    return 2;
  }
  if (problem !== undefined) process.stderr.write(`warning: this configuration has not passed the check: ${problem}\n`);
  const { json, lines, exitCode } = await reporter(engine);
  process.stdout.write(`${output === 'json' ? printableJson(json) : lines.join('\n')}\n`);
  return exitCode;
}
