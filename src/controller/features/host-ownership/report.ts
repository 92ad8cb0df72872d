// The third stage: what follows for one object from the owners of its hosts.
import type { Rank } from '../../common/cells.js';
import { quote } from '../../common/fields.js';
import { annotationPath, type Instance, objectKey, warn } from '../../common/instance.js';
import { blocking, denialOptions } from '../../common/prerequisites.js';
import { proposeAdoption } from './adoption.js';
import { claimantOf, claimRank } from './claims.js';
import { DELEGATE_HOSTS, MAX_DELEGATIONS, readDelegations } from './delegations.js';
import { sharesListener } from './listener-claims.js';
import { describeOwners, isOwner, type Owners, ownersOf } from './owners.js';
import { publishReservations } from './reservations.js';
import { adoptsHosts, enforcesOwnership } from './settings.js';

type Reporter = Omit<Instance, 'resources' | 'traffic'>;

export function reportOwners(instance: Reporter, hosts: string[]): void {
  const { shared, extraContext } = instance;
  if (!enforcesOwnership(extraContext)) return;
  const foreign: string[] = [];
  for (const host of hosts) {
    if (adoptsHosts(extraContext)) proposeAdoption(instance, host);
    const owners = ownersOf(instance, host);
    if (!owners || !(isOwner(instance, owners) || sharesListener(instance, host, owners))) foreign.push(host);
    else if (owners.claim) shared.publish('owned', host, '');
    if (owners?.claim && foreign.at(-1) === host) guardHost(instance, host, owners, owners.claim);
  }
  if (foreign.length > 0) shared.publish('foreign hosts', claimRank(instance), foreign);
  publishReservations(instance, hosts);
  if (!instance.renderSubject.alias.endsWith('classes')) checkDelegations(instance);
}

/** Age decides who owns a host, so an old object could take one from its owner by an edit. This prevents it. */
function guardHost(instance: Reporter, host: string, owners: Owners, claim: Rank): void {
  // `migrate` stores corrected revisions of objects that already share the host.
  if (instance.extraContext.migrationReport) return;
  const { alias, namespace, name, field } = claimantOf(claim);
  const own = instance.renderSubject.namespace;
  const deny = {
    field,
    reason: `would take ${host} from the namespace ${own}, which owns it`,
    value: owners.host,
    fix: `use another host, or ask ${own} to delegate or release it`,
    prerequisite: blocking('have that applied', 'serve the host from a new object'),
    takeover: { cell: 'owned', key: host, by: { component: 'host-claims', source: alias, namespace, name } },
  };
  const message = `${objectKey(instance)}: ${host} ${describeOwners(host, owners)}`;
  instance.event('Normal', 'HostOwned', message, denialOptions(deny));
}

function checkDelegations(instance: Reporter): void {
  const { delegations, invalid } = readDelegations(instance);
  if (invalid) {
    const reason = `has an entry that is not valid: ${quote(invalid)}`;
    const expected = `up to ${MAX_DELEGATIONS} entries HOST=NAMESPACE or HOST/PATH=NAMESPACE`;
    const fix = 'write it like shop.example.com/blog=marketing';
    const deny = { field: annotationPath(DELEGATE_HOSTS), reason, expected, fix, ownChangesOnly: true };
    instance.event('Warning', 'DelegationIgnored', `${objectKey(instance)}: ${DELEGATE_HOSTS} ${reason}; ${fix}`, {
      deny,
    });
  }
  // A wildcard stands for whichever hosts the namespace owns below it.
  for (const { host } of delegations.filter((one) => !one.host.startsWith('*'))) {
    const owners = ownersOf(instance, host);
    if (owners && isOwner(instance, owners)) continue;
    warn(instance, 'DelegationIgnored', `${DELEGATE_HOSTS} has no effect on ${host}: this namespace does not own it`);
  }
}
