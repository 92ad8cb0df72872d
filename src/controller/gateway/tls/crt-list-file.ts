// Writes the crt-list of one port from the certificates of the Gateway and its ListenerSets.
import { wildcardOf } from '../../common/hostnames.js';
import { gatewayEntryPoint } from '../../common/traffic.js';
import { certificateFile } from '../../tls/certificates.js';
import { type Holder, holderOf, type PortHolders } from '../hosts/holders.js';
import { terminatesTls } from '../listeners/protocols.js';
import { entriesForKeptHost } from './crt-list.js';
import type { Certificates, CrtListEntry, GatewayInstance, SocketRequest } from '../types.js';

interface Line extends CrtListEntry {
  holder: Holder;
}

// HAProxy reads lines of up to 2,048 words and 64 kB.
const MAX_EXCLUDED = 2000;
const MAX_EXCLUDED_LENGTH = 60000;

/**
 * @param kept The hosts that stay with a broader listener than their most specific one.
 * @returns Whether the port has a default certificate.
 */
export function publishCrtList(
  { shared, traffic, renderSubject }: GatewayInstance,
  { name, port, certificates }: SocketRequest,
  holders: PortHolders,
  kept: PortHolders,
): boolean {
  const lines = [...linesOf(certificates?.entries ?? [], holders, kept), ...linesOfKept(certificates, kept)];
  const ofAnyHost = holders.get('*')?.certificates;
  const { fallback } = (ofAnyHost?.fallback ? ofAnyHost : certificates) ?? {};
  const entryPoint = gatewayEntryPoint(renderSubject.namespace, renderSubject.name, port);
  const text = [];
  if (fallback) {
    text.push(`certs/${certificateFile(fallback.secret)} _default\n`);
    traffic.certificate({ entryPoint, host: '*', ...fallback });
  }
  const withoutEcdsa = namesWithoutEcdsa(lines);
  for (const line of lines) {
    const { secret, host, isEcdsa } = line;
    const excluded = isEcdsa ? exclusionsOf(line, withoutEcdsa.get(host) ?? []) : '';
    if (excluded === undefined) continue;
    text.push(`certs/${certificateFile(secret)} ${excluded}${host}\n`);
    traffic.certificate({ entryPoint, host, secret, names: line.names, outOfDate: line.outOfDate });
  }
  if (text.length > 0) shared.publish('crt-list', `${name}.txt`, text.join(''));
  return fallback !== undefined;
}

/** In order of precedence. A certificate is served only for the names that select a listener of its own object. */
function linesOf(own: CrtListEntry[], holders: PortHolders, kept: PortHolders): Line[] {
  const selecting = new Map([...holders, ...kept]);
  const lines: Line[] = [];
  for (const entry of own) {
    const holder = holderOf(selecting, entry.host);
    if (holder?.order === 0) lines.push({ ...entry, holder });
  }
  for (const holder of holders.values()) {
    for (const entry of holder.certificates?.entries ?? []) {
      if (holderOf(selecting, entry.host) === holder) lines.push({ ...entry, holder });
    }
  }
  return lines;
}

/** Those that `linesOf` does not have. */
function linesOfKept(own: Certificates | undefined, kept: PortHolders): Line[] {
  return [...kept].flatMap(([host, holder]) => {
    const certificates = (holder.order === 0 ? own : holder.certificates) ?? { entries: [] };
    if (!terminatesTls(holder.listener) || certificates.entries.some((entry) => entry.host === host)) return [];
    return entriesForKeptHost(certificates, host).map((entry) => ({ ...entry, holder }));
  });
}

/** By the wildcard that covers them. */
function namesWithoutEcdsa(lines: Line[]): Map<string, Line[]> {
  const seen = new Set(lines.filter(({ isEcdsa }) => isEcdsa).map(({ host }) => host));
  const names = new Map<string, Line[]>();
  for (const line of lines) {
    if (seen.has(line.host)) continue;
    seen.add(line.host);
    names.getOrInsert(wildcardOf(line.host), []).push(line);
  }
  return names;
}

/**
 * HAProxy prefers an ECDSA wildcard to an exact name with another key type, unless the wildcard's line excludes the name.
 * If not all names fit, the object with precedence keeps its certificate.
 * @returns Undefined if the wildcard has to be left out.
 */
function exclusionsOf(wildcard: Line, names: Line[]): string | undefined {
  let text = '';
  for (const [index, { host, holder }] of names.entries()) {
    if (index < MAX_EXCLUDED && text.length < MAX_EXCLUDED_LENGTH) {
      text += `!${host} `;
    } else if (holder.order < wildcard.holder.order) {
      wildcard.holder.outcome.losesCertificate = true;
      return undefined;
    } else if (holder.order > wildcard.holder.order) {
      holder.outcome.losesCertificate = true;
    }
  }
  return text;
}
