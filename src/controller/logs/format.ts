// The lines that give a frontend the format of its access log.
import { type SafeText, text } from 'rendergate';
import { defaultLinesOf, type Directives, type ExtraContext } from '../common/settings.js';
import { directiveLines } from '../settings/directives.js';
import { jsonParts, type Logged } from './json.js';
import { fittedFormat, MAX_LINE, type Part } from './line.js';
import { templateParts } from './template.js';
import { protocol } from './variables.js';

const INGRESS_NGINX =
  '$remote_addr - $remote_user [$time_local] "$request" $status $body_bytes_sent "$http_referer" "$http_user_agent" ' +
  '$request_length $request_time [$proxy_upstream_name] [$proxy_alternative_upstream_name] $upstream_addr ' +
  '$upstream_response_length $upstream_response_time $upstream_status $req_id';

/** The line of `option httplog`, up to the request. */
const HTTPLOG = '%ci:%cp [%tr] %ft %b/%s %TR/%Tw/%Tc/%Tr/%Ta %ST %B %CC %CS %tsc %ac/%fc/%bc/%sc/%rc %sq/%bq %hr %hs';

const OWN_FORMAT = /^(log-format\s|option httpslog|option httplog clf)/;
const WRITES_QUERY =
  /^option|HTTPS?_\w*LOG_FMT|%(\(\w*\))?(\{[^}]*\})?(r\b|HU|HQ|\[(capture\.req\.uri|url|query|pathq|baseq))/;

/** The target in `global`. It takes no debug messages, which are the requests that are not to be logged. */
export function globalLogTarget(extraContext: ExtraContext): string {
  if (extraContext.jsonAccessLog) return 'stderr format raw local0';
  return `stdout ${templateOf(extraContext) === undefined ? '' : `len ${MAX_LINE} `}format raw local0 info`;
}

/**
 * For an HTTP frontend. It is empty with the default settings.
 * @param backend What takes the place of %b.
 */
export function requestLogLines(extraContext: ExtraContext, backend: string): SafeText {
  const content = templateOf(extraContext);
  if (extraContext.jsonAccessLog) {
    if (content === undefined) return jsonLogLines('requests', extraContext);
    throw new Error('extraContext.accessLog.format cannot apply beside extraContext.jsonAccessLog; remove one of them');
  }
  if (Object.keys(extraContext.accessLog?.fields ?? {}).length > 0) {
    throw new Error(
      'extraContext.accessLog.fields adds to the JSON log, which is off; set extraContext.jsonAccessLog to true',
    );
  }
  if (content === undefined) return haproxyLines(extraContext, backend);
  const setting = 'accessLog.format';
  const parts = templateParts({ content, setting, isJson: content.startsWith('{') }, extraContext);
  // logasap would write "+" before numbers.
  return linesOf({ 'no option logasap': true, 'log-format': fittedFormat(parts, setting) }, parts);
}

/** Makes a frontend write JSON to stdout. */
export function jsonLogLines(logged: Logged, extraContext: ExtraContext): SafeText {
  const parts = jsonParts(logged, extraContext);
  const format = fittedFormat(parts, 'accessLog.fields');
  // HAProxy sends a frontend's notices, such as "Proxy stopped", to the same target as its requests. They are warnings,
  // so the target takes only errors, and all traffic is logged at that level.
  const directives = {
    'no log': true,
    log: `stdout len ${MAX_LINE} format raw local0 err`,
    'option log-separate-errors': true,
    // It would write "+" before numbers.
    'no option logasap': true,
    // A connection that is refused may have sent nothing.
    'no option dontlognull': logged === 'streams' || logged === 'tcp-services',
    'log-format': format,
    'error-log-format': format,
  };
  return linesOf(directives, parts);
}

/** Undefined for HAProxy's own line. */
function templateOf({ accessLog }: ExtraContext): string | undefined {
  const format = accessLog?.format ?? 'haproxy';
  if (format === 'haproxy') return undefined;
  return format === 'ingress-nginx' ? INGRESS_NGINX : format.trim();
}

/** Changes the format of the `defaults` section, if it has the query or names a shared section. */
function haproxyLines(extraContext: ExtraContext, backend: string): SafeText {
  const omitsQuery = extraContext.accessLog?.omitQuery;
  if (!omitsQuery && backend === '%b') return text``;
  const own = defaultLinesOf(extraContext).filter((line) => OWN_FORMAT.test(line));
  const leaking = omitsQuery ? own.find((line) => WRITES_QUERY.test(line)) : undefined;
  if (leaking !== undefined) {
    throw new Error(
      `extraContext.defaults has "${leaking}", which logs the query although extraContext.accessLog.omitQuery is set; ` +
        'write a log-format that has the path as %HP, or remove one of the two settings',
    );
  }
  const named = (format: string): string => format.replace(/%%|%b\b/g, (alias) => (alias === '%b' ? backend : alias));
  const ownFormat = /^log-format\s+(.*)/.exec(own.at(-1) ?? '')?.[1];
  if (ownFormat !== undefined && named(ownFormat) !== ownFormat) return linesOf({ 'log-format': named(ownFormat) }, []);
  if (own.length > 0 || extraContext.defaults?.['option httplog'] === false) return text``;
  const request = omitsQuery ? '"%HM %HP %[var(txn.log_protocol)]"' : '%{+Q}r';
  return linesOf({ 'log-format': `'${named(HTTPLOG)} ${request}'` }, omitsQuery ? [protocol()] : []);
}

function linesOf(directives: Directives, values: Pick<Part, 'rules'>[]): SafeText {
  const rules = values.flatMap((one) => one.rules ?? []).map((rule): [string, true] => [rule, true]);
  return text`${directiveLines({ ...directives, ...Object.fromEntries(rules) })}\n`;
}
