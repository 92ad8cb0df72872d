import type { RenderConfig } from '../config/render-config.js';
import { type InstallOptions, type Manifest, metadata } from './manifest.js';

/** The IngressClass of the configuration's controller. A configuration that names no controller gets none. */
export function ingressClass({ extraContext }: RenderConfig, { fullname, values }: InstallOptions): Manifest[] {
  const { controller } = extraContext;
  const { create, name, default: isDefault } = values.ingressClass;
  if (!create || typeof controller !== 'string') return [];
  const annotations = { 'ingressclass.kubernetes.io/is-default-class': 'true' };
  return [
    {
      apiVersion: 'networking.k8s.io/v1',
      kind: 'IngressClass',
      metadata: { ...metadata(name || fullname), ...(isDefault === true ? { annotations } : {}) },
      spec: { controller },
    },
  ];
}
