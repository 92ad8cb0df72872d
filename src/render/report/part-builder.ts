import type { StoredObject } from '../../store/canonical.js';
import { valuesAt } from '../../store/json-path.js';
import { revisionOf } from '../../store/revision.js';
import { SEPARATOR } from '../../store/snapshot.js';
import { refOf, resultsOf, statusOf } from '../effects/effect-index.js';
import { instanceKey, parseInstanceKey, refKey } from '../protocol/keys.js';
import { type ObjectRef, quarantineEffect, type QuarantineEntry } from '../protocol/objects.js';
import * as report from '../protocol/route-report.js';
import type { DeclaredRoute } from '../protocol/traffic.js';
import { appliesNow, type LogicalEvent } from '../stages/instance-result.js';
import { storedIn } from '../session/render-state.js';
import { certificateFaultOf } from '../traffic/certificate-faults.js';
import type { Declaration } from '../traffic/declaration.js';
import { certificateOwnerOf, entryPointsWith, handoffsAbove } from '../traffic/handoffs.js';
import { describeRoute } from '../traffic/list-routes.js';
import { MemoizedRouter } from '../traffic/memoized-router.js';
import { first } from '../traffic/traffic-index.js';
import { mapValues, withholder } from '../traffic/withheld.js';
import type { BackendServerIndex } from './backend-servers.js';
import type { MarkedRoot } from './marked-root.js';
import { eventsOf, findingsOf, messageFor, type Subject } from './object-findings.js';
import { isForeign, namesOthers, objectRoutes, type RouteFacts } from './object-routes.js';
import type { OwnerIndex } from './owner-index.js';
import { PartBudget } from './report-size.js';

export interface PartInputs {
  readonly root: MarkedRoot;
  readonly owners: OwnerIndex;
  readonly servers: BackendServerIndex;
  /** The reader has the objects, so nothing is withheld. */
  readonly isLocal: boolean;
}

const MAX_WARNINGS = 20;
const HIDDEN_OWNER = instanceKey({ component: '', source: 'Object', namespace: '', name: report.OTHER_NAMESPACE });

/** The end of the object's certificate. */
export function expiryOf({ state }: MarkedRoot, ref: ObjectRef): number | undefined {
  return resultsOf(state.effects, ref)
    .flatMap(({ events }) => events)
    .find(({ reason, schedule }) => reason === 'CertificateExpired' && schedule?.metric === true)?.schedule?.from;
}

/** Collects the content of one part. Equal inputs give equal text, in whatever order their changes came. */
export class PartBuilder {
  readonly #router: MemoizedRouter;
  readonly #budget: PartBudget;
  readonly #objects: Record<'own' | 'full', report.ReportedObject[]> = { own: [], full: [] };
  /** As JSON. */
  readonly #declarations: string[] = [];
  readonly #context = new Set<string>();
  readonly #isShared = new Map<string, boolean>();
  readonly #backends = new Set<string>();

  constructor(
    private readonly namespace: string,
    private readonly inputs: PartInputs,
  ) {
    this.#router = new MemoizedRouter(inputs.root.state.traffic);
    this.#budget = new PartBudget(inputs.root.state.traffic);
  }

  /** @param key The `refKey` of an object. */
  add(key: string): void {
    const { root, owners, isLocal } = this.inputs;
    const ref = refOf(key);
    const owned = owners.declarationsOf(key);
    const isTooLarge = !isLocal && !this.#budget.spend(owned);
    const declarations = isTooLarge ? [] : owned;
    // A quarantined object is served from a revision that its readers cannot get.
    const served = root.quarantined.has(key) ? undefined : storedIn(root.state, ref);
    const withhold = isLocal ? String : withholder(served);
    for (const { kind, owner, record } of declarations) {
      if (kind !== 'fault')
        this.#declarations.push(JSON.stringify({ kind, owner, record: mapValues(record, withhold) }));
      if (kind === 'route') for (const { name } of record.backends) this.#backends.add(name);
      // No route names the backend of a canary.
      if (kind === 'backend') this.#backends.add(record.section ?? record.name);
    }
    const facts = this.#factsOf(ref, declarations);
    for (const route of facts.declared) this.#addContext(route);
    const about = { ...this.#about(ref, facts), ...(isTooLarge && { isTooLarge }) };
    const events = isTooLarge ? [] : eventsOf(root, ref);
    const objectFor = (visible?: string): report.ReportedObject => {
      if (isTooLarge) return { ...about, routes: [] };
      const texts = objectRoutes(facts, visible).map((route) => JSON.stringify(mapValues(route, withhold)));
      const routes = texts.sort().map((text) => JSON.parse(text) as report.ReportedRoute);
      const subject = { root, ref, routes, isForTenants: visible !== undefined };
      // The Events of a quarantined object are those of another revision.
      const findings = facts.quarantine === undefined ? findingsOf(subject, events) : [];
      const warnings = hasFailure(facts, declarations) ? warningsOf(subject, events) : undefined;
      const isUnserved = routes.length > 0 || findings.some(({ severity }) => severity === 'unserved');
      const hasTraffic = declarations.some(({ kind }) => kind === 'route' || kind === 'listener');
      const hosts = isUnserved && !hasTraffic ? hostsIn(served) : [];
      return {
        ...about,
        routes,
        warnings,
        ...(hosts.length > 0 && { hosts }),
        ...(findings.length > 0 && { findings }),
      };
    };
    const full = objectFor();
    const isRedacted =
      !isLocal &&
      (facts.declared.some((route) => namesOthers(route, this.namespace)) ||
        events.some((event) => messageFor({ root, ref, isForTenants: true }, event) !== event.message));
    this.#objects.full.push(full);
    this.#objects.own.push(isRedacted ? objectFor(this.namespace) : full);
  }

  get content(): NonNullable<report.ReportPart['content']> {
    const { own, full } = this.#objects;
    const { root, servers } = this.inputs;
    const textOf = (objects: report.ReportedRoutes['objects']): string =>
      JSON.stringify({ sources: root.sources, objects } satisfies report.ReportedRoutes);
    const parsed = (texts: Iterable<string>): report.ReportedDeclaration[] =>
      [...texts].sort().map((text) => JSON.parse(text) as report.ReportedDeclaration);
    const shared = [...this.#isShared].flatMap(([place, isShared]) => (isShared ? place.split(SEPARATOR, 1) : []));
    const traffic: report.ReportedTraffic = {
      declarations: parsed(this.#declarations),
      context: parsed(this.#context),
      sharedHosts: [...new Set(shared)].sort(),
      servers: Object.fromEntries([...this.#backends].sort().map((name) => [name, servers.of(name)])),
    };
    const routes = own.flatMap((object) => object.routes);
    const problems =
      routes.filter((route) => report.isProblem(route) || route.tlsProblem).length +
      own.flatMap(lastingProblems).length;
    return {
      counts: { routes: routes.length, problems },
      routes: textOf(own),
      fullRoutes: own.some((object, at) => object !== full[at]) ? textOf(full) : undefined,
      traffic: JSON.stringify(traffic),
    };
  }

  #factsOf(ref: ObjectRef, declarations: readonly Declaration[]): RouteFacts {
    const { root, servers } = this.inputs;
    const { traffic, effects } = root.state;
    return {
      declared: declarations.flatMap((one) =>
        one.kind === 'route' ? describeRoute(root.config, this.#router, one) : [],
      ),
      faults: declarations.flatMap((one) => (one.kind === 'fault' ? one.record : [])),
      status: statusOf(effects, ref),
      quarantine: this.#quarantineOf(ref),
      closedPorts: root.tcpServices.filter(
        (service) => refKey(service) === refKey(ref) && first(traffic, 'route', [service.entryPoint]) === undefined,
      ),
      servers,
    };
  }

  /** A reason may quote what is wrong, and more people may read reports than Secrets. */
  #quarantineOf(ref: ObjectRef): QuarantineEntry | undefined {
    const { root, isLocal } = this.inputs;
    const entry = root.quarantined.get(refKey(ref))?.entry;
    const isSecret = !isLocal && entry !== undefined && root.kindOf(ref) === 'Secret';
    return isSecret ? { ...entry, reason: 'see the rendergate log for the cause' } : entry;
  }

  #about(ref: ObjectRef, { quarantine }: RouteFacts): Omit<report.ReportedObject, 'routes'> {
    const { root } = this.inputs;
    const object = root.objectOf(ref);
    const [generation] = valuesAt(object, ['metadata', 'generation']) as readonly (number | undefined)[];
    return {
      alias: ref.alias,
      kind: root.kindOf(ref),
      name: ref.name,
      ...(object && root.isSource(ref) && { generation, revision: revisionOf(object) }),
      expires: expiryOf(root, ref),
      ...(quarantine && {
        quarantine: { reason: quarantine.reason, effect: quarantineEffect(quarantine), hosts: hostsIn(object) },
      }),
    };
  }

  #addContext({ entryPoint, answer: { match, certificate } }: DeclaredRoute): void {
    const { host } = match;
    const place = host + SEPARATOR + entryPoint;
    if (this.#isShared.has(place)) return;
    const isOthers = ({ owner }: Declaration): boolean => parseInstanceKey(owner).namespace !== this.namespace;
    const { index } = this.#router;
    const site = this.#router.listener(entryPoint, host)?.record.aliasOf ?? host;
    const entryPoints = entryPointsWith(index, entryPoint);
    this.#isShared.set(
      place,
      entryPoints.some((one) => this.inputs.owners.routesOn(one, site).some(isOthers)),
    );
    const hide = (kind: string, record: object): unknown =>
      this.#context.add(JSON.stringify({ kind, owner: HIDDEN_OWNER, record: mapValues(record, () => null) }));
    for (const listener of entryPoints.map((one) => this.#router.listener(one, host))) {
      if (listener && isOthers(listener)) hide('listener', { ...listener.record, rank: undefined, field: undefined });
    }
    for (const handoff of handoffsAbove(index, entryPoint, host).filter(isOthers)) hide('handoff', handoff.record);
    if (!isForeign(certificate, this.namespace)) return;
    const fault = certificateFaultOf(this.#router, entryPoint, host);
    hide('certificate', {
      entryPoint: certificateOwnerOf(index, entryPoint),
      host,
      secret: report.OTHER_NAMESPACE,
      ...(fault && (fault.type === 'out-of-date' ? { outOfDate: { validFrom: fault.validFrom } } : { names: [] })),
    });
  }
}

function hasFailure({ declared }: RouteFacts, declarations: readonly Declaration[]): boolean {
  return (
    declared.some(({ answer }) => answer.failure !== undefined) ||
    declarations.some(({ kind, record }) => kind === 'listener' && record.failure !== undefined)
  );
}

function warningsOf(subject: Subject, events: readonly LogicalEvent[]): readonly string[] {
  return [...new Set(events.filter(appliesNow).map((event) => messageFor(subject, event)))].slice(0, MAX_WARNINGS);
}

/** A report is not written again when time passes, so it does not count what depends on the time. */
function lastingProblems({ findings = [] }: report.ReportedObject): readonly report.ReportedFinding[] {
  return findings.filter(({ severity, from, until }) => severity !== 'advice' && (from ?? until) === undefined);
}

/** An object that is not served at all declares no host. */
function hostsIn(object: StoredObject | undefined): readonly string[] {
  const hosts = new Set<string>();
  JSON.stringify(object?.['spec'], (key, value: unknown) => {
    if (/^host(name)?s?$/.test(key)) for (const host of [value].flat()) if (typeof host === 'string') hosts.add(host);
    return value;
  });
  return [...hosts];
}
