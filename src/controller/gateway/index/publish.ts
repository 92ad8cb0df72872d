import { text } from 'rendergate';
import type { Gateway, ListenerSet } from '../../common/gateway-api.js';
import { type Instance, objectKey } from '../../common/instance.js';
import type { Metered } from '../../common/metering.js';
import { servedGatewayClass } from '../class.js';
import { parentName } from '../parent-gateway.js';
import type { ListenerOwner } from '../types.js';
import type { StoredListener } from './cells.js';
import { ANY, indexOf, keysOfListener } from './keys.js';
import { possibleNamespaces } from './namespaces.js';
import { allowedNamespaces, storedListeners } from './stored-listeners.js';

/** Once an index has this many keys, further listeners that allow several namespaces count as allowing all. */
const MANY_KEYS = 2048;

export function indexGateway(instance: Instance<Gateway> & Metered): void {
  if (!servedGatewayClass(instance)) return;
  const allowed = allowedNamespaces(instance.item.spec?.allowedListeners?.namespaces, 'None');
  instance.shared.publish('allowed-listeners', objectKey(instance), allowed);
  publishIndex(instance);
}

/** It does not read the Gateway, whose every edit would then run all its sets. */
export function indexListenerSet(instance: Instance<ListenerSet> & Metered): void {
  const gateway = parentName(instance.item.spec?.parentRef, 'Gateway', instance.renderSubject.namespace);
  if (!gateway) return;
  instance.shared.publish('gateway-of-set', objectKey(instance), gateway);
  publishIndex(instance);
}

/** An index that does not fit is left out. The routes then read all listeners. */
function publishIndex(instance: ListenerOwner & Metered): void {
  const { item, renderSubject, shared } = instance;
  const listeners = storedListeners(renderSubject, item);
  const cell = indexOf(renderSubject);
  instance.ifFits(() => {
    shared.publish('has-index', cell, true);
    for (const listener of listeners) shared.publish('stored-listener', listener.id, listener);
    for (const [key, ids] of idsByKey(instance, listeners)) shared.publish(cell, key, ids.sort());
    return text``;
  });
}

function idsByKey(instance: ListenerOwner, listeners: StoredListener[]): Map<string, string[]> {
  const index = new Map<string, string[]>();
  for (const listener of listeners) {
    const namespaces = possibleNamespaces(instance, listener.namespaces);
    const isTooCostly = namespaces.length > 1 && index.size >= MANY_KEYS;
    for (const key of keysOfListener(listener, isTooCostly ? [ANY] : namespaces))
      index.getOrInsert(key, []).push(listener.id);
  }
  return index;
}
