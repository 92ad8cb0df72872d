// The form of `diff` that compares two configurations for the same objects (docs/guides/configure.md#see-it-first).
import { configDigest } from '../../../app/accepted/config-digest.js';
import { apiClient, readsCluster } from '../../../app/startup/kube-options.js';
import { API_VERSION, KIND } from '../../../config/schema/schema.js';
import { examples } from '../../../input/summary.js';
import type { Reload } from '../../offline/reload.js';
import { guardStderr } from '../../review/github.js';
import { withWiderLists } from '../access-edits.js';
import { combine } from '../combine.js';
import { printReport } from '../diff.js';
import { findingsOf } from '../findings.js';
import { withMoves } from '../moves.js';
import {
  blindGateErrors,
  type ChangeResult,
  type DiffReport,
  failuresOf,
  type FullReport,
  type Hold,
  impactReportOf,
  verdictOf,
} from '../report.js';
import { coverageOf } from './coverage.js';
import { holdOf } from './hold.js';
import { hasSameConfiguration, type PlanInputs, rendersAlike } from './inputs.js';
import { liveInputs } from './live-inputs.js';
import { offlineInputs } from './offline-inputs.js';
import type { PlanOptions } from './options.js';
import { renderBoth, type Rendered } from './renders.js';

type ReportOptions = Pick<PlanOptions, 'failOn' | 'accept'> & { readonly checkerSocket?: string | undefined };

const KEPT: Reload = { action: 'none', reason: 'The servers keep the old configuration.', commands: [] };

export async function plan(options: PlanOptions): Promise<void> {
  guardStderr();
  if (!readsCluster(options)) return printPlan(await offlineInputs(options), options);
  const client = await apiClient(options);
  try {
    await printPlan(await liveInputs(client, options), options);
  } finally {
    await client.close();
  }
}

async function printPlan(inputs: PlanInputs, options: PlanOptions): Promise<void> {
  printReport(await planReport(inputs, options), options.output);
}

export async function planReport(inputs: PlanInputs, options: ReportOptions): Promise<FullReport> {
  const digest = configDigest(inputs.next.source);
  const report = reportOf(inputs, await renderBoth(inputs, options.checkerSocket), options);
  // An unseen change with other values is another finding.
  const unevaluated = report.coverage.unseen.map(({ subject, reason }) => {
    const content = inputs.edits.find((edit) => edit.subject === subject)?.after ?? digest;
    return { subject, reason, content };
  });
  const findings = findingsOf(report, { unevaluated: [], all: new Map() }, { unevaluated, all: new Map() });
  const compared = { report: { name: 'configuration', ...report }, findings };
  return combine([compared], { unaffected: [], files: [], accept: options.accept ?? [] });
}

function reportOf(inputs: PlanInputs, rendered: Rendered, { failOn }: ReportOptions): DiffReport {
  const isUnchanged = hasSameConfiguration(inputs);
  const { impacts, isDeclared, reload } =
    rendered.kind === 'compared' ? rendered : { impacts: [], isDeclared: true, reload: KEPT };
  const impact = impactReportOf(withMoves(impacts).map(withWiderLists), isDeclared);
  const coverage = coverageOf(inputs, rendered, isUnchanged);
  const hold = holdOf(inputs, rendered);
  const changes = rendersAlike(inputs) ? [] : [changeOf(inputs, rendered, hold)];
  const errors = [...inputs.gaps, ...(isDeclared ? [] : blindGateErrors(inputs.next.config, failOn))];

  const notes = [...inputs.notes, ...rendered.notChecked];
  const assumed = [...new Set([...inputs.assumed, ...rendered.assumed])];
  if (assumed.length > 0) notes.push(`assumed to exist: ${examples(assumed, 3)}`);
  if (!isUnchanged && inputs.next.digestDoubt !== undefined)
    notes.push(`Helm may write another configuration than this one: ${inputs.next.digestDoubt}`);

  const verdict = verdictOf(changes, errors);
  const failedOn = failuresOf(failOn, { impact, coverage, reload });
  return {
    controller: 'rendergate',
    verdict,
    errors,
    notes,
    coverage,
    changes,
    deleted: [],
    impact,
    reload,
    hold,
    failedOn,
  };
}

/** It is denied if the servers would not use it. */
function changeOf({ next: { config } }: PlanInputs, rendered: Rendered, { state, losses }: Hold): ChangeResult {
  const object = { apiVersion: API_VERSION, kind: KIND, namespace: '', name: config.name };
  const change = { object, operation: 'UPDATE', warnings: config.warnings ?? [] } as const;
  if (rendered.kind === 'refused') return { ...change, verdict: 'denied', code: 400, message: rendered.message };
  if (state !== 'held') return { ...change, verdict: 'allowed', code: 200, message: '' };
  const losers = [...new Set(losses.map((loss) => loss.object))];
  return { ...change, verdict: 'denied', code: 400, message: `these would lose routes: ${examples(losers, 3)}` };
}
