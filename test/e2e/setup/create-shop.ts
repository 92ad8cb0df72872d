import { shopObjects } from '../shop.js';
import type { ControlPlane } from './control-plane.js';

/** Creates the namespace `shop` with `shopObjects`, and further empty namespaces. */
export function createShop(plane: ControlPlane, ...others: readonly string[]): void {
  const namespaces = ['shop', ...others].map((name) => ({ apiVersion: 'v1', kind: 'Namespace', metadata: { name } }));
  const list = { apiVersion: 'v1', kind: 'List', items: [...namespaces, ...shopObjects()] };
  // The API server assigns addresses from its own range.
  const text = JSON.stringify(list, (key, value: unknown) => (key === 'clusterIP' ? undefined : value));
  plane.mustKubectl(['apply', '-f', '-'], text);
}
