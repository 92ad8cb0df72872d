// A port with one way to handle TLS is bound directly. On a port with several, the server name in the ClientHello
// decides, and the connections that HAProxy terminates go on to an internal socket.
import { type SafeText, text } from 'rendergate';
import type { ExtraContext } from '../common/settings.js';
import type { ListenerKind } from '../gateway/types.js';
import { terminationBind, withTerminationSocket } from '../proxy/passthrough.js';
import type { StreamMode, StreamSocket } from './types.js';

/** The `defaults` section of the frontend `streams` and of its backends. */
export const STREAM_PROFILE = 'profile-stream';

export function modeOf({ protocol, passthrough }: ListenerKind): StreamMode {
  if (protocol === 'TLS') return passthrough ? 'passthrough' : 'terminate';
  return protocol === 'TCP' ? 'tcp' : 'https';
}

export function readsClientHello({ modes }: StreamSocket): boolean {
  return modes.length > 1 || modes.includes('passthrough');
}

/** The modes that have an internal socket. */
export function internalModes(socket: StreamSocket): StreamMode[] {
  return readsClientHello(socket) ? socket.modes.filter((mode) => mode !== 'passthrough') : [];
}

export function internalBind(
  extraContext: ExtraContext,
  mode: StreamMode,
  podPort: number,
  options: string[],
): SafeText {
  return terminationBind(extraContext, options, suffixOf(mode, podPort));
}

/** The PROXY protocol keeps the client address. */
export function internalServer(extraContext: ExtraContext, mode: StreamMode, podPort: number): SafeText {
  const line = (address: SafeText): SafeText => text`  server internal ${address} send-proxy-v2`;
  return withTerminationSocket(extraContext, line, suffixOf(mode, podPort));
}

/** Short, because the path of a Unix socket is limited to about 100 characters. */
function suffixOf(mode: StreamMode, podPort: number): string {
  return `-${mode.charAt(0)}${podPort}`;
}
