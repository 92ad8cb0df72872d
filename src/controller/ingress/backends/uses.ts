// The Services whose Pods the backends of an Ingress can have.
import type { Settings } from '../../annotations/table.js';
import type { UsedService } from '../../backend/sharing.js';
import type { Instance } from '../../common/instance.js';
import { errorPageService } from '../../features/error-pages/feature.js';
import type { IngressPlan } from '../types.js';
import { NO_SERVICE } from './implicit-default.js';

/** The Service that answers in place of the others, if there is one. */
export function substituteOf({ extraContext }: Instance, settings: Settings): UsedService | undefined {
  if (settings.defaultBackend !== undefined) return { name: settings.defaultBackend };
  const pages = settings.customHttpErrors && errorPageService(extraContext);
  return pages && { namespace: pages.namespace, name: pages.service };
}

export function servicesOfIngress({ backends, substitute }: IngressPlan): UsedService[] {
  const named = backends.filter(({ service }) => service !== NO_SERVICE).map(({ service }) => ({ name: service }));
  return substitute ? [...named, substitute] : named;
}
