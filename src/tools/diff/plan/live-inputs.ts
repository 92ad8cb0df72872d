import { isDeepStrictEqual } from 'node:util';
import { acceptedDigestOf } from '../../../app/accepted/config-digest.js';
import type { ConfigSource } from '../../../app/accepted/config-source.js';
import type { ApiClient } from '../../../cluster/client/api-client.js';
import { objectPath } from '../../../cluster/client/object-path.js';
import type { RenderConfig } from '../../../config/render-config.js';
import { valueAt } from '../../../config/schema/schema-issues.js';
import { API_VERSION } from '../../../config/schema/schema.js';
import { CONFIG_FOLDER, CONFIG_MAP } from '../../../install/config-map.js';
import { UsageError } from '../../../util/usage-error.js';
import { copyCluster } from '../../cluster-copy.js';
import { findInstall, Install, NO_INSTALL } from '../../live/install.js';
import { SnapshotReader } from '../../live/object-reader.js';
import { fromFile, fromInstall, fromObject, type GivenConfiguration } from './configurations.js';
import type { PlanInputs } from './inputs.js';
import { serviceEditsIn } from './install-edits.js';
import type { PlanOptions } from './options.js';
import { applyEdit, routingEditsIn, withoutAuto } from './routing-objects.js';

type LiveOptions = Pick<
  PlanOptions,
  'config' | 'values' | 'fullname' | 'installNamespace' | 'namespace' | 'ingressClass'
>;

const OTHER_OBJECTS =
  "of the install's other objects, only the classes, the Gateway and the fields that the values set in Services were compared; not the image, Pods or permissions";
const NEW_NAMESPACES =
  'the objects of newly watched namespaces were not read, because the permission comes with the upgrade';

/**
 * The configuration that the install has accepted, the user's new one, and the cluster's objects. Throws UsageError.
 * @param fromChart The new configuration, if the chart's upgrade check runs this with the permissions of the old one.
 */
export async function liveInputs(
  client: ApiClient,
  options: LiveOptions,
  fromChart?: GivenConfiguration,
): Promise<PlanInputs> {
  const namespace = options.installNamespace ?? (await findInstall(client));
  if (namespace === undefined) throw new UsageError(NO_INSTALL);
  const install = new Install(client, namespace);
  const { gaps } = install;
  const accepted = await install.acceptedConfig();
  if (accepted === undefined)
    throw new UsageError(
      `${[...gaps].join('; ')}. The comparison needs a running install in the namespace ${namespace}, and permission to read its Secrets; without them, compare on manifests with --resources`,
    );
  const quarantine = await install.quarantine();

  const scope = {
    namespace,
    userNamespace: options.namespace ?? client.namespace,
    gaps,
    reader: new SnapshotReader(client),
  };
  const old = { ...accepted, cluster: await copyCluster(client, accepted.config, options, scope) };
  // Only the new configuration can need a permission that comes with the upgrade.
  if (fromChart !== undefined && gaps.size > 0) throw new UsageError([...gaps].join('; '));
  const given = fromChart ?? (await newConfiguration(install, old, options));
  const listed = fromChart === undefined ? given.config : withinNamespacesOf(old.config, given.config);
  const next = { ...given, cluster: await copyCluster(client, listed, options, scope) };

  const { installed } = next;
  const routingEdits = installed === undefined ? [] : routingEditsIn(old, namespace, installed);
  const applied = routingEdits.map((edit) => ({ ...edit, applied: applyEdit(next, edit.before, edit.after) }));
  const isWidened = !isDeepStrictEqual(listed.watchedResources, given.config.watchedResources);
  return {
    old,
    next,
    live: {
      quarantine,
      acceptedDigest: await annotatedDigest(install, next.source.kind === 'object' ? old.source : next.source),
    },
    edits: [...applied, ...(await serviceEditsIn(install, installed ?? []))],
    gaps,
    notes: [...(installed && !fromChart ? [OTHER_OBJECTS] : []), ...(isWidened ? [NEW_NAMESPACES] : [])],
    assumed: [],
  };
}

/** Only an object that the old configuration watches can lose routes. */
export function withinNamespacesOf(old: RenderConfig, next: RenderConfig): RenderConfig {
  const watchedResources = next.watchedResources.map((watch) => {
    const readable = old.watchedResources.find(({ alias }) => alias === watch.alias)?.namespaces;
    if (readable === undefined) return watch;
    return { ...watch, namespaces: (watch.namespaces ?? readable).filter((one) => readable.includes(one)) };
  });
  return { ...next, watchedResources };
}

/** A RenderConfig reaches the servers in the same way as the current one did. */
async function newConfiguration(
  install: Install,
  old: PlanInputs['old'],
  options: LiveOptions,
): Promise<GivenConfiguration> {
  const { config, values, fullname } = options;
  const current = old.source;
  const isMounted = current.kind === 'files' && current.file.startsWith(`${CONFIG_FOLDER}/`);
  if (values === undefined && !isMounted) return current.kind === 'object' ? fromObject(config) : fromFile(config);
  const printedFullname = await install.printedFullname();
  const isHelm = printedFullname === undefined;
  return fromInstall({
    namespace: install.namespace,
    config,
    values,
    fullname,
    currentFullname: printedFullname,
    resolveAuto: isHelm ? (given, name) => withoutAuto(given, name, old) : undefined,
  });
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
