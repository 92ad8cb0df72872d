// Large bodies fill buffers while their receiver is slow. rendergate measures that, and names who is refused in the table
// `downloads`. It then starts a new period. Until then, a new transfer counts as if it were blocked, in downloads.
// The same table counts them as NAMESPACE@PERIOD, and all as *@PERIOD. A key that ends in "+" counts the uploads that
// can fill the window of a connection, and one in "~" the gRPC calls. See docs/guides/sizing.md#memory-for-traffic.
// No rule subtracts from a negative number, for which HAProxy 2.6.12 sees an overflow.
import { type SafeText, text } from 'rendergate';
import { namespaceOfBackend } from '../common/backend-names.js';
import { withReason } from '../common/reasons.js';
import type { ExtraContext } from '../common/settings.js';
import { counted, numberIn, SHARE_FACTOR, stickCounters } from './capacity.js';

/** A body of this size is not counted. */
const SMALL_BYTES = 64 * 1024;
/** An upload of this size holds no more than a download, whatever the window. */
const MEDIUM_BYTES = 384 * 1024;
/** The uploads of a connection share its window. With more streams than this, it is counted only once. */
const FEW_STREAMS = 4;
/** A request with this much in its buffer has filled it. The rest is reserved for rewrites. */
const FULL_BYTES = 32.5 * 1024;
/** A request that is over the limit waits for this much of its body. */
const AWAITED_BYTES = 20 * 1024;

function inPeriod(key: SafeText): SafeText {
  return text`${key},concat(@,proc.period)`;
}

/**
 * An ACL that stores the weight of the transfers in progress.
 * @param key A sample expression for their key in the table.
 */
function weightAcl(name: string, key: SafeText, variable: string): SafeText {
  return text`  acl ${name}_windows ${key},concat(+),table_conn_cur(downloads),mul(proc.window_weight),set-var(txn.windows) -m found
  acl ${name} ${key},table_conn_cur(downloads),add(txn.windows),set-var(${variable}) -m found
`;
}

/** A condition that sets txn.share, and txn.used for the namespace in txn.owner. It fails if there is no limit. */
function hasWeights(): SafeText {
  return text`weighs_all_windows weighs_all has_share weighs_own_windows weighs_own`;
}

/**
 * For an HTTP frontend. Only responses to GET are refused, because a client can repeat those. Streams are mostly idle,
 * and not counted. Before HAProxy 3.0, a download takes the counters that client certificates (sc2), basic authentication
 * (sc1) and rate limits (sc0) leave. If none is left for its namespace, it is judged by the number of all downloads.
 */
export function downloadLimitRules(ownLines: string): SafeText {
  const { allTransfers, transfers } = stickCounters(ownLines);
  const all = inPeriod(text`str(*)`);
  const owner = namespaceOfBackend(text`be_name`);
  const count = counted('downloads');
  const isLarge = text`!is_light { method GET } { status 101 200 206 } finds_holder !is_stream`;
  return text`  # A large response holds buffers while its client is slow. Connected clients get a larger share.
  acl is_light res.hdr_val(content-length) -m int le ${SMALL_BYTES}
  acl is_stream res.hdr(content-type) -m beg text/event-stream
  acl is_stream status 101
  acl finds_holder ${owner},concat(/downloads),set-var(res.holder) -m found
  acl is_download var(res.is_download) -m found
.if version_atleast(3.0)
  http-response track-sc${transfers} ${inPeriod(owner)},set-var(txn.owner),set-var(res.is_download) table downloads if ${isLarge}
  http-response track-sc${allTransfers} ${all} table downloads if is_download
.else
  http-response set-var(txn.owner) ${inPeriod(owner)},set-var(res.is_download) if ${isLarge}
  http-response track-sc1 ${all} table downloads if is_download { sc2_tracked }
  http-response track-sc2 ${all} table downloads if is_download
  http-response set-var(txn.owner) ${all} if is_download { sc0_tracked } { sc1_tracked }
  http-response track-sc1 var(txn.owner) table downloads if is_download { sc0_tracked }
  http-response track-sc0 var(txn.owner) table downloads
.endif
${weightAcl('weighs_all', all, 'txn.used')}${weightAcl('weighs_own', text`var(txn.owner)`, 'txn.used')}\
  acl has_share var(txn.used),neg,add(proc.max_downloads),add(1),mul(${SHARE_FACTOR}),set-var(txn.share) -m found
  acl exceeds_share var(txn.used),sub(txn.share) gt 0
  acl exceeds_twice var(txn.used),div(2),sub(txn.share) gt 0
  acl is_new_client http_first_req
  http-response deny deny_status 503 if { var(res.holder),in_table(downloads) -m bool } ${count} || is_download ${hasWeights()} exceeds_share is_new_client ${count} || is_download exceeds_twice ${count}
  acl is_no_upload method GET HEAD OPTIONS DELETE CONNECT
  acl is_no_upload req.hdr_val(content-length) -m int le ${SMALL_BYTES}
`;
}

/**
 * For the same frontend, once the route is chosen. By number, uploads get half the share of downloads, so that a namespace whose
 * uploads hang still serves its pages. Before HAProxy 3.0, the backends need all counters.
 * @param namespace A sample expression.
 */
export function uploadLimitRules(extraContext: ExtraContext, ownLines: string, namespace: SafeText): SafeText {
  const { allTransfers, transfers } = stickCounters(ownLines);
  const all = inPeriod(text`str(*)`);
  const refusal = (condition: SafeText): SafeText =>
    withReason(
      extraContext,
      'upload-limit',
      text`  http-request deny deny_status 503 content-type text/plain string 'too many uploads' if ${condition} ${counted('uploads')}\n`,
    );
  // HAProxy reserves at most half of a buffer.
  const full = Math.min(FULL_BYTES, Math.floor(0.45 * (numberIn(ownLines, 'tune.bufsize') ?? Infinity)));
  const owner = inPeriod(text`var(req.sender)`);
  const holds = (direction: string): SafeText =>
    text`{ var(req.sender),concat(/${direction}),in_table(downloads) -m bool }`;
  return text`  # A large request holds buffers while its server is slow. A gRPC call can stream both ways, and most stay small or idle.
  http-request set-var(req.sender) ${namespace} unless is_no_upload
  acl is_call req.fhdr(content-type) -m beg application/grpc application/connect+
${refusal(holds('uploads'))}${refusal(text`${holds('downloads')} is_call`)}\
.if version_atleast(3.0)
  http-request track-sc${transfers} var(req.sender),concat(~) table downloads if is_call !{ fc_http_major 1 }
  http-request set-var(txn.owner) ${owner} unless is_call
  acl is_upload var(txn.owner) -m found
  acl exceeds_half var(txn.used),mul(2),sub(txn.share) gt 0
  # In a burst, a body can turn out to be small, or slow: a new period has begun, and it has not filled its buffer.
  acl is_later var(proc.period),sub(req.waits) -m int gt 0
  acl has_waited var(req.waits) -m found
  http-request set-var(req.waits) var(proc.period) if is_upload { var(proc.period) -m int gt 0 } ${hasWeights()} exceeds_half
  http-request wait-for-body time 15s at-least ${AWAITED_BYTES} if has_waited
  http-request set-var(txn.owner) ${owner} if has_waited
  http-request set-var(req.head_bytes) url,length if has_waited
  http-request set-var(req.head_bytes) req.hdrs,length,add(req.head_bytes) if has_waited
  acl has_room req.body_len,add(req.head_bytes) lt ${full}
  http-request unset-var(txn.owner) if has_waited has_room { req.body_len lt ${AWAITED_BYTES} } || has_waited has_room is_later
${refusal(text`is_upload ${hasWeights()} exceeds_half`)}\
  acl has_no_window fc_http_major 1
  acl has_no_window req.hdr_val(content-length) -m int le ${MEDIUM_BYTES}
  acl has_no_window var(sess.window) -m found
  http-request unset-var(sess.window) if is_upload { fc_nb_streams le ${FEW_STREAMS} }
  http-request set-var(req.window) str(+),set-var(sess.window) if is_upload !has_no_window
  http-request track-sc${allTransfers} ${all},concat(,req.window) table downloads if is_upload
  http-request track-sc${transfers} var(txn.owner),concat(,req.window) table downloads
.endif
`;
}
