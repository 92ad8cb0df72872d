import { acceptedDigestOf } from '../../../app/accepted/config-digest.js';
import type { ConfigSource } from '../../../app/accepted/config-source.js';
import type { ApiClient } from '../../../cluster/client/api-client.js';
import { objectPath } from '../../../cluster/client/object-path.js';
import { valueAt } from '../../../config/schema/schema-issues.js';
import { API_VERSION } from '../../../config/schema/schema.js';
import { CONFIG_FOLDER, CONFIG_MAP } from '../../../install/config-map.js';
import { UsageError } from '../../../util/usage-error.js';
import { copyCluster } from '../../cluster-copy.js';
import { findInstall, Install, NO_INSTALL } from '../../live/install.js';
import { SnapshotReader } from '../../live/object-reader.js';
import { fromFile, fromInstall, fromObject, type GivenConfiguration } from './configurations.js';
import type { PlanInputs } from './inputs.js';
import { editsInCluster } from './install-edits.js';
import type { PlanOptions } from './options.js';

const OTHER_OBJECTS =
  "of the install's other objects, only the fields that the values set in Services and the IngressClass were compared; not the image, Pods or permissions";

/** The configuration that the install has accepted, the user's new one, and the cluster's objects. Throws UsageError. */
export async function liveInputs(client: ApiClient, options: PlanOptions): Promise<PlanInputs> {
  const namespace = options.installNamespace ?? (await findInstall(client));
  if (namespace === undefined) throw new UsageError(NO_INSTALL);
  const install = new Install(client, namespace);
  const { gaps } = install;
  const old = await install.acceptedConfig();
  if (old === undefined)
    throw new UsageError(
      `${[...gaps].join('; ')}. The comparison needs a running install in the namespace ${namespace}, and permission to read its Secrets; without them, compare on manifests with --resources`,
    );
  const next = await newConfiguration(install, old.source, options);
  const quarantine = await install.quarantine();

  const scope = { namespace, userNamespace: options.namespace ?? client.namespace, gaps };
  const reader = new SnapshotReader(client);
  const oldCluster = await copyCluster(client, old.config, options, { ...scope, reader });
  const newCluster = await copyCluster(client, next.config, options, { ...scope, reader });
  return {
    old: { ...old, cluster: oldCluster },
    next: { ...next, cluster: newCluster },
    live: {
      quarantine,
      acceptedDigest: await annotatedDigest(install, next.source.kind === 'object' ? old.source : next.source),
    },
    edits: await editsInCluster(install, next.installed ?? []),
    gaps,
    notes: next.installed === undefined ? [] : [OTHER_OBJECTS],
    assumed: [],
  };
}

/** A RenderConfig reaches the servers in the same way as the current one did. */
async function newConfiguration(
  install: Install,
  current: ConfigSource,
  options: PlanOptions,
): Promise<GivenConfiguration> {
  const { config, values, fullname } = options;
  const isMounted = current.kind === 'files' && current.file.startsWith(`${CONFIG_FOLDER}/`);
  if (values === undefined && !isMounted) return current.kind === 'object' ? fromObject(config) : fromFile(config);
  const currentFullname = fullname ?? (await install.printedFullname());
  return fromInstall({ namespace: install.namespace, config, values, fullname, currentFullname });
}

/** The acceptance on the RenderConfig of `source`, or else on the ConfigMap. */
async function annotatedDigest({ client, namespace }: Install, source: ConfigSource): Promise<string | undefined> {
  const path =
    source.kind === 'object'
      ? objectPath(
          { apiVersion: API_VERSION, resource: 'renderconfigs' },
          namespace,
          String(valueAt(source.object, ['metadata', 'name'])),
        )
      : objectPath({ apiVersion: 'v1', resource: 'configmaps' }, namespace, CONFIG_MAP);
  return acceptedDigestOf(await client.json({ path }).catch(() => undefined));
}
