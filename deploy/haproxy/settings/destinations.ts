import { isCidr } from 'rendergate';
import type { ExtraContext } from '../common/settings.js';
import { BOOLEAN, type Check, readFields } from './fields.js';

const NETWORK: Check = [isCidr, 'give an IP address or a CIDR range'];

export function checkDestinations({ destinations }: ExtraContext): void {
  readFields('destinations', destinations, {
    requireGrants: BOOLEAN,
    deniedNetworks: { each: NETWORK },
    exemptNetworks: { each: NETWORK },
  });
}
