// A private socket is a second way into a frontend, for connections that HAProxy makes to itself: from an old worker to
// the new one, or from a frontend that has read the ClientHello. Its PROXY header states the client address, so it is a
// Unix socket, to which no route can lead.
import { lines, type SafeText, sha256, text } from 'rendergate';
import { abstractSocket } from '../common/abstract-socket.js';
import type { IpFamily } from '../common/ip-family.js';
import type { ExtraContext } from '../common/settings.js';
import { bindArguments, withOptions } from '../settings/directives.js';
import { proxySettings } from '../settings/proxy.js';

/** The options of a bind line that concern its TCP socket, without and with a value. */
const TCP_FLAGS = ['accept-proxy', 'defer-accept', 'tfo', 'transparent', 'v4v6', 'v6only'];
const TCP_OPTIONS = ['accept-netscaler-cip', 'backlog', 'interface', 'maxconn', 'mss', 'namespace', 'tcp-ut'];

const TCP_ADDRESS = /^((ipv|tcp)[46]?@)?[^@/]*$/;

/** `accept-proxy` would apply to the public address too. Only a connection to a Unix socket has no source address. */
export const EXPECT_PROXY = 'tcp-request connection expect-proxy layer4 if !{ src -m found } has_private_socket';

/**
 * The private socket of a Gateway's port. A Pod port can pass to another Gateway at a reload, so the name has a digest
 * of its owner. It is short, because the path of a Unix socket is limited to about 100 characters.
 */
export function gatewaySocket({ name, podPort }: { name: string; podPort: number }, protocol: string): string {
  return `${podPort}-${sha256(`${protocol} ${name}`).slice(0, 12)}`;
}

/** The private socket of a port of the Ingresses. */
export function ingressSocket({ extraClass }: ExtraContext, port: string): string {
  return extraClass === undefined ? port : gatewaySocket({ name: extraClass, podPort: 0 }, port);
}

/** Leads to the frontend "status" while another one has its port. No Gateway has the port 0. */
function statusSocket(): string {
  return gatewaySocket({ name: 'status', podPort: 0 }, 'HTTP');
}

export function statusBindLine(extraContext: ExtraContext): SafeText {
  return forEitherAddress(extraContext, statusSocket(), (own, mode) => text`  bind ${own}${mode} accept-proxy`);
}

/** Without `addsHeader`, the connection must already start with a PROXY header. */
export function statusServerLine(extraContext: ExtraContext, { addsHeader }: { addsHeader: boolean }): SafeText {
  if (addsHeader) return privateServerLine(extraContext, statusSocket(), 'status');
  return forEitherAddress(extraContext, statusSocket(), (own) => text`  server status ${own} no-send-proxy`);
}

export function isTcpAddress(list: string): boolean {
  return list.split(',').every((address) => TCP_ADDRESS.test(address));
}

/**
 * The bind lines of a public address, with the private socket in the first one. A line of its own would load every
 * certificate a second time. The frontend needs `EXPECT_PROXY`.
 */
export function sharedBindLines(
  extraContext: ExtraContext,
  socket: string,
  address: string,
  ipFamily: IpFamily,
  options: string[],
): SafeText {
  const lineOf = (words: SafeText, at: number): SafeText =>
    at === 0
      ? forEitherAddress(extraContext, socket, (own, mode) => text`  bind ${own},${words}${mode}`)
      : text`  bind ${words}`;
  return lines(bindArguments(address, ipFamily, options).map(lineOf));
}

/** The bind line of a private socket whose public port belongs to another frontend. It gets the operator's TLS options. */
export function privateBindLine(extraContext: ExtraContext, socket: string, tls: string[]): SafeText {
  const options = [...tls, ...bindOptions(extraContext).tls, 'accept-proxy'];
  return forEitherAddress(extraContext, socket, (own, mode) => withOptions(text`  bind ${own}${mode}`, options));
}

export function privateServerLine(
  extraContext: ExtraContext,
  socket: string,
  name: string,
  options = text``,
): SafeText {
  return forEitherAddress(extraContext, socket, (own) => text`  server ${name} ${own} send-proxy-v2${options}`);
}

/** The server to which an old worker passes the requests that arrive on the public socket `name`. */
export function handoverServerLine(
  extraContext: ExtraContext,
  socket: string,
  { name, protocol }: { name: string; protocol: 'http' | 'https' },
): SafeText {
  const tls = protocol === 'https' ? text` ssl verify none sni ssl_fc_sni no-ssl-reuse` : text` no-ssl`;
  return privateServerLine(extraContext, socket, name, tls);
}

/** Divides `bind.options` between a public port and the private socket that terminates its TLS. */
export function bindOptions(extraContext: ExtraContext): { tcp: string[]; tls: string[] } {
  const { options } = proxySettings(extraContext).bind;
  const isForTcp = (word: string, at: number): boolean =>
    TCP_FLAGS.includes(word) || TCP_OPTIONS.includes(word) || TCP_OPTIONS.includes(options[at - 1] ?? '');
  return { tcp: options.filter(isForTcp), tls: options.filter((word, at) => !isForTcp(word, at)) };
}

export function canOpenSocketFiles({ global }: ExtraContext): boolean {
  return !Object.keys(global ?? {}).some((key) => /^(chroot|user|uid)\b/.test(key));
}

/**
 * The socket is a file beside the master socket if HAProxy's workers can open one, and an abstract socket otherwise.
 * @param socket Contains no text of a tenant.
 */
function forEitherAddress(
  extraContext: ExtraContext,
  socket: string,
  line: (address: SafeText, mode: SafeText) => SafeText,
): SafeText {
  const abstract = line(text`${abstractSocket(extraContext, socket)}`, text``);
  if (!canOpenSocketFiles(extraContext)) return abstract;
  const file = line(text([`"unix@\${RENDERGATE_MASTER_SOCKET}.${socket}"`]), text` mode 600`);
  return text`.if defined(RENDERGATE_MASTER_SOCKET)\n${file}\n.else\n${abstract}\n.endif`;
}
