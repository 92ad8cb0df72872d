// The values that an operator can log, under their names in ingress-nginx. src/tools/migrate/log-format.ts lists them too.
import { OWN_BACKEND } from '../backend/sharing.js';
import { LOGGED_REQUEST_ID } from '../common/request-id.js';
import type { ExtraContext } from '../common/settings.js';

export interface Variable {
  /** A sample expression, or one of HAProxy's log tags such as %ST. */
  source: string;
  length: number;
  /** `text` can come from a client, so it is escaped. */
  type: 'text' | 'number' | 'plain';
  /** The rules that keep the value until the line is written. */
  rules?: string[];
  /** For a number: the variable of HAProxy without which it is missing. */
  needs?: string;
  /** A text line has nothing for a missing value, instead of "-". */
  mayBeEmpty?: true;
}

export const MAX_NUMBER = 20;
export const MAX_BACKEND_NAME = 256;
export const WITHOUT_QUERY = 'field(1,?#)';

const CANARY_SUFFIX = '_canary-[^_]*$';
const START = 'http-request set-var(txn.log_start) date(0,ms)';
const AS_SECONDS = 'regsub(^,000),regsub("^0*(\\d+)(\\d{3})$",\\1.\\2)';
const CREDENTIALS = /authorization|cookie|token|secret|passw|credential|api-?key|jwt|assertion/;

const plain = (source: string, length: number): Variable => ({ source, length, type: 'plain' });
const number = (source: string): Variable => ({ source, length: MAX_NUMBER, type: 'number' });
const clientText = (source: string, length: number): Variable => ({ source, length, type: 'text' });

/** HAProxy's timers cannot be converted before 2.9, so this one starts with a rule. */
const secondsSince = (start: string, rules: string[]): Variable => ({
  ...number(`date(0,ms),sub(${start}),${AS_SECONDS}`),
  needs: start,
  rules,
});

/** logs/names.ts writes the values of the map in this order. */
export const NAME_LENGTHS = { namespace: 63, kind: 16, name: 253, service_namespace: 63, service: 63 };

export function objectName(key: keyof typeof NAME_LENGTHS, backend = OWN_BACKEND): Variable {
  const position = Object.keys(NAME_LENGTHS).indexOf(key) + 1;
  const length = NAME_LENGTHS[key];
  return plain(`${backend},map_str(log-names.map),field(${position},/),bytes(0,${length})`, length);
}

export const endpoint = (): Variable => plain('srv_name,field(-1,_),json,bytes(0,260)', 260);
export const host = (): Variable => clientText('var(txn.host),field(-1,@)', 253);
export const method = (): Variable => clientText('capture.req.method,bytes(0,20)', 40);
// HAProxy keeps 1,024 bytes of the request line, and JSON escapes each "/".
export const path = (): Variable => clientText(`capture.req.uri,${WITHOUT_QUERY}`, 1536);
export const protocol = (): Variable => ({
  ...plain('var(txn.log_protocol)', 8),
  rules: ['http-request set-var-fmt(txn.log_protocol) HTTP/%[req.ver]'],
});

export const variables = (): Record<string, Variable> => ({
  args: clientText('capture.req.uri,field(2,?,0)', 1024),
  body_bytes_sent: number('%B'),
  bytes_sent: number('%B'),
  host: host(),
  hostname: plain('%H', 64),
  ingress_name: objectName('name'),
  msec: number(`date(0,ms),${AS_SECONDS}`),
  namespace: objectName('namespace'),
  proxy_alternative_upstream_name: {
    ...plain(`be_name,regsub("^(?!.*${CANARY_SUFFIX}).*",)`, MAX_BACKEND_NAME),
    mayBeEmpty: true,
  },
  proxy_protocol_addr: {
    ...plain('var(txn.log_proxied)', 45),
    rules: ['http-request set-var(txn.log_proxied) src if { fc_rcvd_proxy }'],
  },
  proxy_upstream_name: plain(`${OWN_BACKEND},regsub("${CANARY_SUFFIX}",)`, MAX_BACKEND_NAME),
  remote_addr: plain('%ci', 45),
  remote_port: number('%cp'),
  // Never set: clients also send tokens as the name of the user.
  remote_user: plain('var(txn.log_nothing)', 1),
  req_id: {
    ...clientText(`var(${LOGGED_REQUEST_ID})`, 128),
    rules: [`http-request set-var(${LOGGED_REQUEST_ID}) req.fhdr(x-request-id,1),bytes(0,128)`],
  },
  request_length: number('%U'),
  request_method: method(),
  request_time: secondsSince('txn.log_start', [START]),
  request_uri: clientText('capture.req.uri', path().length),
  scheme: plain('ssl_fc,iif(https,http)', 5),
  server_port: number('%fp'),
  server_protocol: protocol(),
  service_name: objectName('service'),
  ssl_cipher: plain('ssl_fc_cipher', 64),
  ssl_protocol: plain('ssl_fc_protocol', 8),
  ssl_server_name: clientText('ssl_fc_sni', 253),
  status: number('%ST'),
  time_iso8601: plain('date,utime(%Y-%m-%dT%H:%M:%S+00:00)', 25),
  time_local: plain('date,utime("%d/%b/%Y:%H:%M:%S +0000")', 26),
  upstream_addr: endpoint(),
  upstream_response_length: number('%B'),
  upstream_response_time: secondsSince('txn.log_answered', [
    START,
    'http-response set-var(txn.log_answered) var(txn.log_start)',
  ]),
  upstream_status: {
    ...number('var(txn.log_status)'),
    needs: 'txn.log_status',
    rules: ['http-response set-var(txn.log_status) status'],
  },
  uri: path(),
});

/** Variables that stand for others. */
export const ALIASES: Record<string, string> = {
  proxy_add_x_forwarded_for: '$remote_addr',
  query_string: '$args',
  request: '$request_method $request_uri $server_protocol',
  request_id: '$req_id',
};

const HEADER_RULES = {
  http: (variable: string): string => `http-request set-var(${variable}) req`,
  sent_http: (variable: string): string => `http-after-response set-var(${variable}) res`,
  upstream_http: (variable: string): string => `http-response set-var(${variable}) res`,
};

/** @param name With "_" for each "-". */
export function header(prefix: keyof typeof HEADER_RULES, name: string, keepsQuery: boolean): Variable {
  const variable = `txn.log_${prefix}_${name}`;
  const length = 256;
  return {
    ...clientText(keepsQuery ? `var(${variable})` : `var(${variable}),${WITHOUT_QUERY}`, length),
    rules: [`${HEADER_RULES[prefix](variable)}.fhdr(${name.replaceAll('_', '-')},1),bytes(0,${length})`],
  };
}

/** The variable, or why it cannot be logged and what to do. */
export function variableOf(name: string, extraContext: ExtraContext): Variable | string {
  const omitsQuery = extraContext.accessLog?.omitQuery === true;
  const [, prefix, field] = /^(http|sent_http|upstream_http)_([a-z\d_]{1,64})$/.exec(name.toLowerCase()) ?? [];
  if (name.startsWith('cookie_') || (field && holdsCredentials(field, extraContext))) {
    return 'can hold credentials, which are never logged; remove it';
  }
  // Any header but this one can be a URL, as Referer and Location are.
  if (field) return header(prefix as keyof typeof HEADER_RULES, field, !omitsQuery || field === 'user_agent');
  if (omitsQuery && name === 'args') return 'is the query; remove it, or remove accessLog.omitQuery';
  if (omitsQuery && name === 'request_uri') return path();
  if (name === 'req_id' && extraContext.requestId?.enabled) return clientText('var(txn.request_id)', 128);
  const known = new Map(Object.entries(variables())).get(name);
  return known ?? 'is unknown; use a variable that the page "Access log" of the manual lists, such as $http_x_tenant';
}

function holdsCredentials(field: string, { jwtProviders }: ExtraContext): boolean {
  const name = field.replaceAll('_', '-');
  const isTokenHeader = Object.values(jwtProviders ?? {}).some((one) => one?.header?.toLowerCase() === name);
  return isTokenHeader || CREDENTIALS.test(name);
}
