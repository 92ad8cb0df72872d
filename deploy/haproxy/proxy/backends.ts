import type { Backend } from '../backend/model.js';
import type { Instance } from '../common/instance.js';
import type { Userlist } from '../features/basic-auth/model.js';
import { ownUserlist } from '../features/basic-auth/userlists.js';
import { ingressBackends } from '../ingress/backends.js';
import { ingressPlanOf } from '../ingress/claims.js';
import { routeBackends } from '../routes/backends.js';
import { routePlanOf } from '../routes/cells.js';

/** The backends of an Ingress or a route, and the userlist that it writes for all objects that share it. */
export function sectionsOf(instance: Instance): { backends: Backend[]; userlist: Userlist | undefined } {
  return instance.renderSubject.alias === 'ingresses'
    ? { backends: ingressBackends(instance), userlist: ownUserlist(instance, ingressPlanOf(instance)) }
    : { backends: routeBackends(instance), userlist: ownUserlist(instance, routePlanOf(instance)) };
}
