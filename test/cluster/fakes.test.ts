import { Random } from '../fuzz/random.js';
import { eventContract, leaseContract, objectContract, statusContract, type Stored } from './api-contract.js';
import { AppliedObjectsApi } from './apply/applied-objects-api.js';
import { EventApi } from './status/event-api.js';
import { LeaseApi } from './leader/lease-api.js';
import { StatusApi } from './status/status-api.js';

const statuses = new StatusApi();
const leases = new LeaseApi(new Random(1));

objectContract(() => new AppliedObjectsApi());
eventContract(() => new EventApi());
statusContract(
  () => statuses,
  (name) => Promise.resolve(JSON.parse(statuses.add(name).text ?? '') as Stored),
);
leaseContract(
  () => leases.clientOf('a'),
  () => (leases.lease = undefined),
);
