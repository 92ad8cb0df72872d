// The routes of one object, each with its state.
import { quarantineEffect, type QuarantineEntry } from '../protocol/objects.js';
import {
  type Diagnosis,
  OTHER_NAMESPACE,
  type ReportedFinding,
  type ReportedRoute,
  TLS_FAILS,
  withoutEndpoints,
} from '../protocol/route-report.js';
import type { StatusPatch } from '../protocol/status.js';
import {
  type Answer,
  type CertificateFault,
  certificateFailure,
  type DeclaredRoute,
  type Failure,
  fieldOf,
} from '../protocol/traffic.js';
import type { FaultRecord } from '../traffic/declaration.js';
import type { BackendServerIndex } from './backend-servers.js';
import type { TcpService } from './marked-root.js';

export interface RouteFacts {
  readonly declared: readonly DeclaredRoute[];
  readonly faults: readonly FaultRecord[];
  /** The StatusPatch as JSON. */
  readonly status: string | undefined;
  readonly quarantine: QuarantineEntry | undefined;
  /** Its ports of `tcpServices` that nothing declares. */
  readonly closedPorts: readonly TcpService[];
  readonly servers: BackendServerIndex;
}

interface ParentStatus {
  readonly parentRef?: { readonly name?: string };
  readonly conditions?: readonly { readonly type?: string; readonly status?: string; readonly message?: string }[];
}

const NO_ROUTE = { backends: [], access: [], actions: [] };

/** @param visible The only namespace whose objects may be named. Default: all. */
export function objectRoutes(facts: RouteFacts, visible?: string): readonly ReportedRoute[] {
  return [...facts.declared.map((route) => declaredRoute(route, facts, visible)), ...absentRoutes(facts)];
}

/** Whether a `visible` namespace would make a difference. */
export function namesOthers({ answer, shadowed }: DeclaredRoute, namespace: string): boolean {
  return isForeign(answer.certificate, namespace) || (shadowed?.by?.namespace ?? namespace) !== namespace;
}

/** @param secrets A list of "namespace/name". */
export function isForeign(secrets: string | undefined, namespace: string): boolean {
  return secrets?.split(', ').some((secret) => !secret.startsWith(`${namespace}/`)) === true;
}

function declaredRoute(route: DeclaredRoute, facts: RouteFacts, visible: string | undefined): ReportedRoute {
  const { entryPoint, answer, isPassthrough, forwards, certificateFault } = route;
  const { rule, match, canary, certificate, http3 } = answer;
  const isHidden = visible !== undefined && isForeign(certificate, visible);
  const tls = isPassthrough ? 'passthrough' : isHidden ? OTHER_NAMESPACE : certificate;
  return {
    rule,
    entryPoint,
    match,
    backends: answer.backends.flatMap(({ name, service, weight }) =>
      service === undefined ? [] : { service, weight, servers: facts.servers.of(name).main ?? {} },
    ),
    tls,
    tlsProblem: certificateFault && tlsProblemOf(certificateFault, match.host, tls),
    ...(http3 && { http3 }),
    access: answer.access.map(({ type, values, parent }) => ({ type, values, parent })),
    actions: [
      ...answer.actions.map(({ description }) => description),
      ...(canary === undefined ? [] : [`canary ${canary.service} for ${canary.when}`]),
    ],
    isAnswered: !forwards || undefined,
    ...diagnose(route, facts, visible),
  };
}

function tlsProblemOf(fault: CertificateFault, host: string, secrets: string | undefined): ReportedFinding {
  const { cause, fix } = certificateFailure(fault, host, secrets);
  const reason = fault.type === 'out-of-date' ? 'CertificateExpired' : 'CertificateNameMismatch';
  return { reason, severity: 'problem', cause: TLS_FAILS + cause, fix, until: fault.validFrom };
}

function diagnose(route: DeclaredRoute, { quarantine, servers }: RouteFacts, visible: string | undefined): Diagnosis {
  const { answer, shadowed, forwards } = route;
  if (quarantine !== undefined) return quarantineDiagnosis(quarantine);
  if (shadowed !== undefined) {
    const { by, field } = shadowed;
    const isHidden = visible !== undefined && by?.namespace !== visible;
    const taker = by === undefined ? 'no listener' : isHidden ? 'an object of another namespace' : fieldOf(by, field);
    return { state: 'shadowed', cause: `${taker} takes these requests`, fix: 'change its host or path, or remove it' };
  }
  if (answer.failure !== undefined) return failureDiagnosis(answer, answer.failure);
  const empty = answer.backends.find(
    ({ name, service, weight }) => service !== undefined && weight > 0 && servers.of(name).main === undefined,
  );
  return empty?.service === undefined || !forwards ? { state: 'serving' } : withoutEndpoints(empty.service);
}

function quarantineDiagnosis(entry: QuarantineEntry): Diagnosis {
  const fix = 'correct the object and apply it again; it then leaves quarantine by itself';
  return { state: 'quarantined', cause: `${entry.reason}; ${quarantineEffect(entry)}`, fix };
}

function failureDiagnosis({ object, rule, backends }: Answer, { status, cause, fix, isMissing }: Failure): Diagnosis {
  const isPartial =
    backends.some((one) => one.failure?.cause === cause) && backends.some((one) => !one.failure && one.weight > 0);
  return {
    state: 'failing',
    cause: `${status ?? 'connection refused'}${isPartial ? ' for some requests' : ''}: ${cause}`,
    fix: fix ?? `${isMissing === true ? 'create it, or ' : ''}correct ${fieldOf(object, rule)}`,
  };
}

/** What the object asks for and no declared route shows. */
function absentRoutes({ declared, faults, status, quarantine, closedPorts }: RouteFacts): readonly ReportedRoute[] {
  const omitted = faults.filter(({ omitsRoutes }) => omitsRoutes === true || declared.length === 0);
  const isExplained = quarantine !== undefined || omitted.length > 0;
  return [
    ...(quarantine !== undefined && declared.length === 0 ? [quarantineDiagnosis(quarantine)] : []),
    ...omitted.map(({ field, cause, fix = `correct ${field}` }) => ({ ...rejection(cause, fix), rule: field })),
    ...(isExplained ? [] : refusals(status).map((diagnosis) => ({ ...diagnosis, rule: 'spec.parentRefs' }))),
    ...closedPorts.map(({ namespace, name, port, entryPoint }) => ({
      entryPoint,
      state: 'failing' as const,
      cause: `connections to TCP port ${port} are closed: Service ${namespace}/${name} does not exist`,
      fix: 'create the Service, or remove the port from the setting tcpServices',
    })),
  ].map((route) => ({ ...NO_ROUTE, ...route }));
}

function rejection(cause: string, fix: string): Diagnosis {
  return { state: 'rejected', cause, fix };
}

/** The parents that have not accepted a route of Gateway API. */
function refusals(patch: string | undefined): readonly Diagnosis[] {
  if (patch?.includes('"False"') !== true) return [];
  const { rendered, deployed = rendered } = JSON.parse(patch) as StatusPatch;
  const parents = (deployed?.['parents'] ?? []) as readonly ParentStatus[];
  const fix = "correct the route, or the parent's listeners";
  return parents.flatMap(({ parentRef, conditions = [] }) =>
    conditions
      .filter(({ type, status }) => type === 'Accepted' && status === 'False')
      .map(({ message }) => rejection(`its parent ${parentRef?.name} does not accept it: ${message}`, fix)),
  );
}
