// The default backend of an Ingress is the Service that answers for its other Services while they have no endpoints.
import { text } from 'rendergate';
import type { Settings } from '../annotations/read.js';
import { type Fallback, fallbackMarker } from '../backend/fallback.js';
import type { HeaderChange, Upstream } from '../backend/model.js';
import { isPort, listOf } from '../common/fields.js';
import { type Instance, warn } from '../common/instance.js';
import type { BackendDraft } from './backends.js';
import type { BackendRef } from './types.js';
import { ingressUpstream } from './upstream.js';

/** The first TCP port of the Service that default-backend names. Warns if there is none. */
export function defaultBackendOf(
  instance: Instance,
  { defaultBackend: service, blocked }: Settings,
): BackendRef | undefined {
  if (service === undefined || blocked) return undefined;
  const { namespace } = instance.renderSubject;
  const found = instance.resources.services.find(namespace, service);
  const port = listOf(found?.spec?.ports).find((one) => (one?.protocol ?? 'TCP') === 'TCP')?.port;
  if (isPort(port)) return { name: service, service, port };
  const [reason, cause] = found ? ['PortMissing', 'has no TCP port'] : ['ServiceMissing', 'is missing'];
  warn(instance, reason, `default-backend is ignored: Service ${namespace}/${service} ${cause}`);
  return undefined;
}

/** The upstream of a path. It has the servers of the default backend if its own Service has none. */
export function upstreamOrDefault(
  instance: Instance,
  ref: BackendRef,
  settings: Settings,
  fallback: BackendRef | undefined,
): Pick<BackendDraft, 'upstream' | 'marker'> {
  if (!fallback) return { upstream: ingressUpstream(instance, ref, settings) };
  const saying = (consequence: string): Instance => ({
    ...instance,
    event: (type, reason, message) => instance.event(type, reason, message.replace(/requests get a 503$/, consequence)),
  });
  const own = ingressUpstream(saying('requests go to the default backend'), ref, settings);
  if (own.servers.length > 0) return { upstream: own, marker: fallbackMarker(ref.name, own.target, []) };
  const other = ingressUpstream(saying('so default-backend is ignored'), fallback, {
    ...settings,
    serviceUpstream: false,
  });
  const upstream: Upstream = { ...other, target: own.target, problem: other.problem && own.problem };
  return { upstream, marker: fallbackMarker(ref.name, own.target, other.servers) };
}

export function fallbackOf(instance: Instance, draft: BackendDraft): Fallback | undefined {
  if (!draft.marker) return undefined;
  const headers: HeaderChange[] = [
    { action: 'set', name: 'X-Code', value: '503' },
    { action: 'set', name: 'X-Format', value: text`%[req.fhdr(accept)]` },
    ...Object.entries(identityOf(instance, draft)).map(([name, value]): HeaderChange => ({
      action: 'set',
      name,
      value,
    })),
  ];
  return { headers };
}

/** The headers that name the route. They are read from the backend's name if it has them, so that profiles are shared. */
function identityOf({ renderSubject }: Instance, { name, upstream: { target } }: BackendDraft) {
  const values = [target.namespace, renderSubject.name, target.service, String(target.port)];
  const value = (index: number) =>
    name === values.join('_') ? text`%[be_name,field(${index + 1},_)]` : text`${values[index] ?? ''}`;
  return {
    'X-Namespace': value(0),
    'X-Ingress-Name': value(1),
    'X-Service-Name': value(2),
    'X-Service-Port': value(3),
  };
}
