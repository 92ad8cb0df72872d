// The plan of `diff` as a part of the chart's upgrade check (docs/guides/upgrade.md#the-upgrade-check).
import { parseAllDocuments } from 'yaml';
import { apiClient, type KubeOptions } from '../../app/startup/kube-options.js';
import { readOrThrow } from '../../config/source/read-files.js';
import type { Manifest } from '../../install/manifest.js';
import { isRecord } from '../../util/is-record.js';
import { UsageError } from '../../util/usage-error.js';
import { formatReport } from '../diff/format.js';
import { fromChart } from '../diff/plan/configurations.js';
import { rendersAlike } from '../diff/plan/inputs.js';
import { liveInputs } from '../diff/plan/live-inputs.js';
import { planReport } from '../diff/plan/plan.js';
import type { FullReport } from '../diff/report.js';

export interface LostRoutesOptions extends KubeOptions {
  readonly config: string;
  readonly installNamespace?: string | undefined;
  readonly checkerSocket?: string | undefined;
}

/** Returns the exit code: 1 if the upgrade must not be applied, and 2 if that is unknown. */
export async function checkLostRoutes(options: LostRoutesOptions, chartObjects: string): Promise<number> {
  const next = fromChart(options.config, readObjects(chartObjects));
  const client = await apiClient(options);
  try {
    const inputs = await liveInputs(client, options, next);
    if (rendersAlike(inputs)) {
      process.stdout.write('The upgrade changes neither the configuration, nor a class or the Gateway.\n');
      return 0;
    }
    const report = await planReport(inputs, { failOn: [], checkerSocket: options.checkerSocket });
    const sections = formatReport(report, 'text').trimEnd().split('\n\n');
    // The chart's hook shows the last section as the cause.
    const title = report.hold?.state === 'held' ? 'Hold:' : 'Verdict:';
    const rank = (section: string): number => Number(section.startsWith(title));
    process.stdout.write(`${sections.toSorted((a, b) => rank(a) - rank(b)).join('\n\n')}\n`);
    return exitCodeOf(report);
  } finally {
    await client.close();
  }
}

/** A loss is certain even if something could not be read. A refusal can then come from what is missing. */
function exitCodeOf({ hold, verdict }: FullReport): number {
  if (hold?.state === 'held' || verdict === 'denied') return 1;
  return verdict === 'unjudged' ? 2 : 0;
}

function readObjects(file: string): readonly Manifest[] {
  return parseAllDocuments(readOrThrow(file)).flatMap((document) => {
    const value: unknown = document.errors.length === 0 ? document.toJS() : undefined;
    if (value === null) return [];
    if (isRecord(value) && typeof value['kind'] === 'string' && isRecord(value['metadata'])) return value as Manifest;
    throw new UsageError(`${file} has a document that is no Kubernetes object; pass the output of helm template`);
  });
}
