import { readFileSync } from 'node:fs';
import { singleLine } from '../../input/summary.js';
import { decodeText } from '../../util/decode-text.js';
import { round } from '../../util/statistics.js';
import { messageOf } from '../../util/system-error.js';
import { UsageError } from '../../util/usage-error.js';
import { type Baseline, baselineSchema, MEMORY, TIMINGS } from './report.js';

export interface Difference {
  readonly metric: string;
  /** Null if that report does not have the metric. */
  readonly before: number | null;
  readonly after: number | null;
  readonly changePercent: number | null;
}

export interface Comparison {
  readonly differences: readonly Difference[];
  /** How the conditions of the two runs differ. */
  readonly notes: readonly string[];
}

export function readBaseline(path: string): Baseline {
  const { data, error } = baselineSchema.safeParse(readJson(path));
  if (error === undefined) return data;
  const [issue] = error.issues;
  throw unusable(path, `${issue?.path.join('.') || 'the report'}: ${issue?.message}`);
}

function readJson(path: string): unknown {
  try {
    return JSON.parse(decodeText(readFileSync(path)));
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw unusable(path, messageOf(error));
    // The parser's own message quotes the file, which may be a Secret that was passed by mistake.
    throw unusable(path, `not valid JSON${/ at position \d+/.exec(error.message)?.[0] ?? ''}`);
  }
}

function unusable(path: string, cause: string): UsageError {
  return new UsageError(singleLine(`--compare ${path}: ${cause}; pass the output of "rendergate bench --output json"`));
}

export function compare(baseline: Baseline, report: Baseline): Comparison {
  const old = metricsOf(baseline);
  const current = metricsOf(report);
  const differences = [...new Set([...current.keys(), ...old.keys()])].map((metric) => {
    const before = old.get(metric) ?? null;
    const after = current.get(metric) ?? null;
    return { metric, before, after, changePercent: changePercent(before, after) };
  });
  const conditions = new Map(Object.entries({ ...baseline.environment, ...baseline.workload }));
  const notes = Object.entries({ ...report.environment, ...report.workload })
    .filter(([name, value]) => conditions.get(name) !== value)
    .map(([name, value]) => `The runs differ in "${name}": ${conditions.get(name)} before, ${value} now.`);
  return { differences, notes };
}

function changePercent(before: number | null, after: number | null): number | null {
  if (before === after) return 0;
  return before === null || after === null || before === 0 ? null : round((after / before - 1) * 100);
}

function metricsOf({ timings, memory, components }: Baseline): ReadonlyMap<string, number> {
  const metrics = new Map<string, number>();
  for (const name of TIMINGS) {
    const timing = timings[name];
    if (timing !== null) metrics.set(`${name}.medianMs`, timing.medianMs);
    if (timing?.executed !== undefined) metrics.set(`${name}.executed`, timing.executed);
  }
  for (const name of MEMORY) metrics.set(`memory.${name}`, memory[name]);
  for (const { name, coldMs } of components) metrics.set(`components.${name}.coldMs`, coldMs);
  return metrics;
}
