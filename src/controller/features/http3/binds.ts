// A QUIC socket is in the frontend of its TCP socket, and has the same name, port number, certificates and client
// verification. So every rule applies to both. The exception is in `tcpOnlyOptions`.
import { lines, type SafeText, text } from 'rendergate';
import { className } from '../../common/extra-classes.js';
import type { IpFamily } from '../../common/ip-family.js';
import type { ExtraContext } from '../../common/settings.js';
import { withOptions } from '../../settings/directives.js';
import { proxySettings } from '../../settings/proxy.js';
import { addressesOf, declaredPortBinds } from '../../sockets/ports.js';
import { isTcpAddress } from '../../sockets/private-sockets.js';
import { servesHttp3, TCP_ONLY_SOCKET } from './settings.js';

/** The operator's options that QUIC does not get, without and with a value. Early data could be replayed. */
const DROPPED_FLAGS = ['allow-0rtt', 'defer-accept', 'tfo'];
const DROPPED_OPTIONS = ['alpn', 'backlog', 'mss', 'npn', 'proto', 'tcp-md5sig', 'tcp-ut'];

/** Whole lines for the HTTPS port of the Ingresses. */
export function ingressQuicBinds(extraContext: ExtraContext, ipFamily: IpFamily, tls: string[]): SafeText {
  if (!servesHttp3(extraContext)) return text``;
  const options = ['name', className(extraContext, 'https'), ...tls];
  const linesOf = (address: string, port = text``): SafeText =>
    quicBinds(extraContext, [address], ipFamily, options, port);
  const binds = quicBinds(extraContext, addressesOf(extraContext).https, ipFamily, options);
  return text`${binds}${declaredPortBinds(extraContext, 'https', linesOf)}`;
}

/**
 * Whole lines for the addresses of a TCP socket.
 * @param port Follows an address that ends with ":".
 */
export function quicBinds(
  extraContext: ExtraContext,
  addresses: string[],
  ipFamily: IpFamily,
  options: string[],
  port = text``,
): SafeText {
  const words = [...quicOptions([...options, ...proxySettings(extraContext).bind.options]), 'alpn', 'h3'];
  const sockets = addresses
    .filter(isTcpAddress)
    .flatMap((list) => list.split(','))
    .flatMap((address) => quicAddresses(address, ipFamily, port));
  if (sockets.length === 0) return text``;
  return text`${lines(sockets.map((socket) => withOptions(text`  bind ${socket}`, words)))}\n`;
}

/**
 * For a Gateway's port that verifies clients. If a handshake without a certificate failed, Chromium could have sent its request
 * already, and would show an error. So this socket verifies nobody, and answers 421. No route matches its name.
 * @param options Those of the TCP socket, which begin with its name and end with its verification.
 */
export function tcpOnlyOptions(options: string[]): string[] {
  return ['name', TCP_ONLY_SOCKET, ...options.slice(2, options.indexOf('ca-file'))];
}

/** As over TCP, `*` covers IPv6 only in an IPv6 cluster. */
function quicAddresses(given: string, ipFamily: IpFamily, port: SafeText): SafeText[] {
  const address = given.replace(/^\w+@/, '');
  const isIpv6 = /^\w+6@/.test(given) || /:.*:/.test(address);
  const own = text`${`quic${isIpv6 ? 6 : 4}@${address}`}${port}`;
  if (ipFamily !== 'ipv6' || !given.startsWith('*:')) return [own];
  return [own, text`${`quic6@::${address.slice(1)}`}${port} v6only`];
}

function quicOptions(options: string[]): string[] {
  const isDropped = (word: string, at: number): boolean =>
    DROPPED_FLAGS.includes(word) || DROPPED_OPTIONS.includes(word) || DROPPED_OPTIONS.includes(options[at - 1] ?? '');
  return options.filter((word, at) => !isDropped(word, at));
}
