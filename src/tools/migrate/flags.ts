// Translates the command-line flags of ingress-nginx into chart values.
import { isIP } from 'node:net';
import { valuesSchema } from '../../install/values-schema.js';
import { type ChartValues, invalid, type Outcome, UNNEEDED, unsupported } from './chart-values.js';
import type { Controller } from './controller.js';
import { booleanOf, NGINX_PREFIX } from './ingress.js';

type Translation = (value: string, values: ChartValues, controller: Controller) => Outcome;

const udpServices: Translation = (value, _, { referenced }) =>
  referenced.get(value)?.size === 0
    ? UNNEEDED
    : unsupported('UDP ports are not proxied; expose those Services with a load balancer');

const tcpServices: Translation = (value, values, { referenced }) => {
  const entries = referenced.get(value);
  if (entries === undefined) return unsupported('its ConfigMap was not found; copy its entries to the chart value tcp');
  if (entries.size === 0) return UNNEEDED;
  const { data } = valuesSchema.shape.tcp.safeParse(Object.fromEntries(entries));
  return data ? values.set(['tcp'], data) : invalid('a ConfigMap of ports and NAMESPACE/NAME:PORT');
};

const enableMetrics: Translation = (value, values) => {
  const isOn = booleanOf(value);
  if (isOn === undefined) return invalid('"true" or "false"');
  if (!isOn) return UNNEEDED;
  values.set(['extraContext', 'routeMetrics'], true);
  values.set(['extraContext', 'ingressNginxMetrics'], true);
  const message =
    'the request count, two durations and the certificate expiry keep their names, without the labels method, path ' +
    'and controller_*; scrape the new Pods, and rewrite other queries (see docs/guides/ingress-nginx-metrics.md)';
  return { status: 'translated', message };
};

const FLAGS: Readonly<Record<string, Translation>> = {
  'annotations-prefix': (value) =>
    `${value}/` === NGINX_PREFIX
      ? UNNEEDED
      : unsupported(`only ${NGINX_PREFIX} is read; rename the annotations, including access rules, and run again`),
  'default-backend-service': (value, values) => {
    if (!/^[a-z0-9-]+\/[a-z0-9-]+$/.test(value)) return invalid('NAMESPACE/NAME');
    values.set(['extraContext', 'errorPageService'], value);
    const message =
      'it serves only custom-http-errors; for unknown hosts, add an Ingress with only spec.defaultBackend';
    return { status: 'translated', message };
  },
  'default-ssl-certificate': (value, values) =>
    /^[a-z0-9-]+\/[a-z0-9.-]+$/.test(value)
      ? values.set(['extraContext', 'defaultCertificate'], value)
      : invalid('NAMESPACE/NAME'),
  'enable-metrics': enableMetrics,
  'enable-ssl-chain-completion': (value) =>
    booleanOf(value) ? unsupported('add the intermediate certificates to each Secret') : UNNEEDED,
  'enable-ssl-passthrough': () => UNNEEDED,
  'publish-status-address': (value, values) =>
    values.set(
      ['extraContext', 'publishedAddresses'],
      value.split(',').map((address) => (isIP(address) ? { ip: address } : { hostname: address })),
    ),
  'tcp-services-configmap': tcpServices,
  'udp-services-configmap': udpServices,
  'watch-ingress-without-class': (value, values) =>
    booleanOf(value) ? values.set(['ingressClass', 'default'], true) : UNNEEDED,
  'watch-namespace': (value, values) =>
    value === '' ? UNNEEDED : values.set(['config', 'watchedResources', 'ingresses', 'namespaces'], [value]),
  'watch-namespace-selector': () => unsupported('list the namespaces in the chart value watchNamespaces'),
};

/** They configure the process, its webhook, the details of its metrics or its class. */
const PROCESS_FLAGS =
  /^(v$|configmap$|controller-class$|ingress-class|election-|validating-webhook|publish-service$|metrics|report-|update-status|health|profil|log|sync-|shutdown-|post-shutdown-|maxmind-|apiserver-host$|kubeconfig$|.*-(port|buckets)$|disable-(leader-election|full-test|sync-events)$|enable-annotation-validation$)/;

export function translateFlags(controller: Controller, values: ChartValues): void {
  for (const [name, value] of flagsOf(controller)) {
    if (PROCESS_FLAGS.test(name)) continue;
    const translate = Object.hasOwn(FLAGS, name) ? FLAGS[name] : undefined;
    const { status, message } = translate?.(value, values, controller) ?? unsupported();
    values.record(`--${name}`, status, message);
  }
}

/** Includes `--enable-metrics` for a release before 1.12, in which it is on by default. */
function flagsOf({ flags = new Map(), image = '' }: Controller): ReadonlyMap<string, string> {
  const [, major, minor] = /:(?:v|nginx-)?(\d+)\.(\d+)\.\d+[^/]*$/.exec(image) ?? [];
  const hasMetricsByDefault = major === '0' || (major === '1' && Number(minor) < 12);
  return hasMetricsByDefault ? new Map([['enable-metrics', 'true'], ...flags]) : flags;
}
