import { sha256, type SafeText, text } from 'rendergate';
import type { ExtraContext } from '../common/settings.js';
import { directiveLines } from './directives.js';
import { proxySettings } from './settings.js';

/** An old worker offers this protocol, so that the requests that it passes on never reach a passthrough backend. */
export const HANDOVER_PROTOCOL = 'rendergate-handover';

/** The options of a bind line that concern its TCP socket, without and with a value. */
const TCP_FLAGS = ['accept-proxy', 'defer-accept', 'tfo', 'transparent', 'v4v6', 'v6only'];
const TCP_OPTIONS = ['accept-netscaler-cip', 'backlog', 'interface', 'maxconn', 'mss', 'namespace', 'tcp-ut'];

const FOR_CONNECTIONS =
  /^(log|retries|maxconn|option (srv|cli)?tcpka|timeout (connect|client|server|queue|tunnel)(-fin)?)(\s|$)/;

/** The lines of a `defaults` section in TCP mode. It cannot inherit from "common", which has options for HTTP. */
export function connectionDefaults({ defaults }: ExtraContext): SafeText {
  const directives = directiveLines({
    mode: 'tcp',
    log: 'global',
    'option tcplog': true,
    'option dontlognull': true,
    'option redispatch': 1,
    retries: 3,
    'timeout connect': '5s',
    'timeout client': '60s',
    'timeout client-fin': '60s',
    'timeout server': '60s',
    'timeout queue': '10s',
    'timeout tunnel': '1h',
    ...Object.fromEntries(Object.entries(defaults ?? {}).filter(([key]) => FOR_CONNECTIONS.test(key))),
  });
  return text`${directives}\n.if defined(RENDERGATE_MASTER_SOCKET)\n  load-server-state-from-file global\n.endif`;
}

/**
 * Writes a line for a socket on which HAProxy terminates TLS while other hosts of the port are passed through.
 * Whoever connects to it can claim any client address, so it is a private file if HAProxy's workers can open one.
 * @param suffix Tells the sockets of Gateways from that of Ingresses. It contains no text of a tenant.
 */
export function withTerminationSocket(
  extraContext: ExtraContext,
  line: (address: SafeText, isFile: boolean) => SafeText,
  suffix = '',
): SafeText {
  // All processes of a network namespace share the abstract names.
  const abstract = line(
    text`abns@rendergate-${sha256(proxySettings(extraContext).bind.https.join()).slice(0, 16) + suffix}`,
    false,
  );
  if (Object.keys(extraContext.global ?? {}).some((key) => /^(chroot|user|uid)\b/.test(key))) return abstract;
  const file = line(text([`"unix@\${RENDERGATE_MASTER_SOCKET}.tls${suffix}"`]), true);
  return text`.if defined(RENDERGATE_MASTER_SOCKET)\n${file}\n.else\n${abstract}\n.endif`;
}

/** The bind line of that socket. It gets the operator's options for TLS. */
export function terminationBind(extraContext: ExtraContext, tls: string[], suffix = ''): SafeText {
  const words = [...tls, ...bindOptions(extraContext).tls, 'accept-proxy'];
  const options = words.reduce((line, word) => text`${line} ${word}`, text``);
  const line = (address: SafeText, isFile: boolean): SafeText =>
    isFile ? text`  bind ${address} mode 600${options}` : text`  bind ${address}${options}`;
  return withTerminationSocket(extraContext, line, suffix);
}

/** Divides `bind.options` between the public port and the socket that terminates TLS. */
export function bindOptions(extraContext: ExtraContext): { tcp: string[]; tls: string[] } {
  const { options } = proxySettings(extraContext).bind;
  const isForTcp = (word: string, at: number): boolean =>
    TCP_FLAGS.includes(word) || TCP_OPTIONS.includes(word) || TCP_OPTIONS.includes(options[at - 1] ?? '');
  return { tcp: options.filter(isForTcp), tls: options.filter((word, at) => !isForTcp(word, at)) };
}
