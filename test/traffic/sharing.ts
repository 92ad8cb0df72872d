// The manual's rule for a host that both kinds name. It chooses between the answers that the same objects get from an install
// without a shared Gateway, so it uses none of the code that divides the hosts.
import { ViewTraffic } from '../../src/tools/explain/reported-traffic.js';
import type { ExplainedEntryPoint } from '../../src/tools/explain/request.js';
import { type View, viewOfEngine } from '../../src/tools/live/view.js';
import type { Engine } from '../../src/tools/offline/engine.js';
import type { RouteRow } from '../../src/tools/routes/route-row.js';
import { routeTable } from '../../src/tools/routes/route-table.js';
import { explain } from './explained.js';
import { CHALLENGE, PREFER_ROUTES, SHARED_GATEWAY } from './objects.js';
import type { Sample } from './properties.js';
import { INGRESS, type TestRequest } from './requests.js';

type Kind = 'Ingress' | 'Gateway';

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
    const kind =
      solverOf(ofIngress, ofGateway) ?? this.#kindOf(request.host) ?? (ofIngress?.answer ? 'Ingress' : 'Gateway');
    const alone = kind === 'Ingress' ? await this.#explain({ ...request, gateway: undefined }) : ofGateway;

    if (alone?.answer !== undefined && alone.certificate !== undefined && explained?.certificate === undefined)
      return `the handshake fails, although the ${kind} has a certificate`;
    if (request.port === 443 && alone?.certificate === undefined) {
      // The other kind may have a certificate for the name, but must not get the request.
      const isOtherKind =
        explained?.answer !== undefined && (explained.entryPoint === INGRESS) !== (kind === 'Ingress');
      return isOtherKind ? `the ${kind} has the host` : undefined;
    }
    return ruleOf(alone) === ruleOf(explained)
      ? undefined
      : `the ${kind} has the host, and answers with ${ruleOf(alone)}`;
  }

  /** Undefined if neither kind names the host. */
  #kindOf(host: string): Kind | undefined {
    const rows = this.rows.filter(({ match }) => match !== undefined && !isChallenge(match));
    const routeNames = rows.flatMap(({ entryPoint = '', match }) =>
      GATEWAY_ENTRY_POINTS.includes(entryPoint) ? (match?.host ?? []) : [],
    );
    const isKept = (name: string): boolean =>
      rows
        .filter(({ entryPoint, match }) => entryPoint === INGRESS && match?.host === name)
        .some((row) => !routeNames.includes(name) || !this.#prefersRoutes(row));

    if (isKept(host)) return 'Ingress';
    if (routeNames.includes(host)) return 'Gateway';
    if (isKept(host.replace(/^[^.]+/, '*'))) return 'Ingress';
    return routeNames.some((name) => name.startsWith('*.') && host.endsWith(name.slice(1))) ? 'Gateway' : undefined;
  }

  #prefersRoutes({ object: { namespace, name } }: RouteRow): boolean {
    return this.engine.cluster.get({ alias: 'ingresses', namespace, name })?.text?.includes(PREFER_ROUTES) === true;
  }

  async #explain(request: TestRequest): Promise<ExplainedEntryPoint | undefined> {
    return (await explain(this.view, this.#traffic, { ...request, isShared: false }))[0];
  }
}

/** A solver gets its challenge whichever kind has the host, and that of an Ingress wins a tie. */
function solverOf(
  ofIngress: ExplainedEntryPoint | undefined,
  ofGateway: ExplainedEntryPoint | undefined,
): Kind | undefined {
  if (ofIngress?.answer !== undefined && isChallenge(ofIngress.answer.match)) return 'Ingress';
  return ofGateway?.answer !== undefined && isChallenge(ofGateway.answer.match) ? 'Gateway' : undefined;
}

function isChallenge({ path, pathType }: NonNullable<RouteRow['match']>): boolean {
  return path === CHALLENGE && pathType === 'exact';
}

function ruleOf(explained: ExplainedEntryPoint | undefined): string {
  if (explained?.answer === undefined) return 'no rule';
  const { object, rule } = explained.answer;
  return `${object.kind} ${object.namespace}/${object.name} ${rule}`;
}
