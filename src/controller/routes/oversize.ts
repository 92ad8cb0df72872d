// What happens to a route whose backends exceed the size limit. No rule is dropped: the route is denied, or answers 403.
import type { SafeText } from 'rendergate';
import type { Backend } from '../backend/model.js';
import type { BackendWriter } from '../backend/writer.js';
import { type Instance, rejectAccessRule, warn } from '../common/instance.js';
import { largest } from '../common/search.js';
import { resolveBackendRef, routeBackend } from './backend-refs.js';
import { backendCopies } from './copies.js';
import type { BackendsPlan, RouteBackend } from './types.js';

/** Translates other backends than those of the plan. With `isResolved`, the Services of filters count as usable. */
export type Translate = (
  planned: RouteBackend[],
  options?: { isResolved?: boolean; omitsAnnotations?: boolean },
) => { writer: BackendWriter<Backend>; make: () => Backend[] };

export function hasMissingService(instance: Instance, { backends }: BackendsPlan): boolean {
  return backends.some(
    ({ missing, filters: { auth = [], mirrors = [] } = {} }) =>
      missing ?? [...auth, ...mirrors].some(({ service }) => service && !resolveBackendRef(instance, service, '', [])),
  );
}

/** Denies a change of a route whose backends do not fit once every Service exists, so that no Service can close it. */
export function denyIfTooLarge(instance: Instance, { backends, sites }: BackendsPlan, translate: Translate): void {
  const defaults = sites.some(({ hasDefaults }) => hasDefaults) && { hasDefaults: true as const };
  const resolved = backends
    .flatMap((one) => one.missing?.map((service) => routeBackend(instance.renderSubject, service, one.filters)) ?? one)
    .map((one) => ({ ...one, ...defaults }));
  const fits = (omitsAnnotations: boolean): boolean => {
    const { writer, make } = translate(resolved, { isResolved: true, omitsAnnotations });
    return writer.fits(make);
  };
  const deny = (field: string, reason: string, fix: string): void =>
    rejectAccessRule(instance, field, reason, { fix, ownChangesOnly: true }, 'with all Services, requests get a 403');
  if (fits(false)) return;
  if (!fits(true)) return deny('spec.rules', 'the filters are too large for this many backends', 'split the route');
  const reason = `the access rules and limits are too large for ${resolved.length} backends`;
  deny('metadata.annotations', reason, 'merge source ranges into larger networks, or split the route');
}

/** Writes as many copies of the backends as fit. The other copies answer 403. */
export function writeFittingCopies(instance: Instance, plan: BackendsPlan, translate: Translate): SafeText {
  const { length } = plan.sites;
  const keeping = (count: number): RouteBackend[] =>
    backendCopies(plan).map((copy, index) =>
      index < count * plan.backends.length ? copy : { name: copy.name, filters: { blocked: true } },
    );
  const kept = largest(0, length - 1, (count) => {
    const { writer, make } = translate(keeping(count));
    return writer.fits(make);
  });
  const isRestricted = plan.sites.some(({ restrictedBy }) => restrictedBy);
  const cause = isRestricted ? 'the route is too large for the access rules of its parents' : 'the route is too large';
  const copies = isRestricted ? 'them' : 'the client certificates of its Gateways';
  const which = kept > 0 ? ` with ${length - kept} of ${copies}` : '';
  warn(instance, 'LimitExceeded', `${cause}, so requests${which} get a 403; split it`);
  const { writer, make } = translate(keeping(kept));
  return writer.write(make);
}
