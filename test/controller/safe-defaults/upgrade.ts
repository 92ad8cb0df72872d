import { openCluster, stored } from '../cluster.js';

export function withAlias(object: object): object {
  const { kind, type } = object as { kind: string; type?: string };
  return kind === 'Secret' && type === 'Opaque' ? { ...stored(object), alias: 'referencedSecrets' } : object;
}

/** What the upgrade check is told, by the name of the object. */
export async function upgradeReports(
  objects: readonly object[],
  settings: object = {},
): Promise<Record<string, string>> {
  const cluster = await openCluster(objects.map(withAlias), { ...settings, upgradeFrom: '0.7.0' });
  await cluster.files();
  await cluster.close();
  const reports = cluster.events.filter(({ reason }) => reason.endsWith('ByUpgrade'));
  return Object.fromEntries(
    reports.map(({ reason, message }) => [/\/([^:]*)/.exec(message)?.[1] ?? '', reason.replace('ByUpgrade', '')]),
  );
}
