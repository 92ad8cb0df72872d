import { examples } from '../../input/summary.js';
import { type AccessRule, fieldOf, type Match } from '../../render/protocol/traffic.js';
import { PENDING, type View } from '../live/view.js';
import type { Outcome } from './outcomes.js';
import { type ClientRequest, DEFAULT_PORTS } from './parse-request.js';
import { printable, type Report } from './report.js';
import { ViewTraffic } from './reported-traffic.js';
import { type ExplainedEntryPoint, explainRequest } from './request.js';
import { type UnservedObjects, unservedObjects } from './unserved-objects.js';

type Row = readonly [label: string, text: string];

/** The text shows this many items of a list. JSON has them all. */
const MAX_LISTED = 10;
const LABEL_WIDTH = 13;

/** The exit code is 0 if an entry point forwards or redirects the request, and 2 if a rule that was not read may. */
export async function reportOnRequest(
  view: View,
  request: ClientRequest,
  traffic = new ViewTraffic(view),
): Promise<Report> {
  const all = await explainRequest(view, request, traffic);
  const answering = all.filter(({ answer }) => answer !== undefined);
  // A route for any host at one address says nothing of the objects that name the host at another.
  const isCatchAll = ({ answer }: ExplainedEntryPoint): boolean => answer?.match.host === '*';
  const hidden = answering.every(isCatchAll) ? all.filter((one) => !one.answer && namesHost(one)) : [];
  const entryPoints = answering.length > 0 ? [...hidden, ...answering] : all;
  const { scheme, host, port, target, method, headers, source } = request;
  const unserved = all.length === 0 ? unservedObjects({}, host, traffic) : undefined;
  const isUnknown = view.namespace !== undefined && answering.length === 0;
  // The query and the values of headers can be credentials.
  const url = `${scheme}://${host}${port === DEFAULT_PORTS[scheme] ? '' : `:${port}`}${target.replace(/\?.*/, '')}`;
  const lines = [
    ...(view.gaps.size > 0 ? ['This answer is unverified:', ...[...view.gaps].map((gap) => `  ${gap}`), ''] : []),
    `${method} ${url}${source === undefined ? '' : ` from ${source}`}`,
    ...(all.length === 0 && !isUnknown
      ? ['', `not served: no object declares a listener or rule for ${scheme} on port ${port}`]
      : []),
    ...(unserved ? unservedRows(unserved).map(lineOf) : []),
    ...entryPoints.flatMap((entryPoint) => [
      '',
      `Entry point: ${entryPoint.entryPoint}`,
      ...rowsOf(entryPoint).map(lineOf),
    ]),
  ];
  const specific = entryPoints.filter((one) => !isCatchAll(one));
  const deciding = specific.length > 0 ? specific : entryPoints;
  const isServed = deciding.some(({ outcomes }) => outcomes.some(({ type }) => type !== 'failure'));
  return {
    json: { request: { method, url, headers: headers.map(([name]) => name), source }, entryPoints, ...unserved },
    lines: lines.map(printable),
    exitCode: isUnknown ? 2 : isServed ? 0 : 1,
  };
}

function namesHost({ quarantined, rejected, listener }: ExplainedEntryPoint): boolean {
  return quarantined.length + rejected.length > 0 || (listener !== undefined && listener.host !== '*');
}

function rowsOf({ listener, certificate, answer, nearest, ...rest }: ExplainedEntryPoint): Row[] {
  const { outcomes, unevaluated, route, warnings, pending } = rest;
  const canaryEndpoints = outcomes.flatMap((outcome) => outcome.canaryEndpoints ?? []);
  const row = (label: string, text: string | undefined): Row[] => (text === undefined ? [] : [[label, text]]);
  return [
    ...row('listener', listener && fieldOf(listener.object, listener.field)),
    ...row('certificate', certificate && `Secret ${certificate}`),
    ...row('HTTP/3', certificate && answer?.http3 && 'offered on the same port over UDP'),
    ...row('rule', answer && fieldOf(answer.object, answer.rule)),
    ...row('match', answer && matchText(answer.match)),
    ...(answer?.access ?? []).flatMap((rule) => row('access', accessText(rule, unevaluated.includes(rule)))),
    ...(answer?.actions ?? []).flatMap(({ description }) => row('action', description)),
    ...outcomes.flatMap((outcome) => [
      ...row('result', outcomeText(outcome)),
      ...row(
        'endpoints',
        outcome.type === 'forward' && outcome.endpoints ? examples(outcome.endpoints, MAX_LISTED) : undefined,
      ),
    ]),
    ...row('canary', answer?.canary && `Service ${answer.canary.service} for ${answer.canary.when}`),
    ...row('endpoints', canaryEndpoints.length > 0 ? examples(canaryEndpoints, MAX_LISTED) : undefined),
    ...row('state', route?.state),
    ...warnings.slice(0, MAX_LISTED).flatMap((message) => row('event', message)),
    ...row('nearest', nearest && `${fieldOf(nearest.object, nearest.rule)}: ${nearest.reason}`),
    ...unservedRows(rest),
    ...row('pending', pending && PENDING),
  ];
}

function unservedRows({ quarantined, rejected }: UnservedObjects): Row[] {
  return [
    ...quarantined.map(({ object, reason, effect }): Row => [
      'quarantined',
      `${fieldOf(object)}: ${reason}; ${effect}`,
    ]),
    ...rejected.map(({ object, cause, fix }): Row => ['rejected', `${fieldOf(object)}: ${cause}; ${fix}`]),
  ];
}

function lineOf([label, text]: Row): string {
  return `  ${label.padEnd(LABEL_WIDTH)}${text}`;
}

function matchText({ host, path, pathType, method, headers = [], query = [] }: Match): string {
  return [
    host === '*' ? 'any host' : `host ${host}`,
    `${{ exact: 'exact path', prefix: 'prefix', 'string-prefix': 'string prefix', regex: 'regular expression' }[pathType]} ${path}`,
    ...(method === undefined ? [] : [`method ${method}`]),
    ...headers.map((name) => `header ${name}`),
    ...query.map((name) => `query parameter ${name}`),
  ].join(', ');
}

function accessText({ type, values = [], sources, status, parent }: AccessRule, isUnevaluated: boolean): string {
  const source = parent === undefined ? '' : ` (${parent})`;
  const rule = (values.length === 0 ? type : `${type} ${examples(values, MAX_LISTED)}`) + source;
  if (!isUnevaluated) return rule;
  const clients =
    sources === undefined ? 'clients that fail it' : sources === 'allow' ? 'other clients' : 'these clients';
  return `${rule}: ${clients} get ${status ?? 'a failed TLS handshake'}`;
}

function outcomeText({ type, share, status, cause = '', service, backend = '' }: Outcome): string {
  const part = share === 1 ? '' : `${Number((share * 100).toPrecision(3))}%: `;
  if (type === 'redirect') return `${part}${status} ${(status ?? 0) < 300 ? cause : 'redirect'}`;
  if (type === 'failure') return `${part}${status ?? 'connection refused'}: ${cause}`;
  return `${part}forwarded to ${service === undefined ? `backend ${backend}` : `Service ${service}`}`;
}
