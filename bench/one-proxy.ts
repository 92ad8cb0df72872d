// For benchmarks that send traffic through one proxy thread with a fixed configuration.
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { CLI } from '../test/support/project.js';
import type { Manifest } from './data.js';
import { trafficConfig } from './tls/live-cluster.js';
import { manifestDirectory, temporaryDirectory } from './tls/server.js';
import { runWrk } from './wrk.js';

/** Returns the directory of the output. */
export function renderedProxy(objects: readonly object[], extraContext: object, program = CLI): string {
  const output = join(temporaryDirectory().path, 'output');
  const resources = manifestDirectory(objects as Manifest[]);
  const config = trafficConfig({ nbthread: 1, ...extraContext });
  execFileSync(process.execPath, [program, 'render', '--config', config, '--resources', resources, '-o', output]);
  return output;
}

/** Requests per second. Rejects if one fails. */
export async function wrkRate(
  port: number,
  headers: readonly string[],
  options: readonly string[] = [],
): Promise<number> {
  const headerOptions = headers.flatMap((header) => ['-H', header]);
  const { perSecond } = await runWrk(`http://127.0.0.1:${port}/a`, [...headerOptions, ...options]);
  return perSecond;
}
