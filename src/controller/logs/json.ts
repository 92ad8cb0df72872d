// The fields of the JSON access log.
import { MAIN_LAST_RESORT_PREFIX } from '../backend/servers.js';
import { OWN_BACKEND } from '../backend/sharing.js';
import { extraClassNames } from '../common/extra-classes.js';
import { REASON } from '../common/reasons.js';
import type { ExtraContext } from '../common/settings.js';
import { escaped, literal, orNothing, type Part } from './line.js';
import { partOf, templateParts } from './template.js';
import { endpoint, header, host, MAX_BACKEND_NAME, MAX_NUMBER, method } from './variables.js';
import { objectName, path, type Variable } from './variables.js';

export type Logged = 'requests' | 'streams' | 'passthrough' | 'tcp-services';

type Fields = Record<string, Part[]>;

const QUOTE: Part = { format: '"', length: 1 };
const MAX_MILLISECONDS = 11;

const quoted = (format: string, length: number): Part[] => [QUOTE, { format, length }, QUOTE];
const sample = (expression: string, length: number): Part[] => quoted(orNothing(expression), length);
const variable = (one: Variable): Part[] => [QUOTE, partOf(one, 'json'), QUOTE];
const number = (format: string, length = MAX_MILLISECONDS): Part[] => [{ format, length }];
/** Other fields do not shorten it. */
const hostName = (expression: string): Part[] => quoted(escaped(expression, host().length, 'json'), host().length);

/** If the main Service has answered for a canary, the name is that of the main backend. */
const answeringService = (): Variable => ({
  ...objectName('service', `${OWN_BACKEND},concat(,txn.log_main),regsub(_canary-[^_]*/$,)`),
  rules: [`http-response set-var(txn.log_main) str(/) if { srv_name -m beg ${MAIN_LAST_RESORT_PREFIX} }`],
});

const requestFields = (): Fields => ({
  method: variable(method()),
  host: hostName(host().source),
  path: variable(path()),
  status: number('%ST', 3),
  request_ms: number('%TR'),
  response_ms: number('%Tr'),
  total_ms: number('%Ta'),
  request_id: sample('var(txn.request_id)', 128),
  trace_id: sample('var(txn.trace_id)', 32),
  user_agent: variable(header('http', 'user_agent', true)),
  referer: variable(header('http', 'referer', false)),
});
const connectionFields = (): Fields => ({ host: hostName('var(txn.sni)'), total_ms: number('%Tt') });

function shippedFields(logged: Logged, extraContext: ExtraContext): Fields {
  const classSuffix = Math.max(0, ...extraClassNames(extraContext).map((name) => `.${name}`.length));
  // A passthrough backend has the name of the Ingress's HTTP backend, after "tls:".
  const backend = logged === 'passthrough' ? 'be_name,bytes(4)' : logged === 'requests' ? OWN_BACKEND : 'be_name';
  const reason =
    logged === 'requests' ? `var(${REASON})` : `str(/),concat(,${REASON}),concat(/,txn.unserved),word(1,/)`;
  return {
    time: sample('date,utime(%Y-%m-%dT%H:%M:%SZ)', 20),
    client: quoted('%ci', 45),
    namespace: variable(objectName('namespace', backend)),
    kind: variable(objectName('kind', backend)),
    name: variable(objectName('name', backend)),
    service_namespace: variable(objectName('service_namespace', backend)),
    service: variable(logged === 'requests' ? answeringService() : objectName('service', backend)),
    ...(logged === 'requests' ? requestFields() : connectionFields()),
    queue_ms: number('%Tw'),
    connect_ms: number('%Tc'),
    bytes_received: number('%U', MAX_NUMBER),
    bytes_sent: number('%B', MAX_NUMBER),
    endpoint: variable(endpoint()),
    frontend: quoted('%f', 16 + classSuffix),
    backend: quoted('%b', MAX_BACKEND_NAME),
    reason: sample(reason, 32),
    termination_state: quoted('%ts', 2),
    error: quoted(escaped('fc_err_str,regsub(^Success$,)', 96, 'json'), 96),
  };
}

export function jsonParts(logged: Logged, extraContext: ExtraContext): Part[] {
  const fields = Object.entries(shippedFields(logged, extraContext));
  const added = logged === 'requests' ? (extraContext.accessLog?.fields ?? {}) : {};
  for (const [key, content] of Object.entries(added)) {
    if (content === null) continue;
    const setting = `accessLog.fields.${key}`;
    if (fields.some(([shipped]) => shipped === key)) {
      throw new Error(`extraContext.${setting} is a field that the log has already; choose another name`);
    }
    fields.push([key, templateParts({ content: `"${content}"`, setting, isJson: true }, extraContext)]);
  }
  const members = fields.flatMap(([key, parts], at) => [literal(`${at === 0 ? '{' : ','}"${key}":`), ...parts]);
  return [...members, literal('}')];
}
