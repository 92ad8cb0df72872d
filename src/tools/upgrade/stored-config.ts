// New servers fall back on the configuration that the install has accepted, and compare their routes with its routes.
import { type ConfigSource, parseConfigSource } from '../../app/accepted/config-source.js';
import { apiClient, type KubeOptions } from '../../app/startup/kube-options.js';
import { hasStatus } from '../../cluster/client/api-error.js';
import { ConfigError } from '../../config/render-config.js';
import { SHIPPED_CURRENT } from '../../config/schema/schema.js';
import { messageOf } from '../../util/system-error.js';
import { UsageError } from '../../util/usage-error.js';
import { findInstall, Install } from '../live/install.js';

const UPGRADE_STEP =
  'Correct it on the running release first, and upgrade once the servers use the corrected one. ' +
  `If it overrides shipped templates: on release 0.7.0, set extends: ${SHIPPED_CURRENT} and correct the overrides, then upgrade.`;

/** Returns the exit code: 1 if this release refuses that configuration. Throws UsageError if it cannot be read. */
export async function checkStoredConfig(
  options: KubeOptions & { readonly installNamespace?: string | undefined },
): Promise<number> {
  const client = await apiClient(options);
  try {
    const namespace = options.installNamespace ?? (await findInstall(client));
    const source = namespace === undefined ? undefined : await storedSource(new Install(client, namespace));
    if (source === undefined) {
      process.stdout.write('No install has stored a configuration.\n');
      return 0;
    }
    parseConfigSource(source);
    process.stdout.write('This release accepts the configuration in use.\n');
    return 0;
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    process.stdout.write(`This release refuses the configuration in use:\n${error.message}\n${UPGRADE_STEP}\n`);
    return 1;
  } finally {
    await client.close();
  }
}

async function storedSource(install: Install): Promise<ConfigSource | undefined> {
  try {
    return await install.acceptedSource();
  } catch (error) {
    if (hasStatus(error, 404)) return undefined;
    throw new UsageError(`cannot read the configuration in use: ${messageOf(error)}`);
  }
}
