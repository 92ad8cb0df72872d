// The list of adopted hosts (docs/guides/host-ownership.md#adopted-hosts), as the commands read it.
import type { RenderConfig } from '../config/render-config.js';
import { valueAt } from '../config/schema/schema-issues.js';
import { adoptedGrants, type Grants, HOST_OWNERSHIP } from '../config/shipped-contract.js';
import type { Engine } from './offline/engine.js';

export function adoptsHosts({ extraContext }: RenderConfig): boolean {
  return valueAt(extraContext, [HOST_OWNERSHIP.setting, 'mode']) === 'adopt';
}

/** Manifests have no age, so a new object could count as the first on a host. With this, the list keeps each host's owner. */
export function keepingOwners(config: RenderConfig): RenderConfig {
  return adoptsHosts(config) ? { ...config, extraContext: { ...config.extraContext, keepsHostOwners: true } } : config;
}

/** The grants that keep the hosts shared which the engine's objects share. */
export async function sharedHostsOf(engine: Engine): Promise<Grants> {
  const list = (await engine.records()).find(({ name }) => name === HOST_OWNERSHIP.list);
  return adoptedGrants(JSON.parse(list?.text ?? '{}'));
}

/** The Events of the objects that are served only because the list that they would be adopted into is not stored. */
export function adoptionsOf({ events }: Engine): Engine['events'] {
  return events.filter(({ reason }) => reason === HOST_OWNERSHIP.adoptionReason);
}
