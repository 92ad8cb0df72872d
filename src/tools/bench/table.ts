import { dump } from 'js-yaml';
import { singleLine } from '../../input/summary.js';
import type { Comparison } from './compare.js';
import { MEMORY, type Report, TIMINGS } from './report.js';

const MAX_ROWS = 10;

const LABELS: Readonly<Record<(typeof TIMINGS)[number] | (typeof MEMORY)[number], string>> = {
  cold: 'Cold render',
  unchanged: 'Unchanged render',
  oneChange: 'One-change render',
  review: 'Review, with its check',
  scopedCheck: 'Scoped check',
  fullCheck: 'Full check',
  heapMiB: 'Render heap',
  residentMiB: 'Resident',
  peakResidentMiB: 'Peak resident',
  outputMiB: 'Rendered files',
  haproxyWorkerMiB: 'HAProxy worker (estimated)',
};

type Lines = readonly string[];

export function formatReport(report: Report, comparison?: Comparison): string {
  const { environment, workload, memory } = report;
  const sections: readonly Lines[] = [
    [
      `${workload.objects} objects, ${workload.instances} instances; changed resource: ${workload.changed ?? 'none'}`,
      `rendergate ${environment.rendergate}, Node ${environment.node}, ${environment.cores} x ${environment.cpu}`,
    ],
    timingTable(report),
    table(
      ['MEMORY', 'MiB'],
      MEMORY.map((name) => [LABELS[name], fixed(memory[name])]),
    ),
    componentTable(report),
    sharedReadTable(report),
    comparison === undefined ? [] : comparisonTable(comparison),
    [...report.notes, ...(comparison?.notes ?? [])].map((note) => `Note: ${note}`),
    [
      '# Suggested chart values. Add memory for traffic to HAProxy.',
      ...dump(report.suggestedValues, { flowLevel: 3 }).trimEnd().split('\n'),
    ],
  ];
  return sections
    .filter((lines) => lines.length > 0)
    .map((lines) => `${lines.map(singleLine).join('\n')}\n`)
    .join('\n');
}

function timingTable({ timings }: Report): Lines {
  const rows = TIMINGS.map((name) => {
    const { medianMs, p95Ms, executed = '-', samples = 0 } = timings[name] ?? {};
    return [LABELS[name], fixed(medianMs), fixed(samples > 1 ? p95Ms : undefined), `${executed}`, `${samples}`];
  });
  return table(['TIME', 'MEDIAN ms', 'P95 ms', 'EXECUTED', 'SAMPLES'], rows);
}

function componentTable({ components }: Report): Lines {
  const total = components.reduce((sum, { coldMs }) => sum + coldMs, 0) || 1;
  const rows = components.map(({ name, instances, coldMs }) => [
    name,
    `${instances}`,
    fixed(coldMs),
    `${Math.round((100 * coldMs) / total)}%`,
  ]);
  return table(['COSTLIEST COMPONENTS', 'INSTANCES', 'COLD ms', 'SHARE'], rows, MAX_ROWS);
}

function sharedReadTable({ sharedReads }: Report): Lines {
  if (sharedReads.length === 0) return ["No input is read by a large share of a component's instances."];
  const rows = sharedReads.map(({ component, input, readers, instances }) => [
    `${component}: ${input}`,
    `${readers} of ${instances}`,
  ]);
  return table(['SHARED READS', 'ONE CHANGE RE-RUNS'], rows, 3 * MAX_ROWS);
}

function comparisonTable({ differences }: Comparison): Lines {
  const rows = differences.map(({ metric, before, after, changePercent: change }) => [
    metric,
    `${before ?? '-'}`,
    `${after ?? '-'}`,
    change === null ? '-' : `${change > 0 ? '+' : ''}${Math.round(change)}%`,
  ]);
  return table(['COMPARISON', 'BEFORE', 'NOW', 'CHANGE'], rows);
}

function fixed(value: number | undefined): string {
  return value?.toFixed(value < 10 ? 2 : 0) ?? '-';
}

/** Aligns the first column left and the others right. */
function table(header: Lines, rows: readonly Lines[], limit: number = rows.length): Lines {
  const shown = [header, ...rows.slice(0, limit)];
  const widths = header.map((_, at) => Math.max(...shown.map((row) => row[at]?.length ?? 0)));
  const lines = shown.map((row) =>
    row.map((cell, at) => (at === 0 ? cell.padEnd(widths[at] ?? 0) : cell.padStart(widths[at] ?? 0))).join('   '),
  );
  return rows.length > limit ? [...lines, `and ${rows.length - limit} more in --output json`] : lines;
}
