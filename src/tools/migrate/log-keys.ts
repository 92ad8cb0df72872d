// The keys of the ConfigMap that configure the access log.
import { type ChartValues, TRANSLATED, UNNEEDED, unsupported } from './chart-values.js';
import { NGINX_PREFIX } from './ingress.js';
import { adaptFormat } from './log-format.js';
import { ifChanged, type Translation } from './translation.js';

const FORMAT = ['extraContext', 'accessLog', 'format'];
const CONNECTIONS = "connections of TCP services are always logged, in HAProxy's format";

/** `log-format-upstream` replaces it. */
export function setDefaultLogFormat(values: ChartValues): void {
  values.set(FORMAT, 'ingress-nginx');
}

const upstreamFormat: Translation = ({ value, values }) => {
  const adapted = adaptFormat(value);
  if (typeof adapted === 'string')
    return unsupported(`is replaced by ingress-nginx's default line, because ${adapted}`);
  values.set(FORMAT, adapted.format);
  if (adapted.dropped.length === 0) return TRANSLATED;
  return unsupported(`is carried over without ${adapted.dropped.join(', ')}, which cannot be logged`);
};

const jsonEscapes: Translation = ({ settings }) => {
  const adapted = adaptFormat(settings.get('log-format-upstream')?.trim() ?? '');
  return typeof adapted !== 'string' && adapted.isJson
    ? TRANSLATED
    : unsupported('only a format that is a JSON object gets the escapes of JSON');
};

const disableLog: Translation = ({ values }) => {
  values.setDefaultAnnotation(`${NGINX_PREFIX}enable-access-log`, 'false');
  const message =
    'an Ingress can turn its log on again with enable-access-log; ' +
    'requests that reach no Ingress, and connections of TCP services, are still logged';
  return { status: 'translated', message };
};

export const LOG_KEYS: Readonly<Record<string, Translation>> = {
  'log-format-upstream': upstreamFormat,
  'log-format-escape-json': ifChanged(false, jsonEscapes),
  'log-format-escape-none': ifChanged(false, () => unsupported("a client's text is always escaped")),
  'log-format-stream': () => unsupported(CONNECTIONS),
  'disable-access-log': ifChanged(false, disableLog),
  'disable-http-access-log': ifChanged(false, disableLog),
  'disable-stream-access-log': ifChanged(false, () => unsupported(CONNECTIONS)),
  'skip-access-log-urls': () =>
    unsupported('these URLs are logged; give them an Ingress of their own with enable-access-log: "false"'),
  'enable-access-log-for-default-backend': ({ value }) =>
    /^(true|t|1)$/i.test(value) ? UNNEEDED : unsupported('requests that match no rule are logged'),
};
