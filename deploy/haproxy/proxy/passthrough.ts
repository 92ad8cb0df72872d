import { sha256, type SafeText, text } from 'rendergate';
import type { ExtraContext } from '../common/settings.js';
import { proxySettings } from './settings.js';

/** An old worker offers this protocol, so that the requests that it passes on never reach a passthrough backend. */
export const HANDOVER_PROTOCOL = 'rendergate-handover';

/** The options of a bind line that concern its TCP socket, without and with a value. */
const TCP_FLAGS = ['accept-proxy', 'defer-accept', 'tfo', 'transparent', 'v4v6', 'v6only'];
const TCP_OPTIONS = ['accept-netscaler-cip', 'backlog', 'interface', 'maxconn', 'mss', 'namespace', 'tcp-ut'];

/**
 * Writes a line for the socket on which the frontend `http` terminates TLS while some hosts are passed through.
 * Whoever connects to it can claim any client address, so it is a private file if HAProxy's workers can open one.
 */
export function withTerminationSocket(
  extraContext: ExtraContext,
  line: (address: SafeText, isFile: boolean) => SafeText,
): SafeText {
  // All processes of a network namespace share the abstract names.
  const abstract = line(
    text`abns@rendergate-${sha256(proxySettings(extraContext).bind.https.join()).slice(0, 16)}`,
    false,
  );
  if (Object.keys(extraContext.global ?? {}).some((key) => /^(chroot|user|uid)\b/.test(key))) return abstract;
  const file = line(text(['"unix@${RENDERGATE_MASTER_SOCKET}.tls"']), true);
  return text`.if defined(RENDERGATE_MASTER_SOCKET)\n${file}\n.else\n${abstract}\n.endif`;
}

/** The bind line of that socket. It gets the operator's options for TLS. */
export function terminationBind(extraContext: ExtraContext, tls: string[]): SafeText {
  const words = [...tls, ...bindOptions(extraContext).tls, 'accept-proxy'];
  const options = words.reduce((line, word) => text`${line} ${word}`, text``);
  return withTerminationSocket(extraContext, (address, isFile) =>
    isFile ? text`  bind ${address} mode 600${options}` : text`  bind ${address}${options}`,
  );
}

/** Divides `bind.options` between the public port and the socket that terminates TLS. */
export function bindOptions(extraContext: ExtraContext): { tcp: string[]; tls: string[] } {
  const { options } = proxySettings(extraContext).bind;
  const isForTcp = (word: string, at: number): boolean =>
    TCP_FLAGS.includes(word) || TCP_OPTIONS.includes(word) || TCP_OPTIONS.includes(options[at - 1] ?? '');
  return { tcp: options.filter(isForTcp), tls: options.filter((word, at) => !isForTcp(word, at)) };
}
