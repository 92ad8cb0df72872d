// Decides on which listeners a route is served, and for which of its hostnames.
import { fail, sortBy, unique } from 'rendergate';
import { parseList } from '../common/fields.js';
import { intersectHostnames, parseHost } from '../common/hostnames.js';
import { warn } from '../common/instance.js';
import { attempt, type RouteProblem } from '../common/problems.js';
import { routeKindOf } from '../common/route-kinds.js';
import { restrictingParents } from '../gateway/access/exemptions.js';
import type { Listener } from '../gateway/types.js';
import { attachPolicies } from '../routes/backend-tls.js';
import { inServingOrder } from '../routes/listener-order.js';
import { attach } from '../routes/parents.js';
import type { Attachment, RouteInstance, RouteParent } from '../routes/types.js';
import { isSmall, MAX_HOSTNAMES, MAX_WILDCARD_LABELS } from './limits.js';
import { splitName } from './splits.js';
import type { StreamListener, Transport } from './types.js';

/** The valid hostnames, or undefined if the route has only invalid ones. `*` is any. */
export function readHostnames({ item, renderSubject }: RouteInstance, problems: RouteProblem[]): string[] | undefined {
  if (routeKindOf(renderSubject).kind === 'TCPRoute') return ['*'];
  const faults: RouteProblem[] = [];
  const parsed = attempt(faults, () =>
    parseList(item.spec?.hostnames, 'spec.hostnames', MAX_HOSTNAMES, (one, field) =>
      attempt(faults, () => parseServerName(one, field)),
    ),
  );
  problems.push(...faults.slice(0, 1));
  if (parsed?.length === 0) return ['*'];
  const valid = parsed?.filter((hostname) => hostname !== undefined);
  return valid?.length ? unique(valid) : undefined;
}

function parseServerName(value: unknown, field: string): string {
  const hostname = parseHost(value, field);
  if (hostname.startsWith('*') && hostname.split('.').length > MAX_WILDCARD_LABELS + 1) {
    const expected = `at most ${MAX_WILDCARD_LABELS} labels after the "*"`;
    fail(field, 'is a wildcard with too many labels', { expected, fix: 'use a shorter domain, or list the names' });
  }
  return hostname;
}

export interface Attached {
  /** One for each parent. */
  attachments: Attachment[];
  /** The programmed ones. Those that the route names come first, in case not all fit. */
  listeners: StreamListener[];
  /** By the name of their split. */
  transports: Map<string, Transport>;
}

export function attachStreamRoute(
  instance: RouteInstance,
  parents: RouteParent[],
  hostnames: string[],
  unresolved: RouteProblem[],
): Attached {
  const planned = new Map(parents.flatMap(({ listeners }) => listeners.map((one) => [one.id, one])));
  const attachments = parents.map((parent) => attach(instance, parent, hostnames));
  const canEncrypt = attachments.map((attachment) => ({
    ...attachment,
    listeners: attachment.listeners.filter(({ id }) => !planned.get(id)?.passthrough),
  }));
  attachPolicies(instance, parents, canEncrypt, unresolved);

  const found = new Map<string, StreamListener>();
  const transports = new Map<string, Transport>();
  const namedFirst = sortBy([...attachments.entries()], ([, { parentRef }]) => (parentRef.sectionName ? 0 : 1));
  for (const [index, attachment] of namedFirst) {
    for (const { id, programmed, identity, access = [], hostnames: served } of attachment.listeners) {
      const known = found.get(id);
      known?.parents.push(index);
      if (known) continue;
      const { name, protocol, hostname = '*', passthrough } = planned.get(id) as Listener;
      const transport: Transport = passthrough ? { isPassthrough: true } : { ...(identity && { identity }) };
      const restrictedBy = restrictingParents(access, instance.renderSubject.namespace, served);
      if (restrictedBy.length > 0) transport.restrictedBy = restrictedBy;
      const split = splitName(instance, transport);
      transports.set(split, transport);
      if (!programmed) continue;
      const overlapping = hostnames.filter((one) => served.includes(intersectHostnames(hostname, [one])[0] ?? ''));
      found.set(id, {
        id,
        name,
        parents: [index],
        hostnames: overlapping,
        ...(protocol !== 'TCP' && { hostname }),
        split,
      });
    }
  }
  const all = [...found.values()];
  const listeners = isSmall(all) ? all : inServingOrder(parents, all, ({ id }) => id);
  return { attachments, listeners, transports };
}

/**
 * Tells the author from which listener on the route is not served in full.
 * @param served The start of `listeners`. Its last listener can lack hostnames.
 */
export function reportOmitted(
  instance: RouteInstance,
  parents: RouteParent[],
  { attachments, listeners }: Attached,
  served: StreamListener[],
): void {
  const omitted = listeners.filter(({ hostnames }, at) => hostnames.length !== served[at]?.hostnames.length);
  attachments.forEach((attachment, index) => {
    const first = omitted.find((listener) => listener.parents.includes(index));
    if (!first) return;
    const { field } = parents[index] as RouteParent;
    const message = `the route is too large to be served in full on listener ${first.name}; split it, or set sectionName`;
    if (served.some((listener) => listener.parents.includes(index))) {
      attachment.omission = message;
      warn(instance, 'LimitExceeded', `${field}: ${message}`);
    } else {
      attachment.refusal = { field, reason: 'UnsupportedValue', message };
    }
  });
}
