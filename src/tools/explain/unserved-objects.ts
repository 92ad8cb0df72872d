// The objects that would have answered a request if they were served. One without routes is in no trace.
import { refKey } from '../../render/protocol/keys.js';
import type { Diagnosis } from '../../render/protocol/route-report.js';
import type { NamedObject, RequestTrace } from '../../render/protocol/traffic.js';
import type { ViewTraffic } from './reported-traffic.js';

export interface UnservedObjects {
  /** Also those of the trace, which are served from an earlier revision. */
  readonly quarantined: readonly { readonly object: NamedObject; readonly reason: string; readonly effect: string }[];
  readonly rejected: readonly (Pick<Diagnosis, 'cause' | 'fix'> & { readonly object: NamedObject })[];
}

export function unservedObjects(
  { answer, listener, nearest }: Partial<RequestTrace>,
  host: string,
  { objects }: ViewTraffic,
): UnservedObjects {
  const traced = new Set([answer, listener, nearest].flatMap((part) => (part ? refKey(part.object) : [])));
  const all = [host, host.replace(/^[^.]+/, '*')];
  const taken = all.indexOf(answer?.match.host ?? '');
  // With these names, an object would take the request from the rule that answers.
  const names = taken === -1 ? all : all.slice(0, taken);
  const asksForHost = (hosts: readonly string[] = []): boolean => names.some((name) => hosts.includes(name));
  return {
    quarantined: [...objects].flatMap(([key, { alias, namespace, name, kind, quarantine }]) => {
      if (quarantine === undefined || !(traced.has(key) || asksForHost(quarantine.hosts))) return [];
      return { object: { alias, namespace, name, kind }, reason: quarantine.reason, effect: quarantine.effect };
    }),
    rejected: [...objects.values()].flatMap(({ alias, namespace, name, kind, hosts, routes, findings = [] }) => {
      const problem = routes[0] ?? findings.find(({ severity }) => severity === 'unserved');
      if (problem === undefined || !asksForHost(hosts)) return [];
      return { object: { alias, namespace, name, kind }, cause: problem.cause, fix: problem.fix };
    }),
  };
}
