// The limits that keep a full proxy healthy. Pods with different resources load one configuration, so start-haproxy.sh
// passes each Pod's limits in environment variables. See docs/guides/sizing.md#connections.
import { type SafeText, text } from 'rendergate';
import { namespaceOfBackend } from '../common/backend-names.js';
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

/**
 * A namespace can use this many times as much of a shared limit as is still free. So one alone gets 80%, and the next
 * 80% of the rest. Switches divide their buffers in this way, under the name "dynamic threshold".
 */
export const SHARE_FACTOR = 4;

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
    // For all namespaces. One alone gets the downloads that fit in half of the memory.
    'set-var proc.max_downloads': isDerived && `int(${MEMORY}),div(2),div(${downloadBytes}),mul(5),div(4)`,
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

/** From HAProxy 3.0 on, the shares have stick counters of their own. They follow those of the features and the operator. */
export function stickCounters(
  ownLines: string,
): Record<'allDownloads' | 'downloads' | 'connections' | 'count', number> {
  const first = Math.max(3, numberIn(ownLines, 'tune.stick-counters') ?? 0);
  return { allDownloads: first, downloads: first + 1, connections: first + 2, count: first + 3 };
}

export function stickCounterLines(ownLines: string): SafeText {
  return text`.if version_atleast(3.0)\n  tune.stick-counters ${stickCounters(ownLines).count}\n.endif\n`;
}

/**
 * For an HTTP frontend. Only responses to GET are refused, because a client can repeat those. Event streams are idle most
 * of the time. Before HAProxy 3.0, a download takes the counters that client certificates (sc2), basic authentication
 * (sc1) and rate limits (sc0) leave. If none is left for its namespace, it is judged by the number of all downloads.
 * No rule subtracts from a negative number, for which HAProxy 2.6.12 sees an overflow.
 */
export function downloadLimitRules(ownLines: string): SafeText {
  const { allDownloads, downloads } = stickCounters(ownLines);
  return text`  # A large response holds buffers while its client is slow. Connected clients get a larger share.
  acl is_light res.hdr_val(content-length) -m int le 65536
  acl is_light res.hdr(content-type) -m beg text/event-stream
  http-response set-var(res.namespace) ${namespaceOfBackend(text`be_name`)} if !is_light { method GET } { status 200 206 }
  acl is_download var(res.namespace) -m found
.if version_atleast(3.0)
  http-response track-sc${allDownloads} str(*) table downloads if is_download
  http-response track-sc${downloads} var(res.namespace) table downloads
.else
  http-response track-sc1 str(*) table downloads if is_download { sc2_tracked }
  http-response track-sc2 str(*) table downloads if is_download
  http-response set-var(res.namespace) str(*) if is_download { sc0_tracked } { sc1_tracked }
  http-response track-sc1 var(res.namespace) table downloads if is_download { sc0_tracked }
  http-response track-sc0 var(res.namespace) table downloads
.endif
  acl has_share str(*),table_conn_cur(downloads),neg,add(proc.max_downloads),add(1),mul(${SHARE_FACTOR}),set-var(res.share) -m found
  acl exceeds_share var(res.namespace),table_conn_cur(downloads),sub(res.share) gt 0
  acl exceeds_twice var(res.namespace),table_conn_cur(downloads),div(2),sub(res.share) gt 0
  http-response deny deny_status 503 if is_download has_share exceeds_share { http_first_req } || exceeds_twice
`;
}
