import { type KubeOptions, readsCluster, withClusterCopy } from '../cluster-copy.js';
import { loadCommandConfig } from '../command-config.js';
import type { RenderConfig } from '../../config/render-config.js';
import { IngressClasses } from '../../input/ingress-classes.js';
import type { InputOptions } from '../../input/options.js';
import { configForInput } from '../../input/gateway/opt-in.js';
import { assertOneStdin } from '../../input/read-input.js';
import { loadResources } from '../../input/resources.js';
import { assess } from './assess.js';
import { type Controller, controllersInCluster, controllersInFile } from './controller.js';
import { type Report, reportJson, reportText } from './report.js';

export interface MigrateOptions extends InputOptions, KubeOptions {
  readonly output: 'text' | 'json';
  readonly configmap?: string;
}

interface Assessment {
  readonly report: Report;
  readonly isComplete: boolean;
}

export async function migrate(options: MigrateOptions): Promise<void> {
  const config = loadCommandConfig(options.config);
  const classes = new IngressClasses(config, options.ingressClass);
  const { configmap, namespace, resources } = options;
  assertOneStdin([...new Set(resources), configmap ?? '']);
  const controllers = configmap === undefined ? undefined : await controllersInFile(configmap, namespace);
  const read = readsCluster(options) ? fromCluster : fromManifests;
  const { report, isComplete } = await read(options, config, classes, controllers);
  process.stdout.write(options.output === 'json' ? reportJson(report) : reportText(report));
  if (!isComplete) process.stderr.write('error: the report is incomplete because some objects could not be read\n');
  process.exitCode = isComplete ? Number(report.ingresses.some(({ status }) => status === 'blocked')) : 2;
}

async function fromManifests(
  options: MigrateOptions,
  config: RenderConfig,
  classes: IngressClasses,
  controllers: readonly Controller[] = [],
): Promise<Assessment> {
  // Ingresses of other classes are the subject here, so the summary must not list them as skipped.
  const everyClass = { assumed: () => classes.assumed(), whyNotServed: () => undefined };
  const { cluster, summary } = loadResources(options, configForInput(options, config), everyClass);
  const report = await assess({ ...options, config, cluster }, classes, controllers);
  summary.print();
  return { report, isComplete: !summary.has('unreadable', 'omitted', 'link') };
}

function fromCluster(
  options: Omit<MigrateOptions, 'resources'>,
  config: RenderConfig,
  classes: IngressClasses,
  given: readonly Controller[] | undefined,
): Promise<Assessment> {
  return withClusterCopy(options, config, async (cluster, client) => {
    cluster.apply(classes.assumed());
    const controllers = given ?? (await controllersInCluster(client));
    const report = await assess({ ...options, config, cluster }, classes, controllers);
    return { report, isComplete: cluster.errors.size === 0 };
  });
}
