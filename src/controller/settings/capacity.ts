// The limits that keep a full proxy healthy. Pods with different resources load one configuration, so start-haproxy.sh
// passes each Pod's limits in environment variables. See docs/guides/sizing.md#connections.
import { type SafeText, text } from 'rendergate';
import type { ExtraContext } from '../common/settings.js';
import { directiveLines } from './directives.js';

/** The defaults apply without start-haproxy.sh. */
const DEFAULT_MAXCONN = 16000;
const MAXCONN = `"\${RENDERGATE_MAXCONN-${DEFAULT_MAXCONN}}"`;
const MEMORY = '"${HAPROXY_MEMORY-2147483648}"';

/**
 * From HAProxy 3.1 on, the uploads of an HTTP/2 or HTTP/3 connection can fill a buffer for each stream that it may have.
 * Only a lower limit on streams would make that window smaller.
 */
const DEFAULT_STREAMS = 100;
/** The kernel doubles this. Left to itself, it can receive megabytes from the server for each slow client. */
const SERVER_RECEIVE_BYTES = 128 * 1024;
/** The kernel would also queue megabytes for each slow server. This does not limit the bytes in flight. */
const SERVER_UNSENT_BYTES = 32 * 1024;

/**
 * A namespace can use this many times as much of a shared limit as is still free. So one alone gets 80%, and the next
 * 80% of the rest. Switches divide their buffers in this way, under the name "dynamic threshold".
 */
export const SHARE_FACTOR = 4;

const UNITS: Record<string, number> = { k: 1024, m: 1024 ** 2 };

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
  const [, amount, unit = ''] = /^(\d+)([km]?)$/i.exec(words.findLast(([name]) => name === directive)?.[1] ?? '') ?? [];
  return amount === undefined ? undefined : Number(amount) * (UNITS[unit.toLowerCase()] ?? 1);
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
  const directives = directiveLines({
    'tune.rcvbuf.server': !ownLines.includes('tune.rcvbuf.server') && SERVER_RECEIVE_BYTES,
    'set-var proc.max_clients': (isDerived || 'maxconn' in maxconnWithReserve(extraContext)) && clients,
    // For the TCP services, TLSRoutes and TCPRoutes of one namespace.
    'set-var proc.max_per_namespace': `${clients},div(2)`,
    'set-var proc.window_bytes': `int(${windowBytes(ownLines, bufferSize)})`,
    // The overload manager changes these.
    'set-var proc.counted_above': `${clients},div(2)`,
    'set-var proc.max_kept_alive': `${clients},mul(3),div(4)`,
    'set-var proc.upload_room': `int(${MEMORY}),mul(2),div(5)`,
    'set-var proc.period': 'int(0)',
  });
  const maxconn = text`.if defined(RENDERGATE_MAXCONN)
  maxconn "\${RENDERGATE_MAXCONN}"
.else
  maxconn ${DEFAULT_MAXCONN}
.endif
`;
  const unsent = ownLines.includes('tune.notsent-lowat.server')
    ? text``
    : text`.if version_atleast(3.2)\n  tune.notsent-lowat.server ${SERVER_UNSENT_BYTES}\n.endif\n`;
  return text`${isDerived ? maxconn : text``}${unsent}${directives}\n`;
}

/** The most that a client can send ahead on one HTTP/2 or HTTP/3 connection. */
function windowBytes(ownLines: string, bufferSize: number): number {
  const valueOf = (...names: string[]): number | undefined =>
    names.map((name) => numberIn(ownLines, name)).find((value) => value !== undefined);
  const http2Streams = valueOf('tune.h2.fe.max-concurrent-streams', 'tune.h2.max-concurrent-streams');
  const http3Streams = valueOf('tune.quic.fe.stream.max-concurrent', 'tune.quic.frontend.max-streams-bidi');
  return Math.max(
    (http2Streams ?? DEFAULT_STREAMS) * bufferSize,
    (http3Streams ?? DEFAULT_STREAMS) * bufferSize,
    valueOf('tune.h2.fe.rxbuf') ?? 0,
    valueOf('tune.quic.fe.stream.rxbuf', 'tune.quic.frontend.max-data-size') ?? 0,
  );
}

/** The last condition of a rule that refuses. It is always true, and counts for the proxy's metrics. */
export function counted(
  limit: 'downloads' | 'uploads' | 'requests' | 'connections' | 'in_namespace' | 'unprotected',
): SafeText {
  return text`{ var(proc.denied_${limit},0),add(1),set-var(proc.denied_${limit}) -m found }`;
}

/**
 * At `maxconn`, HAProxy stops accepting on all sockets. So clients are refused earlier, and then connections to the
 * private sockets, which have no source address. Older versions can count only the connections of one frontend.
 */
export function connectionLimitRules(): SafeText {
  return text`.if version_atleast(3.0)
  acl has_many_clients act_conn,sub(proc.max_kept_alive) gt 0
  acl is_full act_conn,sub(proc.max_clients) gt 0
  acl is_reserve_full act_conn,mul(4),div(5),sub(proc.max_clients) gt 0
.else
  acl has_many_clients fe_conn,sub(proc.max_kept_alive) gt 0
  acl is_full fe_conn,sub(proc.max_clients) gt 0
  acl is_reserve_full fe_conn,mul(4),div(5),sub(proc.max_clients) gt 0
.endif
  tcp-request connection reject if is_full { src -m found } ${counted('connections')} || is_reserve_full ${counted('connections')}
`;
}

/** From HAProxy 3.0 on, the shares have stick counters of their own. They follow those of the features and the operator. */
export function stickCounters(ownLines: string): Record<'uploads' | 'connections' | 'count', number> {
  const first = Math.max(3, numberIn(ownLines, 'tune.stick-counters') ?? 0);
  return { uploads: first, connections: first + 1, count: first + 2 };
}

export function stickCounterLines(ownLines: string): SafeText {
  return text`.if version_atleast(3.0)\n  tune.stick-counters ${stickCounters(ownLines).count}\n.endif\n`;
}
