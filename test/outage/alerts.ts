// Evaluates the chart's alerts on the metrics of the real processes.
import { execFile } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { requireAssets } from '../e2e/setup/assets.js';
import { PROJECT_ROOT } from '../support/project.js';
import { httpGet } from './http-get.js';
import type { Install } from './install.js';
import { NAMESPACE, type Pod, PORTS } from './pods.js';

/** Values by series. */
export type Scrape = ReadonlyMap<string, string>;

const RULES = join(PROJECT_ROOT, 'deploy/chart/files/alerts.yaml');
const USED_METRICS = new Set(readFileSync(RULES, 'utf8').match(/\b(rendergate|haproxy)_\w+/g));
const TIMEOUT_MS = 2_000;
/** Longer than any alert waits. */
const MINUTES = 20;

export async function scrape({ servers, proxies }: Install): Promise<Scrape> {
  const targets = await Promise.all([
    ...[...servers, ...proxies].map((pod) => scrapeTarget(pod, PORTS.health, '/metrics')),
    ...proxies.map((pod) => scrapeTarget(pod, PORTS.haproxyStatus, '/metrics?scope=global')),
  ]);
  return new Map(targets.flat());
}

async function scrapeTarget({ name, network }: Pod, port: number, path: string): Promise<[string, string][]> {
  const { status, body } = await httpGet(`http://${network.ip}:${port}${path}`, TIMEOUT_MS);
  const target = `namespace="${NAMESPACE}",pod="${name}",instance="${network.ip}:${port}"`;
  const samples: [string, string][] = [[`up{${target}}`, status === 200 ? '1' : '0']];
  for (const [, metric = '', labels = '', value = ''] of body.matchAll(/^(\w+)(?:\{(.*)\})? ([\d.]+)$/gm)) {
    if (USED_METRICS.has(metric)) samples.push([`${metric}{${target},${labels}}`, value]);
  }
  return samples;
}

/** The alerts that would fire if `current` followed `healthy` and lasted. Each is a line with its labels. */
export async function firingAlerts({ scratch }: Install, healthy: Scrape, current: Scrape): Promise<readonly string[]> {
  const inputs = [...new Set([...healthy.keys(), ...current.keys()])].map((series) => {
    const lasting = current.has(series) ? `${current.get(series)}x${MINUTES}` : 'stale';
    return { series, values: `${healthy.get(series) ?? '_'} ${lasting}` };
  });
  // promtool prints the result of a query only if it is unexpected.
  const query = { expr: 'ALERTS{alertstate="firing"}', eval_time: `${MINUTES}m`, exp_samples: [] };
  const tests = [{ interval: '1m', input_series: inputs, promql_expr_test: [query] }];
  const file = join(scratch.path, 'alerts-test.json');
  writeFileSync(file, JSON.stringify({ rule_files: [RULES], tests }));
  return new Promise((resolve, reject) => {
    execFile(requireAssets().promtool ?? 'promtool', ['test', 'rules', file], (error, stdout, stderr) => {
      const alerts = `${stdout}${stderr}`.match(/alertname="[^}]*/g) ?? [];
      if (error !== null && alerts.length === 0) reject(new Error(`promtool failed: ${error.message}`));
      else resolve(alerts);
    });
  });
}
