// The limits that keep a full proxy healthy. Pods with different resources load one configuration, so start-haproxy.sh
// passes each Pod's limits in environment variables. See docs/guides/sizing.md#connections.
import { type SafeText, text } from 'rendergate';
import type { ExtraContext } from '../common/settings.js';
import { directiveLines } from './directives.js';

/** The defaults are what start-haproxy.sh derives from 2 GiB. */
const DEFAULT_MAXCONN = 16000;
const MAXCONN = `"\${RENDERGATE_MAXCONN-${DEFAULT_MAXCONN}}"`;
const MEMORY = '"${HAPROXY_MEMORY-2147483648}"';

/** A stalled download fills three of HAProxy's buffers, and the kernel's buffers of two sockets. */
const DOWNLOAD_BUFFERS = 3;
const DOWNLOAD_SOCKET_BYTES = 300 * 1024;
/** The kernel doubles this. Left to itself, it can receive megabytes from the server for each slow client. */
const SERVER_RECEIVE_BYTES = 128 * 1024;

/** A line of `global` that sets the connection limit, or from which HAProxy derives it. */
const FILE_LIMIT = /^\s*(maxconn|ulimit-n|fd-hard-limit)\b/m;

/** The operator's lines for `global`, from the setting and the extension point. */
export function operatorLines({ global }: ExtraContext, extraGlobal = text``): string {
  const own = Object.entries(global ?? {}).map(([name, value]) => `${name} ${String(value)}`);
  return [...own, String(extraGlobal).replace(/#.*/g, '')].join('\n');
}

/** The number in the last line with this directive. */
export function numberIn(lines: string, directive: string): number | undefined {
  const words = lines.split('\n').map((line) => line.trim().split(/\s+/));
  const [, amount, unit] = /^(\d+)(k?)$/i.exec(words.findLast(([name]) => name === directive)?.[1] ?? '') ?? [];
  return amount === undefined ? undefined : Number(amount) * (unit ? 1024 : 1);
}

/** The operator's `maxconn` is the limit for clients. The reserve comes on top. */
export function maxconnWithReserve({ global }: ExtraContext): { maxconn?: number } {
  const clients = Number(global?.['maxconn']);
  return clients > 0 ? { maxconn: Math.ceil((clients * 4) / 3) } : {};
}

/**
 * Whole lines for `global`. A limit is off while its process variable is unset.
 * An automatic maxconn would fall with the number of endpoints, because HAProxy counts one file for each.
 */
export function limitLines(extraContext: ExtraContext, ownLines: string, bufferSize: number): SafeText {
  const isDerived = !FILE_LIMIT.test(ownLines);
  const own = numberIn(ownLines, 'maxconn');
  const clients = own ? `int(${own})` : `int(${MAXCONN}),mul(3),div(4)`;
  const downloadBytes = DOWNLOAD_BUFFERS * bufferSize + DOWNLOAD_SOCKET_BYTES;
  const directives = directiveLines({
    'tune.rcvbuf.server': isDerived && !ownLines.includes('tune.rcvbuf.server') && SERVER_RECEIVE_BYTES,
    'set-var proc.max_clients': (isDerived || 'maxconn' in maxconnWithReserve(extraContext)) && clients,
    // For the TCP services, TLSRoutes and TCPRoutes of one namespace.
    'set-var proc.max_per_namespace': `${clients},div(2)`,
    'set-var proc.max_downloads': isDerived && `int(${MEMORY}),div(2),div(${downloadBytes})`,
  });
  const maxconn = text`.if defined(RENDERGATE_MAXCONN)
  maxconn "\${RENDERGATE_MAXCONN}"
.else
  maxconn ${DEFAULT_MAXCONN}
.endif
`;
  return text`${isDerived ? maxconn : text``}${directives}\n`;
}

/**
 * At `maxconn`, HAProxy stops accepting on all sockets. So clients are refused earlier, and then connections to the
 * private sockets, which have no source address. Older versions can count only the connections of one frontend.
 */
export function connectionLimitRules(): SafeText {
  return text`.if version_atleast(3.0)
  acl is_full act_conn,sub(proc.max_clients) gt 0
  acl is_reserve_full act_conn,mul(4),div(5),sub(proc.max_clients) gt 0
.else
  acl is_full fe_conn,sub(proc.max_clients) gt 0
  acl is_reserve_full fe_conn,mul(4),div(5),sub(proc.max_clients) gt 0
.endif
  tcp-request connection reject if is_full { src -m found } || is_reserve_full
`;
}

/**
 * For an HTTP frontend. Only responses to GET are refused, because a client can repeat those. Event streams are idle most
 * of the time. A connection with a client certificate already uses sc2.
 */
export function downloadLimitRules(): SafeText {
  return text`  # A large response holds buffers while its client is slow. Connected clients can exceed the limit by a quarter.
  acl is_light res.hdr_val(content-length) -m int le 65536
  acl is_light res.hdr(content-type) -m beg text/event-stream
  http-response set-var(res.download) int(0) if !is_light { method GET } { status 200 206 }
  http-response track-sc1 var(res.download) table downloads if { var(res.download) -m found } { sc2_tracked }
  http-response track-sc2 var(res.download) table downloads
  acl has_many_downloads var(res.download),table_conn_cur(downloads),sub(proc.max_downloads) gt 0
  acl has_most_downloads var(res.download),table_conn_cur(downloads),mul(4),div(5),sub(proc.max_downloads) gt 0
  http-response deny deny_status 503 if has_many_downloads { http_first_req } || has_most_downloads
`;
}
