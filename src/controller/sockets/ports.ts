import { lines, type SafeText, text } from 'rendergate';
import { classContexts, className } from '../common/extra-classes.js';
import type { IpFamily } from '../common/ip-family.js';
import type { ExtraContext } from '../common/settings.js';
import { bindLines, wholeLines } from '../settings/directives.js';
import { proxySettings } from '../settings/proxy.js';
import { ingressSocket, isTcpAddress, sharedBindLines } from './private-sockets.js';

type PortName = 'http' | 'https' | 'status';

/** A condition takes two words for each port, and HAProxy reads at most 64 words in a line. */
const MAX_COMPARED_PORTS = 30;

export function addressesOf(extraContext: ExtraContext): Record<PortName | 'offloaded', string[]> {
  const { bind, status } = proxySettings(extraContext);
  return { http: bind.http, https: bind.https, offloaded: bind.offloaded, status: [status.bind] };
}

/** The ports for Ingresses and the status. HAProxy accepts a second bind line for one, and the kernel then splits its connections. */
export function boundPorts(extraContext: ExtraContext): Set<number> {
  return portsOf(classContexts(extraContext).flatMap((context) => Object.values(addressesOf(context)).flat()));
}

export function portsOf(addresses: string[]): Set<number> {
  const ports = new Set<number>();
  for (const [, first, last = first] of addresses.join(',').matchAll(/:(\d{1,5})(?:-(\d{1,5}))?(?=,|$)/g)) {
    for (let port = Number(first); port <= Number(last); port++) ports.add(port);
  }
  return ports;
}

/** The host of an address with one port, such as `*` of `*:8080`. */
export function hostOf(address: string | undefined): string | undefined {
  return /^([\w*.:@[\]-]*):\d+$/.exec(address ?? '')?.[1];
}

/** The whole bind lines of one of the Pod's named ports. */
export function portBinds(
  extraContext: ExtraContext,
  name: PortName,
  ipFamily: IpFamily,
  options: string[] = [],
  { hasPrivateSocket = false } = {},
): SafeText {
  const addresses = addressesOf(extraContext)[name];
  const shared = hasPrivateSocket ? addresses.findIndex(isTcpAddress) : -1;
  // The name tells the rules that a connection can be handed over.
  const optionsOf = (address: string): string[] =>
    hasPrivateSocket && isTcpAddress(address) ? ['name', className(extraContext, name), ...options] : options;
  const linesOf = (address: string, at: number): SafeText =>
    at === shared
      ? sharedBindLines(extraContext, ingressSocket(extraContext, name), address, ipFamily, optionsOf(address))
      : bindLines(address, ipFamily, optionsOf(address));
  const binds = wholeLines(lines(addresses.map(linesOf)));
  const declared = declaredPortBinds(extraContext, name, (host, port) =>
    bindLines(host, ipFamily, optionsOf(host), port),
  );
  return text`${binds}${declared}`;
}

/**
 * A changed setting reaches all Pods at once, but Services and probes use the port that each Pod declares. So a Pod also
 * listens on that one, which the install puts in a variable.
 * @param linesOf Gets an address that ends with ":".
 */
export function declaredPortBinds(
  extraContext: ExtraContext,
  name: PortName,
  linesOf: (address: string, port: SafeText) => SafeText,
): SafeText {
  // The Service of an extra class names its ports by number.
  if (extraContext.extraClass !== undefined) return text``;
  const host = hostOf(addressesOf(extraContext)[name][0]);
  const ports = [...boundPorts(extraContext)];
  if (host === undefined || ports.length > MAX_COMPARED_PORTS) return text``;
  const variable = `RENDERGATE_${name.toUpperCase()}_PORT`;
  const isOther = ports.map((port) => ` && !streq("$${variable}",${port})`).join('');
  const declared = wholeLines(linesOf(`${host}:`, text([`"\${${variable}}"`])));
  return text`${text([`.if defined(${variable})${isOther}`])}\n${declared}.endif\n`;
}
