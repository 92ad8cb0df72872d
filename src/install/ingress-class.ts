import type { RenderConfig } from '../config/render-config.js';
import { controllerOfClass } from '../config/shipped-contract.js';
import { type InstallOptions, type Manifest, metadata } from './manifest.js';

/** The IngressClasses of the configuration's controller. A configuration that names no controller gets none. */
export function ingressClass({ extraContext }: RenderConfig, { fullname, values }: InstallOptions): Manifest[] {
  const { controller } = extraContext;
  if (typeof controller !== 'string') return [];
  const { ingressClass: main, extraIngressClasses } = values;
  const extra = Object.entries(extraIngressClasses).filter(([, { create }]) => create);
  return [
    ...(main.create ? [classOf(main.name || fullname, controller, main.compatibility, main.default === true)] : []),
    ...extra.map(([name, { compatibility }]) =>
      classOf(name, controllerOfClass(name, extraContext), compatibility, false),
    ),
  ];
}

function classOf(name: string, controller: string, compatibility: string, isDefault: boolean): Manifest {
  const annotations = {
    ...(isDefault && { 'ingressclass.kubernetes.io/is-default-class': 'true' }),
    ...(compatibility !== '' && { 'rendergate.dev/compatibility': compatibility }),
  };
  return {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'IngressClass',
    metadata: { ...metadata(name), ...(Object.keys(annotations).length > 0 ? { annotations } : {}) },
    spec: { controller },
  };
}
