/** Sets an entry and makes it the newest. If the map then has more than `maxSize` entries, drops the oldest. */
export function setLast<Key, Value>(map: Map<Key, Value>, key: Key, value: Value, maxSize = Infinity): void {
  map.delete(key);
  map.set(key, value);
  if (map.size > maxSize) map.delete(map.keys().next().value as Key);
}
