import { dashboardJson, graph, quantileBy, rateBy, ROUTE, ROUTE_LEGEND, stat, variable } from './panels.js';

const NEEDS_ROUTE_METRICS = 'No data. Is extraContext.routeMetrics on?';

/** A metric of the chosen install. */
function own(name: string, labels = ''): string {
  return `${name}{namespace="$namespace"${labels && `, ${labels}`}}`;
}

const states = [
  stat('Leaders', `sum(${own('rendergate_leader')})`, 'from', 1),
  stat('Cold replicas', `sum(${own('rendergate_cold')})`, 'below', 1),
  stat('Replicas failing to reconcile', `sum(${own('rendergate_reconcile_failing')})`, 'below', 1),
  stat('RenderConfig rejected', `max(${own('rendergate_config_rejected')})`, 'below', 1),
  stat('Quarantined objects', `max(${own('rendergate_quarantined_objects')})`, 'below', 1),
  stat('Stale proxies', `sum(${own('rendergate_proxy_stale')})`, 'below', 1),
];

const requests = rateBy(ROUTE, own('rendergate_route_requests_total'));
const firstByte = quantileBy(0.95, ROUTE, own('rendergate_route_first_byte_seconds_bucket'));
const failures = rateBy(ROUTE, own('rendergate_route_requests_total', 'code=~"5xx|other"'));

const routes = [
  graph('Busiest routes', 'reqps', `topk(10, ${requests})`, ROUTE_LEGEND)
    .description('Requests per second.')
    .noValue(NEEDS_ROUTE_METRICS),
  graph('Slowest routes, p95', 's', `topk(10, ${firstByte} >= 0)`, ROUTE_LEGEND)
    .description('The time until the response begins, so a long download or event stream does not count as slow.')
    .noValue(NEEDS_ROUTE_METRICS),
  graph('Failing routes', 'reqps', `topk(10, ${failures} > 0)`, ROUTE_LEGEND)
    .description('Requests per second that got a 5xx or no status.')
    .noValue('No failures, or extraContext.routeMetrics is off'),
];

const backendFailures = rateBy('proxy', own('haproxy_backend_http_responses_total', 'code="5xx"'));
const reloads = `sum by (cause, result) (increase(${own('rendergate_reloads_total')}[$__rate_interval]))`;
const updates = `rate(${own('rendergate_runtime_updates_total')}[$__rate_interval])`;

const proxies = [
  graph('HAProxy responses', 'reqps', rateBy('code', own('rendergate_proxy_responses_total')), '{{code}}'),
  graph('HAProxy connections', 'short', own('haproxy_process_current_connections'), '{{pod}}'),
  graph('Backends with most 5xx responses', 'reqps', `topk(10, ${backendFailures})`, '{{proxy}}').description(
    'These counters restart at each reload, so frequent reloads make the rates too low.',
  ),
  graph('Reloads', 'short', reloads, '{{cause}} {{result}}').span(12),
  graph('Updates without a reload', 'ops', updates, '{{pod}}').span(12),
];

function p99(label: string, histogram: string): string {
  return quantileBy(0.99, label, own(`${histogram}_bucket`));
}

const isServer = own('rendergate_cold');
const instancesLeft = `${own('rendergate_cold_render_instances_known')} - ${own('rendergate_cold_render_instances_done')}`;

const servers = [
  graph('Reviews', 'reqps', rateBy('verdict, reason', own('rendergate_reviews_total')), '{{verdict}} {{reason}}'),
  graph('Review duration, p99', 's', p99('verdict', 'rendergate_review_seconds'), '{{verdict}}'),
  graph('Review phases, p99', 's', p99('phase', 'rendergate_review_phase_seconds'), '{{phase}}'),
  graph('Reconciles', 'ops', rateBy('kind, result', own('rendergate_reconcile_renders_total')), '{{kind}} {{result}}'),
  graph('Reconcile duration, p99', 's', p99('kind', 'rendergate_reconcile_seconds'), '{{kind}}'),
  graph('Checker runs', 'ops', rateBy('lane, outcome', own('rendergate_checker_runs_total')), '{{lane}} {{outcome}}'),
  graph('Cold render: instances left', 'short', `(${instancesLeft}) and ${isServer}`, '{{pod}}'),
  graph('Watched objects', 'short', `max by (alias) (${own('rendergate_stored_objects')})`, '{{alias}}'),
  graph('Server memory', 'bytes', `${own('process_resident_memory_bytes')} and ${isServer}`, '{{pod}}'),
];

/** The dashboard for those who operate an install. */
export function operationsDashboard(): string {
  return dashboardJson({
    uid: 'rendergate',
    title: 'rendergate',
    variables: [variable('namespace', 'Namespace', 'label_values(rendergate_leader, namespace)')],
    panels: [...states, ...routes, ...proxies, ...servers],
  });
}
