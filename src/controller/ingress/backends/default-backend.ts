// The default backend of an Ingress is the Service that answers for its other Services while they have no endpoints.
import { text } from 'rendergate';
import type { Settings } from '../../annotations/table.js';
import type { Target } from '../../backend/model.js';
import { isPort, listOf } from '../../common/fields.js';
import { type Instance, SAME_IN_NGINX, warn } from '../../common/instance.js';
import { type Fallback, fallbackMarker, type RouteNames } from '../../features/default-backend/feature.js';
import type { BackendDraft } from './draft.js';
import type { BackendRef } from '../types.js';
import { ingressUpstream } from './upstream.js';

export function defaultBackendOf(
  instance: Instance,
  { defaultBackend: service, blocked }: Settings,
): Target | undefined {
  if (service === undefined || blocked) return undefined;
  return firstPortOf(instance, { namespace: instance.renderSubject.namespace, service }, 'default-backend');
}

/** The first TCP port of a Service. Without one, warns that the setting is ignored. */
export function firstPortOf(
  instance: Instance,
  { namespace, service }: Omit<Target, 'port'>,
  setting: string,
): Target | undefined {
  const found = instance.resources.services.find(namespace, service);
  const port = listOf(found?.spec?.ports).find((one) => (one?.protocol ?? 'TCP') === 'TCP')?.port;
  if (isPort(port)) return { namespace, service, port };
  const [reason, cause] = found ? ['PortMissing', 'has no TCP port'] : ['ServiceMissing', 'is missing'];
  warn(instance, reason, `${setting} is ignored: Service ${namespace}/${service} ${cause}`, SAME_IN_NGINX);
  return undefined;
}

/** The upstream of a path. It has the servers of the default backend if its own Service has none. */
export function upstreamOrDefault(
  instance: Instance,
  ref: BackendRef,
  settings: Settings,
  fallback: Target | undefined,
): Pick<BackendDraft, 'upstream' | 'marker'> {
  if (!fallback) return { upstream: ingressUpstream(instance, ref, settings) };
  const own = ingressUpstream(withConsequence(instance, 'requests go to the default backend'), ref, settings);
  if (own.servers.length > 0) return { upstream: own, marker: fallbackMarker(ref.name, own.target, []) };
  const reader = withConsequence(instance, 'default-backend is ignored');
  const other = ingressUpstream(reader, { ...ref, ...fallback }, { ...settings, serviceUpstream: false });
  return {
    // The rules follow the Service's own protocol, or a change of its endpoints would reload HAProxy.
    upstream: {
      ...other,
      target: own.target,
      substitute: other.target,
      http2Scheme: own.http2Scheme,
      hasHttp1WebSockets: own.hasHttp1WebSockets,
      problem: other.problem && own.problem,
    },
    marker: fallbackMarker(ref.name, other.target, other.servers),
  };
}

/** An instance whose warnings about an unusable Service end in another consequence than a 503. */
export function withConsequence(instance: Instance, consequence: string): Instance {
  return {
    ...instance,
    event: (type, reason, message, options) =>
      instance.event(type, reason, message.replace(/requests get a 503$/, consequence), options),
  };
}

/** They are read from the backend's name unless it is shortened, so that backends can share a profile. */
export function routeNamesOf({ renderSubject }: Instance, { name, upstream: { target } }: BackendDraft): RouteNames {
  const values = [target.namespace, renderSubject.name, target.service, String(target.port)];
  const isInName = name === values.join('_');
  const at = (index: number) => (isInName ? text`%[be_name,field(${index + 1},_)]` : text`${values[index] ?? ''}`);
  return { namespace: at(0), object: at(1), service: at(2), port: at(3) };
}

export function fallbackOf(instance: Instance, draft: BackendDraft): Fallback | undefined {
  return draft.marker && { route: routeNamesOf(instance, draft) };
}
