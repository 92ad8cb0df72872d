import { type KubeOptions, readsCluster, withClusterCopy } from '../cluster-copy.js';
import { loadCommandConfig } from '../command-config.js';
import type { RenderConfig } from '../../config/render-config.js';
import { IngressClasses } from '../../input/ingress-classes.js';
import type { InputOptions } from '../../input/options.js';
import { configForInput } from '../../input/gateway/opt-in.js';
import { loadResources } from '../../input/resources.js';
import { assess } from './assess.js';
import { type IngressReport, reportJson, reportText } from './report.js';

export interface MigrateOptions extends InputOptions, KubeOptions {
  readonly output: 'text' | 'json';
}

interface Assessment {
  readonly reports: readonly IngressReport[];
  readonly isComplete: boolean;
}

export async function migrate(options: MigrateOptions): Promise<void> {
  const config = loadCommandConfig(options.config);
  const classes = new IngressClasses(config, options.ingressClass);
  const { reports, isComplete } = await (readsCluster(options) ? fromCluster : fromManifests)(options, config, classes);
  process.stdout.write(options.output === 'json' ? reportJson(reports) : reportText(reports));
  if (!isComplete) process.stderr.write('error: the report is incomplete because some objects could not be read\n');
  process.exitCode = isComplete ? Number(reports.some(({ status }) => status === 'blocked')) : 2;
}

async function fromManifests(
  options: MigrateOptions,
  config: RenderConfig,
  classes: IngressClasses,
): Promise<Assessment> {
  // Ingresses of other classes are the subject here, so the summary must not list them as skipped.
  const everyClass = { assumed: () => classes.assumed(), whyNotServed: () => undefined };
  const { cluster, summary } = loadResources(options, configForInput(options, config), everyClass);
  const reports = await assess({ ...options, config, cluster }, classes);
  summary.print();
  return { reports, isComplete: !summary.has('unreadable', 'omitted', 'link') };
}

function fromCluster(
  options: Omit<MigrateOptions, 'resources'>,
  config: RenderConfig,
  classes: IngressClasses,
): Promise<Assessment> {
  return withClusterCopy(options, config, async (cluster) => {
    cluster.apply(classes.assumed());
    const reports = await assess({ ...options, config, cluster }, classes);
    return { reports, isComplete: cluster.errors.size === 0 };
  });
}
