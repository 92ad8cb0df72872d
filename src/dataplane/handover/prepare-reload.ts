import { constants, existsSync } from 'node:fs';
import { rename, writeFile } from 'node:fs/promises';
import { SUFFIXES } from '../../config/shipped-contract.js';
import { messageOf, systemErrorCode } from '../../util/system-error.js';
import type { MasterTarget } from '../reload/master-socket.js';
import { EMPTY_STATE, resolvedServerState } from './server-state.js';

// deploy/chart/files/start-haproxy.sh creates these files and the server state. They are named after the master socket, which is unique to one HAProxy.
export const CONFIG_LINK = '.config';
/** Exists only while the script waits for HAProxy to load. */
export const NEXT_CONFIG_LINK = '.next';

/** Call just before a reload, once the master answers. Resolves with a problem that does not prevent the reload, if any. */
export async function prepareReload({ socket }: MasterTarget, signal: AbortSignal): Promise<string | undefined> {
  if (!existsSync(socket + SUFFIXES.serverState)) return undefined;
  try {
    await pointAtCurrent(socket);
    await writeState(socket, await resolvedServerState(socket, signal));
    return undefined;
  } catch (error) {
    return `cannot pass resolved addresses to the next worker: ${messageOf(error)}`;
  }
}

/** Empties the saved state, so that a manual reload days later does not restore old addresses. */
export async function finishReload({ socket }: MasterTarget): Promise<void> {
  await writeState(socket, EMPTY_STATE).catch(() => undefined);
}

/** The start script does the same rename, but it polls and may not have noticed the master yet. */
async function pointAtCurrent(socket: string): Promise<void> {
  await rename(socket + NEXT_CONFIG_LINK, socket + CONFIG_LINK).catch((error: unknown) => {
    if (systemErrorCode(error) !== 'ENOENT') throw error;
  });
}

/** HAProxy can write to this directory, so links are not followed. */
function writeState(socket: string, text: string): Promise<void> {
  const flag = constants.O_WRONLY | constants.O_TRUNC | constants.O_NOFOLLOW;
  return writeFile(socket + SUFFIXES.serverState, text, { flag });
}
