// New servers fall back on the configuration that the install has accepted, and compare their routes with its routes.
import { type ConfigSource, parseConfigSource } from '../../app/accepted/config-source.js';
import { apiClient, type KubeOptions } from '../../app/startup/kube-options.js';
import { hasStatus } from '../../cluster/client/api-error.js';
import { objectPath } from '../../cluster/client/object-path.js';
import { ConfigError } from '../../config/render-config.js';
import { SHIPPED_CURRENT } from '../../config/schema/schema.js';
import { NAME } from '../../install/manifest.js';
import { messageOf } from '../../util/system-error.js';
import { UsageError } from '../../util/usage-error.js';
import { findInstall, Install } from '../live/install.js';

const UPGRADE_STEP =
  'Correct it on the running release first, and upgrade once the servers use the corrected one. ' +
  `If it overrides shipped templates: on release 0.7.0, set extends: ${SHIPPED_CURRENT} and correct the overrides, then upgrade.`;

/** Whether this release accepts that configuration, or `none` if there is none. Throws UsageError if it cannot be read. */
export async function checkStoredConfig(
  options: KubeOptions & { readonly installNamespace?: string | undefined },
): Promise<'accepted' | 'refused' | 'none'> {
  const client = await apiClient(options);
  try {
    const namespace = options.installNamespace ?? (await findInstall(client));
    const source = namespace === undefined ? undefined : await storedSource(new Install(client, namespace));
    if (source === undefined) {
      process.stdout.write('No install has stored a configuration.\n');
      return 'none';
    }
    parseConfigSource(source);
    process.stdout.write('This release accepts the configuration in use.\n');
    return 'accepted';
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    process.stdout.write(`This release refuses the configuration in use:\n${error.message}\n${UPGRADE_STEP}\n`);
    return 'refused';
  } finally {
    await client.close();
  }
}

async function storedSource(install: Install): Promise<ConfigSource | undefined> {
  try {
    return await install.acceptedSource();
  } catch (error) {
    if (hasStatus(error, 404) || (hasStatus(error, 403) && (await isNotInstalled(install)))) return undefined;
    throw new UsageError(`cannot read the configuration in use: ${messageOf(error)}`);
  }
}

/** Before a first sync, Argo CD's hook may read only this. The permission for the Secret comes with the install. */
function isNotInstalled({ client, namespace }: Install): Promise<boolean> {
  const path = objectPath({ apiVersion: 'apps/v1', resource: 'deployments' }, namespace, NAME);
  return client.json({ path }).then(
    () => false,
    (error: unknown) => hasStatus(error, 404),
  );
}
