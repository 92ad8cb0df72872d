import type { Backend, Userlist } from '../backend/model.js';
import type { Instance } from '../common/instance.js';
import { ingressBackends } from '../ingress/backends.js';
import { routeBackends } from '../routes/backends.js';

/** The backends of an Ingress or a route. */
export function backendsOf(instance: Instance): Backend[] {
  return instance.renderSubject.alias === 'ingresses' ? ingressBackends(instance) : routeBackends(instance);
}

/** The userlists that the backends refer to, each once. */
export function userlistsOf(backends: Backend[]): Userlist[] {
  return [...new Set(backends.flatMap(({ policy }) => policy.basicAuth?.userlist ?? []))];
}
