// Stand-ins for the objects that a user may not read. Without them, a render would take those objects as missing.
import type { RenderConfig } from '../config/render-config.js';
import { gatewayController, Gateways, namedOwner } from '../input/gateway/gateways.js';
import { parentsOf } from '../input/gateway/references.js';
import { classNameOf, IngressClasses, isIngress } from '../input/ingress-classes.js';
import { NAME } from '../install/manifest.js';
import type { OfflineCluster } from '../manifests/offline-cluster.js';
import type { ObjectChange } from '../render/protocol/objects.js';
import { assumeObjects } from './diff/assumed-objects.js';
import { parseStored } from './diff/stored.js';

export interface PartlyReadable extends OfflineCluster {
  /** Whether the user may not list the kind there. */
  isUnreadable(kind: string, namespace: string): boolean;
}

/** @param hasClasses The user has said which IngressClasses belong to rendergate. */
export async function standInsFor(
  cluster: PartlyReadable,
  config: RenderConfig,
  hasClasses: boolean,
): Promise<readonly ObjectChange[]> {
  const typeOf = (alias: string) => config.watchedResources.find((one) => one.alias === alias);
  const objects = cluster.objects().map(({ alias, namespace, name, text = '{}' }) => {
    const { apiVersion = '', kind = '' } = typeOf(alias) ?? {};
    return { apiVersion, kind, namespace, name, text, line: undefined };
  });
  const unique = (names: readonly (string | undefined)[]): string[] => [
    ...new Set(names.flatMap((name) => name ?? [])),
  ];
  const lacksClasses = !hasClasses && cluster.isUnreadable('IngressClass', '');
  const classes = lacksClasses ? unique(objects.filter(isIngress).map((one) => classNameOf(one) ?? NAME)) : [];
  const parents = objects.flatMap((object) => parentsOf(object, config));
  const gateway = unique(
    parents.map(({ owner, namespace, key }) =>
      owner.kind === 'Gateway' && cluster.isUnreadable('Gateway', namespace) ? key : undefined,
    ),
  );
  const own = cluster.isUnreadable('GatewayClass', '') ? objects.filter(({ kind }) => kind === 'Gateway') : [];
  const gatewayClass = unique([gateway.length > 0 ? NAME : undefined, ...own.map((one) => namedOwner(one, config))]);
  const referenced = await assumeObjects(parseStored(cluster.objects()), config, (one) =>
    cluster.isUnreadable(one.kind, one.namespace),
  );
  return [
    ...(classes.length > 0 ? new IngressClasses(config, classes).assumed() : []),
    ...(gatewayController(config) ? new Gateways(config, cluster, { gateway, gatewayClass }).assumed(objects) : []),
    ...referenced.objects,
  ];
}
