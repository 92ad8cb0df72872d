import { ignoreMissing } from '../../cluster/client/api-error.js';
import { objectPath } from '../../cluster/client/object-path.js';
import { adoptedGrants, type Grants, HOST_OWNERSHIP } from '../../config/shipped-contract.js';
import { valueAt } from '../../config/schema/schema-issues.js';
import type { Install } from '../live/install.js';
import type { Problem } from './report.js';

export interface AdoptionFindings {
  readonly adoptedHosts: Grants;
  readonly problems: readonly Problem[];
}

/** An install with the marker has a list in every mode, so this needs no permission to read the configuration. */
export async function adoptionFindings(install: Install, hasPublished: boolean): Promise<AdoptionFindings> {
  const read = await install.attempt('the adopted hosts', () =>
    Promise.all(NAMES.map((name) => configMap(install, name))),
  );
  const [marker, list] = read ?? [];
  const covered = valueAt(list, ['metadata', 'annotations', HOST_OWNERSHIP.coveredInstall]);
  const isStored = list !== undefined && (covered === undefined || covered === valueAt(marker, ['metadata', 'uid']));
  const isMissing = hasPublished && marker !== undefined && !isStored;
  const problem = {
    subject: `ConfigMap ${install.namespace}/${HOST_OWNERSHIP.list}`,
    type: 'not stored',
    cause:
      'the leader has not written the list of adopted hosts, so an object that is stored without a review can share any host',
    fix: 'search the leader\'s log for "resource not applied"; the servers need the permissions of this release for ConfigMaps',
  };
  return { adoptedHosts: adoptedGrants(list), problems: isMissing ? [problem] : [] };
}

const NAMES = [HOST_OWNERSHIP.marker, HOST_OWNERSHIP.list];

function configMap({ client, namespace }: Install, name: string): Promise<unknown> {
  const path = objectPath({ apiVersion: 'v1', resource: 'configmaps' }, namespace, name);
  return client.json({ path }).catch(ignoreMissing);
}
