import { sortBy, unique } from 'rendergate';
import { winnerOf } from '../common/cells.js';
import { type Instance, objectKey } from '../common/instance.js';
import { isHttp } from './protocols.js';
import type { BoundSocket, HeldListener } from './types.js';

/**
 * The entries of listeners.map. Each key is a suffix of "=HOST@SOCKET". The first match wins, so the longest comes first.
 * A listener that is not programmed keeps its hosts: they must not reach the routes of a less specific listener.
 */
export function listenerEntries(instance: Pick<Instance, 'renderSubject' | 'shared'>): [key: string, value: string][] {
  const listeners = plannedListeners(instance);
  const served = listeners.filter(({ programmed }) => programmed);
  const open = new Set(served.map(({ socket }) => socket));
  const values = new Map<string, string>();
  for (const { id, socket, port, hostname: host = '*' } of [...served, ...listeners]) {
    if (!open.has(socket)) continue;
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

/** Those of the Gateway, and those of its ListenerSets that have their hostname. */
function plannedListeners(instance: Pick<Instance, 'renderSubject' | 'shared'>): HeldListener[] {
  const key = objectKey(instance);
  const own = instance.shared.select('gateways', 'plan', key)?.listeners ?? [];
  return [...own, ...instance.shared.selectValues('listener-sets', `listeners of ${key}`)];
}
