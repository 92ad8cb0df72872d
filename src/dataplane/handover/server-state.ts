import { connect, isIP } from 'node:net';
import { addAbortSignal } from 'node:stream';
import { text } from 'node:stream/consumers';

/** A server state file without servers: only the format version. */
export const EMPTY_STATE = '1\n';

/** A worker that hangs must not prevent the reload that replaces it. */
const IDLE_TIMEOUT_MS = 5_000;

/** A server state file with the addresses that the current worker has resolved through DNS. */
export async function resolvedServerState(masterSocket: string, signal: AbortSignal): Promise<string> {
  const socket = addAbortSignal(signal, connect({ path: masterSocket }));
  socket.setTimeout(IDLE_TIMEOUT_MS, () => socket.destroy(new Error('the HAProxy worker does not answer')));
  socket.end('@1 show servers state\n');
  return onlyResolvedAddresses(await text(socket));
}

/**
 * Reduces the output of `show servers state` to what cannot contradict a newer configuration. HAProxy matches state by
 * server name and lets it override the configured port, so only servers named HOST:PORT or PREFIX_HOST:PORT are
 * kept: a change of either makes a different server. Weights, maintenance flags and check results are replaced by
 * neutral values.
 */
function onlyResolvedAddresses(dump: string): string {
  if (!dump.startsWith(EMPTY_STATE)) throw new Error('unexpected answer to "show servers state"');
  let state = EMPTY_STATE;
  for (const line of dump.split('\n')) {
    const fields = line.split(' ');
    const [backendId, backend, serverId, server, address = '', operationalState] = fields;
    const [host, port] = fields.slice(17);
    if (!`_${server}`.endsWith(`_${host}:${port}`) || isIP(address) === 0 || operationalState !== RUNNING) continue;
    state += `${backendId} ${backend} ${serverId} ${server} ${address} ${RUNNING} ${NEUTRAL} ${host} ${port} -\n`;
  }
  return state;
}

const RUNNING = '2';
/** The columns from srv_admin_state to srv_f_forced_id. With equal current and initial weights, the configured one applies. */
const NEUTRAL = '0 1 1 0 1 0 0 0 0 0 0';
