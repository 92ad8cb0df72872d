import { BlockList, isIPv6 } from 'node:net';
import {
  type AccessRule,
  type Answer,
  type AnswerBackend,
  type Failure,
  failureText,
  type RequestTrace,
} from '../../render/protocol/traffic.js';

/** As HOST:PORT. Undefined if they could not be read. */
export type KnownEndpoints = Readonly<Record<'main' | 'canary', readonly string[] | undefined>>;

/** What happens to a request. A rule with several backends has an outcome for each. */
export interface Outcome {
  readonly type: 'forward' | 'redirect' | 'failure';
  /** The part of the requests, from 0 to 1. */
  readonly share: number;
  /** HAProxy's own answer. A failure without a status is a refused connection. */
  readonly status?: number | undefined;
  readonly cause?: string | undefined;
  /** The section of haproxy.cfg. */
  readonly backend?: string | undefined;
  readonly service?: string | undefined;
  readonly endpoints?: readonly string[] | undefined;
  readonly canaryEndpoints?: readonly string[] | undefined;
}

export interface Prediction {
  /** For a client that passes the rules in `unevaluated`. */
  readonly outcomes: readonly Outcome[];
  /** The access rules that come before the outcomes, and that depend on credentials or on an unknown address. */
  readonly unevaluated: readonly AccessRule[];
}

/** Follows the order of a backend's rules: fixed responses, the redirect to HTTPS, access rules, other redirects, and the servers. */
export function predict(
  { answer, refusal }: RequestTrace,
  endpoints: ReadonlyMap<string, KnownEndpoints>,
  source: string | undefined,
): Prediction {
  const unevaluated: AccessRule[] = [];
  const only = (outcome: Omit<Outcome, 'share'>): Prediction => ({ outcomes: [{ ...outcome, share: 1 }], unevaluated });
  if (answer === undefined) return only(failed(refusal));
  if (failsAsAWhole(answer)) return only(failed(answer.failure));
  const action = answer.actions.find(({ status }) => status !== undefined);
  const type = (action?.status ?? 0) < 400 ? 'redirect' : 'failure';
  const response = action && ({ type, status: action.status, cause: action.description } as const);
  if (response !== undefined && (action?.scheme === 'http' || action?.isPublic === true)) return only(response);
  // A route that refuses every client does so after the rules of its parents.
  const isClosed = answer.backends.every(({ failure }) => failure?.status === 403);
  for (const rule of answer.access.filter(({ parent }) => !isClosed || parent !== undefined)) {
    if (rule.sources === undefined || rule.values === undefined || source === undefined) unevaluated.push(rule);
    else if (isListed(source, rule.values) === (rule.sources === 'deny')) {
      const cause = `${source} is ${rule.sources === 'deny' ? 'in' : 'not in'} the ${rule.type}`;
      return only({ type: 'failure', status: rule.status, cause });
    }
  }
  if (isClosed) return only(failed(answer.failure));
  if (response !== undefined) return only(response);
  const backends = answer.backends.filter(({ weight }) => weight > 0);
  const total = backends.reduce((sum, { weight }) => sum + weight, 0);
  const outcomes = backends.map((one) => outcomeOf(one, one.weight / total, endpoints.get(one.name)));
  return { outcomes: outcomes.sort((a, b) => b.share - a.share), unevaluated };
}

function failed(failure: Failure | undefined): Omit<Outcome, 'share'> {
  return { type: 'failure', ...(failure && { status: failure.status, cause: failureText(failure) }) };
}

function failsAsAWhole({ failure, backends }: Answer): boolean {
  return failure !== undefined && !backends.some((one) => one.failure !== undefined && one.weight > 0);
}

function outcomeOf(
  { name, service, failure }: AnswerBackend,
  share: number,
  endpoints: KnownEndpoints | undefined,
): Outcome {
  const { main, canary = [] } = endpoints ?? { main: [] };
  const target = { share, backend: name, service, canaryEndpoints: canary.length > 0 ? canary : undefined };
  if (failure !== undefined) return { ...failed(failure), ...target };
  if (main?.length !== 0) return { type: 'forward', ...target, endpoints: main };
  const cause = `${service === undefined ? `backend ${name}` : `Service ${service}`} has no ready endpoints`;
  return { type: 'failure', status: 503, cause, ...target, endpoints: [] };
}

function isListed(address: string, networks: readonly string[]): boolean {
  const familyOf = (text: string): 'ipv4' | 'ipv6' => (isIPv6(text) ? 'ipv6' : 'ipv4');
  const list = new BlockList();
  for (const network of networks) {
    const [base = '', length] = network.split('/');
    if (length === undefined) list.addAddress(base, familyOf(base));
    else list.addSubnet(base, Number(length), familyOf(base));
  }
  return list.check(address, familyOf(address));
}
