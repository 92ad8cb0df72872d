import { fork } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { messageOf } from '../src/util/system-error.js';
import { withRepeat } from './comparison.js';
import { withGuard } from './guards.js';
import { chartOf } from './headline/chart.js';
import { inNetworkNamespace } from './network-namespace.js';
import { SUITES } from './suites/all.js';
import { DEFAULT_SUITES } from './suites/default.js';
import { LONG_SUITES } from './suites/long.js';
import { REPORT_SUITES } from './suites/reports.js';
import type { Suite } from './suites/suite.js';
import { crashed, isCrashed, isFailed, type Row, skipped, tableOf } from './table.js';

const HELP = `usage: npm run bench -- [--json] [--long | --only NAME] [--chart FILE [RESULT...]] [--once] [--report-only]

  --json         print a JSON list of rows {name, value, unit, bound, ok, note} and nothing else;
                 a row that did not run has ok: null and skipped: true, and a row with a separate target has target and meetsTarget
  --long         run the long suites instead of the default ones
  --only NAME    measure and print one row, or one suite
  --chart FILE   draw the comparison with Traefik into an SVG file; it runs the default suites,
                 unless RESULT names files with the output of --json
  --once         do not repeat a suite in which a row misses its bound
  --report-only  exit with 0 whatever the bounds say
  --list         print the names of all rows

Default suites: ${Object.keys(DEFAULT_SUITES).join(', ')}
Long suites: ${Object.keys(LONG_SUITES).join(', ')}
On request: ${Object.keys(REPORT_SUITES).join(', ')}

A row with an interval misses its bound only if the whole interval does, and does so again when its suite is repeated.
Exit code: 0 when every row keeps its bound, 1 when one misses it, 2 when a suite crashed.
The suites after a crashed one still run. With RENDERGATE_NO_SKIPS=1, a row that cannot run gives 2 as well.
`;

interface Options {
  readonly json: boolean;
  readonly only: string | undefined;
  readonly long: boolean;
  readonly chart: string | undefined;
  /** Files with the rows of earlier runs. */
  readonly results: readonly string[];
  readonly once: boolean;
  readonly reportOnly: boolean;
}

async function main(): Promise<number> {
  const options = readOptions();
  if (typeof options === 'number') return options;
  if (options.chart !== undefined && options.results.length > 0) {
    const saved = options.results.flatMap((file) => JSON.parse(readFileSync(file, 'utf8')) as Row[]);
    writeFileSync(options.chart, chartOf(saved));
    return 0;
  }
  const rows: Row[] = [];
  const suites = Object.entries(SUITES).filter(([name, suite]) => isWanted(name, suite, options));
  for (const [name, suite] of suites) {
    if (!options.json) process.stderr.write(`bench: ${suite.rows.join(', ')} ...\n`);
    const started = performance.now();
    const measure = async (): Promise<readonly Row[]> => (await runSuite(name, suite)).map(withGuard);
    const measured = await (options.once ? measure() : withRepeat(measure)).catch((error: unknown) =>
      suite.rows.map((row) => crashed(row, messageOf(error))),
    );
    const seconds = Math.round((performance.now() - started) / 1000);
    if (!options.json && suites.length > 1) process.stderr.write(`${tableOf(measured)}${name} took ${seconds} s\n\n`);
    rows.push(...measured);
  }
  const shown = rows.filter((row) => options.only === undefined || options.only in SUITES || row.name === options.only);
  process.stdout.write(options.json ? `${JSON.stringify(shown, undefined, 2)}\n` : tableOf(shown));
  if (rows.some(isCrashed)) return 2;
  if (options.chart !== undefined) writeFileSync(options.chart, chartOf(rows));
  if (process.env['RENDERGATE_NO_SKIPS'] === '1' && shown.some((row) => row.skipped)) return 2;
  return options.reportOnly || !shown.some(isFailed) ? 0 : 1;
}

function readOptions(): Options | number {
  const flag = { type: 'boolean', default: false } as const;
  try {
    const { values, positionals: results } = parseArgs({
      allowPositionals: true,
      options: {
        json: flag,
        long: flag,
        only: { type: 'string' },
        chart: { type: 'string' },
        once: flag,
        'report-only': flag,
        list: flag,
        help: { ...flag, short: 'h' },
      },
    });
    const names = Object.values(SUITES).flatMap((suite) => suite.rows);
    if (values.help) return printed(HELP);
    if (values.list) return printed(`${names.join('\n')}\n`);
    if (values.only !== undefined && ![...names, ...Object.keys(SUITES)].includes(values.only))
      return misused(`there is no row "${values.only}"; see --list`);
    const { json, long, only, chart, once } = values;
    if (results.length > 0 && chart === undefined) return misused('only --chart reads saved results');
    if ([long, only, chart].filter(Boolean).length > 1) return misused('use only one of --long, --only and --chart');
    return { json, long, only, chart, results, once, reportOnly: values['report-only'] };
  } catch (error) {
    return misused(error instanceof Error ? error.message : String(error));
  }
}

function printed(text: string): number {
  process.stdout.write(text);
  return 0;
}

function misused(reason: string): number {
  process.stderr.write(`error: ${reason}\n${HELP}`);
  return 2;
}

function isWanted(name: string, suite: Suite, { only, long }: Options): boolean {
  if (only === undefined) return name in (long ? LONG_SUITES : DEFAULT_SUITES);
  return only === name || suite.rows.includes(only);
}

/** Rejects when the process ends without having sent its rows. */
async function runSuite(name: string, { rows, isolated, prepare }: Suite): Promise<readonly Row[]> {
  const isolation = isolated ? inNetworkNamespace() : {};
  if (isolation === undefined) return rows.map((row) => skipped(row, 'needs root, unshare and ip'));
  const problem = await prepare?.().catch(messageOf);
  if (typeof problem === 'string') return rows.map((row) => skipped(row, problem));
  const program = fileURLToPath(new URL('./suite-process.js', import.meta.url));
  const child = fork(program, [name], { ...isolation, stdio: ['ignore', 2, 2, 'ipc'] });
  return new Promise((resolve, reject) => {
    child.once('message', (rows) => resolve(rows as readonly Row[]));
    child.once('exit', (code, signal) => reject(new Error(`benchmark ${name} ended with ${signal ?? code}`)));
  });
}

try {
  process.exitCode = await main();
} catch (error) {
  process.stderr.write(`error: ${error instanceof Error ? error.message : String(error)}\n`);
  process.exitCode = 2;
}
