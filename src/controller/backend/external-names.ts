// The servers of an ExternalName Service. None connects to an address before a rule has tested it, so a new DNS answer
// cannot get between the test and the connection.
//
// - HAProxy resolves the name for servers that get no requests, and gives each another address.
// - Each of those has a slot: a server to which a request copies the address once it is permitted. HAProxy balances,
//   retries and ejects among the slots as among endpoints. They need Lua.
// - One more server connects to the request's destination, which a rule sets to one of the addresses and tests. It takes
//   the requests while no slot does.
import { type SafeText, text } from 'rendergate';
import type { ExtraContext } from '../common/settings.js';
import { UNREACHABLE } from './destinations.js';
import type { Server } from './model.js';

export const EXTERNAL_NAME_SCRIPT = 'external-name.lua';

declare module '../common/cells.js' {
  interface Cells {
    'external-names': { script: string };
  }
}

/** external-name.lua has their number, and the names of the servers. */
export function slotsOf({ lua }: ExtraContext): number[] {
  return lua ? [1, 2, 3, 4] : [];
}

/**
 * src/config/shipped-contract.ts has this form too. It ends with a port that nothing listens on. The further ones name
 * the Service's port, so that only a reload replaces the slots that the script fills.
 */
export function resolvingServerName({ address }: Server, slot: number): string {
  const [host, port] = address.split(':');
  return slot === 1 ? `dns_${host}:1` : `dns_${slot}:${port}_${host}:1`;
}

/** Session cookies are derived from the address, so each empty slot has its own. */
export function emptySlot({ address }: Server, slot: number): Server {
  return { name: `address-${slot}_${address}`, address: `${UNREACHABLE}:${slot}` };
}

/** The name that HAProxy resolves for the server, if it has one. */
export function externalHostOf({ address, resolvePrefer }: Server): string | undefined {
  return resolvePrefer && address.replace(/:\d+$/, '');
}

/** The address in a server line. HAProxy replaces 0.0.0.0 with the request's destination. */
export function connectAddressOf({ address, resolvePrefer }: Server): string {
  return resolvePrefer ? address.replace(/^.*:/, '0.0.0.0:') : address;
}

/** Makes the server's present address the request's destination. The backend needs the `destinationAcls`. */
export function destinationRules({ lua }: ExtraContext, server: Server): SafeText {
  const host = externalHostOf(server) ?? '';
  const lookUp = lua
    ? text`  tcp-request content set-dst lua.server_address(${server.address})\n`
    : text`  tcp-request content unset-var(txn.destination)
  tcp-request content do-resolve(txn.destination,cluster,${server.resolvePrefer ?? ''}) str(${host})
  tcp-request content set-dst var(txn.destination)\n`;
  return text`  tcp-request content set-dst ipv4(${UNREACHABLE})
${lookUp}  tcp-request content set-dst ipv4(${UNREACHABLE}) if ${isRefused(server)}\n`;
}

/** A condition on the request's destination. */
export function isRefused({ isInCluster }: Server): SafeText {
  return isInCluster ? text`dst_reserved !dst_exempt` : text`dst_reserved !dst_exempt || dst_denied`;
}
