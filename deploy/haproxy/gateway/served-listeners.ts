import { sortBy, unique } from 'rendergate';
import { winnerOf } from '../common/cells.js';
import { type Instance, objectKey } from '../common/instance.js';
import { isHttp } from './protocols.js';
import type { BoundSocket, Listener } from './types.js';

/**
 * The entries of listeners.map. Each key is a suffix of "=HOST@SOCKET". The first match wins, so the longest comes first.
 * A listener that is not programmed keeps its hosts: they must not reach the routes of a less specific listener.
 */
export function listenerEntries(instance: Pick<Instance, 'renderSubject' | 'shared'>): [key: string, value: string][] {
  const listeners = plannedListeners(instance);
  const served = listeners.filter(({ programmed }) => programmed);
  const values = new Map<string, string>();
  for (const { id, socket, port, hostname: host = '*' } of [...served, ...listeners]) {
    if (!served.some((other) => other.socket === socket)) continue;
    const key = `${host.startsWith('*') ? host.slice(1) : `=${host}`}@${socket}`;
    if (!values.has(key)) values.set(key, `${id}|${port}`);
  }
  return sortBy([...values], ([key]) => -key.length);
}

/** The sockets of a Gateway that have a programmed listener. */
export function boundSockets(instance: Pick<Instance, 'renderSubject' | 'shared'>): BoundSocket[] {
  const served = plannedListeners(instance).filter((one) => one.programmed && isHttp(one));
  const names = sortBy(unique(served.map(({ socket }) => socket)));
  return names.map((name) => winnerOf(instance.shared, 'gateways', 'socket', name));
}

function plannedListeners(instance: Pick<Instance, 'renderSubject' | 'shared'>): Listener[] {
  return instance.shared.select('gateways', 'plan', objectKey(instance))?.listeners ?? [];
}
