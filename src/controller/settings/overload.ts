// The rules through which rendergate's overload manager acts. See docs/guides/sizing.md#overload.
import { type SafeText, text } from 'rendergate';
import { namespaceOfBackend } from '../common/backend-names.js';
import { largeBufferSettings } from '../common/buffers.js';
import { withReason } from '../common/reasons.js';
import type { ExtraContext } from '../common/settings.js';
import { counted, numberIn, stickCounters } from './capacity.js';

/** A body of this size is never refused. */
const SMALL_BYTES = 64 * 1024;
/** An upload that does not fit waits for this much of its body, which may turn out to be small or slow. */
const AWAITED_BYTES = 20 * 1024;
const SLOW_MS = 500;
/** From HAProxy 3.4 on, a fast upload without a length is served if it ends within this many bytes and seconds. */
const BUFFERED = { bytes: 256 * 1024, seconds: 5 };

/** Whole lines for `global`: the buffer for such an upload, with room for its headers. */
export function largeBufferLines(ownLines: string, bufferSize: number): SafeText {
  if (ownLines.includes('tune.bufsize.large')) return text``;
  return text`.if version_atleast(3.4)\n  tune.bufsize.large ${BUFFERED.bytes + bufferSize}\n.endif\n`;
}

/** What a large buffer certainly holds of a body. The operator may have chosen its size. */
function bufferedBytes(extraContext: ExtraContext, ownLines: string): number {
  const own = numberIn(ownLines, 'tune.bufsize.large');
  if (own === undefined) return BUFFERED.bytes;
  return own - (numberIn(ownLines, 'tune.bufsize') ?? largeBufferSettings(extraContext)['tune.bufsize']);
}

/**
 * A condition that is true while rendergate refuses this kind of a namespace's traffic.
 * @param namespace A sample expression.
 */
export function isRefused(namespace: SafeText, kind: 'downloads' | 'uploads' | 'requests' | 'connections'): SafeText {
  return text`{ ${namespace},concat(/${kind}),in_table(downloads) -m bool }`;
}

/** For an HTTP frontend. Only responses to GET are refused, because a client can repeat those. */
export function downloadLimitRules(): SafeText {
  return text`  # While memory is short, rendergate names those who hold the most in the table "downloads".
  acl is_refusing var(proc.counted_above) -m int eq 0
  acl is_light res.hdr_val(content-length) -m int le ${SMALL_BYTES}
  http-response deny deny_status 503 if is_refusing !is_light { method GET } { status 101 200 206 } ${isRefused(namespaceOfBackend(text`be_name`), 'downloads')} ${counted('downloads')}
  # Idle connections must leave room for new clients. A client that reuses its connection keeps its place.
  http-after-response set-header Connection close if has_many_clients { http_first_req } { fc_http_major 1 } { status ge 200 }
  acl is_no_upload method GET HEAD OPTIONS DELETE CONNECT
  acl is_no_upload req.hdr_val(content-length) -m int le ${SMALL_BYTES}
`;
}

/** For the same frontend, once the route is chosen. Before HAProxy 3.0, the backends need all stick counters. */
export function uploadLimitRules(extraContext: ExtraContext, ownLines: string, namespace: SafeText): SafeText {
  const refusal = (condition: SafeText): SafeText =>
    withReason(
      extraContext,
      'upload-limit',
      text`  http-request deny deny_status 503 content-type text/plain string 'too many uploads' if ${condition} ${counted('uploads')}\n`,
    );
  const sender = text`var(req.sender)`;
  const inPeriod = text`${sender},concat(@,proc.period)`;
  const buffered = bufferedBytes(extraContext, ownLines);
  const buffering = text`.if version_atleast(3.4)
  # Without a length, only the end of a body shows that it is small. The large buffers must fit in the room too.
  acl buffers_fit var(req.started),mul(${buffered}),sub(proc.upload_room) le 0
  acl states_length req.hdr(content-length) -m found
  http-request wait-for-body time ${BUFFERED.seconds}s at-least ${buffered} use-large-buffer if is_excess buffers_fit !states_length
  http-request unset-var(req.is_excess) if is_excess { internal.htx.has_eom }
.endif
`;
  return text`  http-request set-var(req.sender) ${namespace} unless is_no_upload
  acl is_grpc_call req.fhdr(content-type) -m beg application/grpc application/connect+
${refusal(isRefused(sender, 'uploads'))}${refusal(text`${isRefused(sender, 'downloads')} is_grpc_call`)}\
.if version_atleast(3.0)
  # An HTTP/2 or HTTP/3 upload can fill the window of its connection faster than rendergate measures. So the uploads
  # that a namespace starts between two measurements must fit in proc.upload_room. Each connection counts once.
  acl is_counted var(sess.upload_period),sub(proc.period) eq 0
  http-request unset-var(req.sender) if { fc_http_major 1 } || is_grpc_call || is_counted
  acl windows_exceed_room ${inPeriod},table_conn_cur(downloads),set-var(req.started),mul(proc.window_bytes),sub(proc.upload_room) gt 0
  acl lengths_fit req.hdr_val(content-length),mul(req.started),sub(proc.upload_room) le 0
  acl is_sudden date(0,ms),sub(req.arrived) lt ${SLOW_MS}
  http-request set-var(req.arrived) date(0,ms) if windows_exceed_room
  http-request wait-for-body time 15s at-least ${AWAITED_BYTES} if windows_exceed_room !lengths_fit
  http-request set-var(req.is_excess) bool(1) if windows_exceed_room !lengths_fit is_sudden { req.body_len ge ${AWAITED_BYTES} }
  acl is_excess var(req.is_excess) -m found
  http-request track-sc${stickCounters(ownLines).uploads} ${inPeriod} table downloads
${buffered > AWAITED_BYTES ? buffering : text``}${refusal(text`is_excess`)}\
  http-request set-var(sess.upload_period) var(proc.period) if { ${sender} -m found }
.endif
`;
}
