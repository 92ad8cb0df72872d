// Renders on the user's machine: manifests, a configuration of the user's, and the objects of an install without reports.
import { apiClient } from '../../app/startup/kube-options.js';
import type { ApiClient } from '../../cluster/client/api-client.js';
import type { RenderConfig } from '../../config/render-config.js';
import { NAME } from '../../install/manifest.js';
import { SHIPPED_CONFIG } from '../../util/package-root.js';
import { adoptionsOf } from '../adopted-hosts.js';
import { copyCluster, withObjects } from '../cluster-copy.js';
import { loadCommandConfig } from '../command-config.js';
import { loadRenderConfig } from '../config-loader.js';
import { Engine } from '../offline/engine.js';
import { withEngine } from '../offline/with-engine.js';
import { findInstall, HiddenInstallError, Install, NO_INSTALL } from './install.js';
import { readOnlyInputs } from './read-only-inputs.js';
import { readsInstall, type ViewOptions } from './view-options.js';
import { type View, viewOfEngine } from './view.js';

export interface LocalRender extends Pick<View, 'install' | 'configuration' | 'lacksEndpoints'> {
  readonly engine: Engine;
  /** What could not be seen. Undefined for manifests that were all loaded. */
  readonly gaps: Set<string> | undefined;
  /** The default namespace of the user's context. Undefined for manifests. */
  readonly contextNamespace?: string | undefined;
}

const SHIPPED_INSTEAD = 'this is what the shipped configuration would serve';
const ASSUMED_ADOPTION = 'no permission to list the adopted hosts, so every shared host is assumed to be adopted';

/** `onConfig` may reject the configuration before any object is read. */
export async function withLocalRender<T>(
  options: ViewOptions,
  work: (render: LocalRender) => Promise<T>,
  onConfig: (config: RenderConfig) => void = () => undefined,
): Promise<T> {
  if (readsInstall(options)) {
    const client = await apiClient(options);
    return withClusterRender(client, options, work).finally(() => client.close());
  }
  const { config } = await loadCommandConfig(options);
  onConfig(config);
  const { result } = await withObjects(options, config, (cluster, client, unread) =>
    withEngine({ ...options, config, cluster }, (engine) => {
      const slices = config.watchedResources.filter(({ kind }) => kind === 'EndpointSlice');
      const hasEndpoints = client !== undefined || slices.some(({ alias }) => cluster.objectsOf(alias).length > 0);
      const lacksEndpoints = hasEndpoints ? undefined : 'not given';
      return work({ engine, gaps: unread && new Set(unread), lacksEndpoints, contextNamespace: client?.namespace });
    }),
  );
  return result;
}

/**
 * Renders the cluster's objects with the install's configuration and quarantine. It runs no checker and fetches no URL,
 * because the configuration is not the user's.
 */
export async function withClusterRender<T>(
  client: ApiClient,
  options: Pick<ViewOptions, 'namespace' | 'ingressClass' | 'installNamespace'>,
  work: (render: LocalRender) => Promise<T>,
): Promise<T> {
  const { install, gaps } = await installOf(client, options.installNamespace);
  const [accepted, stored] = await Promise.all([install?.acceptedConfig(), install?.quarantine()]);
  const config = accepted?.config ?? loadRenderConfig(SHIPPED_CONFIG).config;
  const userNamespace = options.namespace ?? client.namespace;
  const cluster = await copyCluster(client, config, options, {
    namespace: install?.namespace ?? NAME,
    userNamespace,
    gaps,
  });
  const engine = new Engine({ config, cluster, ...readOnlyInputs(stored, gaps) });
  try {
    await engine.acceptUnchecked();
    if (cluster.lacksRecords && adoptionsOf(engine).length > 0) gaps.add(ASSUMED_ADOPTION);
    const lacksEndpoints = cluster.isUnreadable('EndpointSlice', userNamespace) ? 'forbidden' : undefined;
    const about = { install: install?.namespace, configuration: accepted?.title, contextNamespace: client.namespace };
    return await work({ engine, gaps, lacksEndpoints, ...about });
  } finally {
    await engine.close();
  }
}

async function installOf(
  client: ApiClient,
  given: string | undefined,
): Promise<{ readonly install?: Install; readonly gaps: Set<string> }> {
  try {
    const namespace = given ?? (await findInstall(client));
    if (namespace === undefined) return { gaps: new Set([`${NO_INSTALL}; ${SHIPPED_INSTEAD}`]) };
    const install = new Install(client, namespace);
    return { install, gaps: install.gaps };
  } catch (error) {
    if (!(error instanceof HiddenInstallError)) throw error;
    return { gaps: new Set([`${error.message}; ${SHIPPED_INSTEAD}`]) };
  }
}

export async function viewOfRender({
  engine,
  gaps,
  install,
  configuration,
  lacksEndpoints,
}: LocalRender): Promise<View> {
  return { ...(await viewOfEngine(engine, gaps)), install, configuration, lacksEndpoints };
}
