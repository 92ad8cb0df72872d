import type { RenderConfig } from '../config/render-config.js';
import { type InstallOptions, type Manifest, NAME, publishedNamespace } from './manifest.js';

/** The namespaces, which enforce the restricted Pod Security Standard. */
export function namespaces(_config: RenderConfig, { namespace, values }: InstallOptions): Manifest[] {
  const levels = ['enforce', 'audit', 'warn'].map(
    (mode) => [`pod-security.kubernetes.io/${mode}`, 'restricted'] as const,
  );
  const labels = { 'app.kubernetes.io/name': NAME, ...Object.fromEntries(levels) };
  return [...(values.existingNamespace ? [] : [namespace]), publishedNamespace(namespace)].map((name) => ({
    apiVersion: 'v1',
    kind: 'Namespace',
    metadata: { name, labels },
  }));
}
