import type { KubeOptions } from '../../app/startup/kube-options.js';
import { withObjects } from '../cluster-copy.js';
import { loadCommandConfig } from '../command-config.js';
import { IngressClasses } from '../../input/ingress-classes.js';
import type { InputOptions } from '../../input/options.js';
import { configForInput } from '../../input/gateway/opt-in.js';
import { assertOneStdin } from '../../input/read-input.js';
import { loadResources } from '../../input/resources.js';
import { assess } from './assess.js';
import { controllersInCluster, controllersInFile } from './controller.js';
import { reportJson, reportText } from './report.js';

export interface MigrateOptions extends InputOptions, KubeOptions {
  readonly output: 'text' | 'json';
  readonly configmap?: string;
}

export async function migrate(options: MigrateOptions): Promise<void> {
  const config = loadCommandConfig(options.config);
  const classes = new IngressClasses(config, options.ingressClass);
  const { configmap, namespace, resources } = options;
  assertOneStdin([...new Set(resources), configmap ?? '']);
  const given = configmap === undefined ? undefined : await controllersInFile(configmap, namespace);
  // Ingresses of other classes are the subject here, so the summary must not list them as skipped.
  const everyClass = { assumed: () => classes.assumed(), whyNotServed: () => undefined };
  const { result: report, isComplete } = await withObjects(
    options,
    config,
    async (cluster, client) => {
      const controllers = given ?? (client === undefined ? [] : await controllersInCluster(client));
      return assess({ ...options, config, cluster }, classes, controllers);
    },
    () => loadResources(options, configForInput(options, config), everyClass),
  );
  process.stdout.write(options.output === 'json' ? reportJson(report) : reportText(report));
  if (!isComplete) process.stderr.write('error: the report is incomplete because some objects could not be read\n');
  process.exitCode = isComplete ? Number(report.ingresses.some(({ status }) => status === 'blocked')) : 2;
}
