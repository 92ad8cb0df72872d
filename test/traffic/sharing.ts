// The manual's rule for a host that both kinds name. It chooses between the answers that the same objects get from an install
// without a shared Gateway, so it uses none of the code that divides the hosts.
import type { V1Ingress } from '@kubernetes/client-node';
import { refKey } from '../../src/render/protocol/keys.js';
import { ViewTraffic } from '../../src/tools/explain/reported-traffic.js';
import type { ExplainedEntryPoint } from '../../src/tools/explain/request.js';
import { type View, viewOfEngine } from '../../src/tools/live/view.js';
import type { Engine } from '../../src/tools/offline/engine.js';
import type { RouteRow } from '../../src/tools/routes/route-row.js';
import { routeTable } from '../../src/tools/routes/route-table.js';
import { isInternal } from './classes.js';
import { explain } from './explained.js';
import { CERTIFICATES, CHALLENGE, PREFER_ROUTES, SHARED_GATEWAY } from './objects.js';
import type { Sample } from './properties.js';
import { ingressesAt, type TestRequest } from './requests.js';

type Kind = 'Ingress' | 'Gateway';

/** An Ingress, and a host that it names. */
interface IngressName {
  readonly namespace: string;
  readonly name: string;
  readonly host: string | undefined;
}

const GATEWAY_ENTRY_POINTS = [80, 443].map((port) => `Gateway ${SHARED_GATEWAY.join('/')} port ${port}`);

/** One state of the cluster, with each kind on ports of its own. */
export class SeparateKinds {
  readonly #traffic: ViewTraffic;

  private constructor(
    private readonly engine: Engine,
    private readonly view: View,
    private readonly rows: readonly RouteRow[],
  ) {
    this.#traffic = new ViewTraffic(view);
  }

  static async of(engine: Engine): Promise<SeparateKinds> {
    const view = await viewOfEngine(engine);
    return new SeparateKinds(engine, view, (await routeTable(view)).routes);
  }

  /** How the answer on a shared port differs from that of the kind that has the host, if it does. */
  async misdirection({ request, explained }: Sample): Promise<string | undefined> {
    // The rules of an Ingress do not depend on the scheme, so a missing certificate need not hide them.
    const ofIngress = await this.#explain({ ...request, gateway: undefined, port: 80 });
    const ofGateway = await this.#explain({ ...request, gateway: SHARED_GATEWAY });
    const kind = this.#solverOf(request) ?? this.#kindOf(request) ?? (ofIngress?.answer ? 'Ingress' : 'Gateway');
    const alone = kind === 'Ingress' ? await this.#explain({ ...request, gateway: undefined }) : ofGateway;

    const works = alone?.answer !== undefined && alone.answer.failure === undefined;
    if (works && isValidFor(alone.certificate, request.host) && explained?.certificate === undefined)
      return `the handshake fails, although the ${kind} has a certificate`;
    if (request.port === 443 && (alone?.certificate === undefined || explained?.certificate === undefined)) {
      // A failed handshake hides the rule. The other kind may have a certificate for the name, but must not get the request.
      const isOtherKind =
        explained?.answer !== undefined && (explained.entryPoint === ingressesAt(request)) !== (kind === 'Ingress');
      return isOtherKind ? `the ${kind} has the host` : undefined;
    }
    return ruleOf(alone) === ruleOf(explained)
      ? undefined
      : `the ${kind} has the host, and answers with ${ruleOf(alone)}`;
  }

  /** A solver gets its challenge whichever kind has the host, and that of an Ingress wins a tie. */
  #solverOf(request: TestRequest): Kind | undefined {
    const { host, path } = request;
    const entryPoints = this.rows
      .filter(({ match }) => path === CHALLENGE && match?.host === host && isChallenge(match))
      .map(({ entryPoint = '' }) => entryPoint);
    if (entryPoints.includes(ingressesAt(request))) return 'Ingress';
    return entryPoints.some((one) => GATEWAY_ENTRY_POINTS.includes(one)) ? 'Gateway' : undefined;
  }

  /** Undefined if neither kind names the host. */
  #kindOf(request: TestRequest): Kind | undefined {
    const { host } = request;
    const rows = this.rows.filter(({ match }) => match !== undefined && !isChallenge(match));
    const routeNames = rows.flatMap(({ entryPoint = '', match }) =>
      GATEWAY_ENTRY_POINTS.includes(entryPoint) ? (match?.host ?? []) : [],
    );
    const ingressNames = [
      ...rows.flatMap(({ entryPoint, match, object }) =>
        entryPoint === ingressesAt(request) ? { ...object, host: match?.host } : [],
      ),
      ...this.#namesWithoutRows(request),
    ];
    const isKept = (name: string): boolean =>
      ingressNames.some((one) => one.host === name && !(routeNames.includes(name) && this.#prefersRoutes(one)));

    if (isKept(host)) return 'Ingress';
    if (routeNames.includes(host)) return 'Gateway';
    if (isKept(wildcardOf(host))) return 'Ingress';
    return routeNames.some((name) => name.startsWith('*.') && host.endsWith(name.slice(1))) ? 'Gateway' : undefined;
  }

  /** A rule without paths has no row, and neither has an alias that is the host of another Ingress. */
  #namesWithoutRows(request: TestRequest): IngressName[] {
    return this.engine.cluster.objectsOf('ingresses').flatMap(({ namespace, name, text = '' }) => {
      const { metadata, spec } = JSON.parse(text) as V1Ingress;
      if (isInternal({ spec }) !== request.isInternal) return [];
      const isQuarantined = this.#traffic.objects.get(refKey({ alias: 'ingresses', namespace, name }))?.quarantine;
      if (isQuarantined || metadata?.annotations?.['rendergate.dev/canary'] !== undefined) return [];
      const rules = spec?.rules ?? [];
      const alias = rules.some(({ host }) => host) ? metadata?.annotations?.['rendergate.dev/server-alias'] : undefined;
      const hosts = rules.filter(({ http }) => http === undefined).map(({ host }) => host);
      return [...hosts, alias].map((host) => ({ namespace, name, host }));
    });
  }

  #prefersRoutes({ namespace, name }: IngressName): boolean {
    return this.engine.cluster.get({ alias: 'ingresses', namespace, name })?.text?.includes(PREFER_ROUTES) === true;
  }

  async #explain(request: TestRequest): Promise<ExplainedEntryPoint | undefined> {
    return (await explain(this.view, this.#traffic, { ...request, isShared: false }))[0];
  }
}

/** A Gateway with ports of its own also presents a certificate for other names, which no client accepts. */
function isValidFor(secret: string | undefined, host: string): boolean {
  const [, names = []] = Object.entries(CERTIFICATES).find(([name]) => secret?.endsWith(`/${name}`)) ?? [];
  return names.includes(host) || names.includes(wildcardOf(host));
}

function wildcardOf(host: string): string {
  return host.replace(/^[^.]+/, '*');
}

function isChallenge({ path, pathType }: NonNullable<RouteRow['match']>): boolean {
  return path === CHALLENGE && pathType === 'exact';
}

function ruleOf(explained: ExplainedEntryPoint | undefined): string {
  if (explained?.answer === undefined) return 'no rule';
  const { object, rule } = explained.answer;
  return `${object.kind} ${object.namespace}/${object.name} ${rule}`;
}
