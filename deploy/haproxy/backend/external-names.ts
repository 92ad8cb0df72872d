// An ExternalName Service has two server lines. HAProxy resolves the name for one that gets no requests. A rule copies
// that address to the request's destination and tests it, and the other server connects there. So a new DNS answer
// cannot get between the test and the connection.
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

/** src/config/shipped-contract.ts has this form too. The port is one that nothing listens on. */
export function resolvingServerName(host: string): string {
  return `dns_${host}:1`;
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
export function destinationRules(
  { lua }: ExtraContext,
  ruleSet: 'http-request' | 'tcp-request content',
  server: Server,
  condition = text``,
): SafeText {
  const [rule, host] = [text([ruleSet]), externalHostOf(server) ?? ''];
  const lookUp = lua
    ? text`  ${rule} set-dst lua.server_address(${resolvingServerName(host)})${condition}\n`
    : text`  ${rule} unset-var(txn.destination)
  ${rule} do-resolve(txn.destination,cluster,${server.resolvePrefer ?? ''}) str(${host})${condition}
  ${rule} set-dst var(txn.destination)\n`;
  const isRefused = server.isInCluster ? text`dst_reserved !dst_exempt` : text`dst_reserved !dst_exempt || dst_denied`;
  return text`  ${rule} set-dst ipv4(${UNREACHABLE})${condition}
${lookUp}  ${rule} set-dst ipv4(${UNREACHABLE}) if ${isRefused}\n`;
}
