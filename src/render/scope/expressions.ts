import { keywords, type References, VARIABLE } from './references.js';

/** Sample fetches whose arguments refer to nothing outside their section. */
const LOCAL_FETCHES = keywords(`
  always_false always_true base base32 base32+src baseq be_id be_name bin bool capture.req.method capture.req.uri
  capture.req.ver capture.res.ver cook cook_cnt cook_val date date_us dst dst_conn dst_is_local dst_port env fc_dst
  fc_dst_port fc_http_major fc_rcvd_proxy fc_src fc_src_port fe_id fe_name hdr hdr_cnt hdr_ip hdr_val hostname
  http_auth_bearer http_auth_pass http_auth_type http_auth_user http_first_req int ipv4 ipv6 meth method path pathq pid
  query rand req.body req.body_len req.body_param req.body_size req.cook req.cook_cnt req.cook_val req.fhdr req.fhdr_cnt
  req.hdr req.hdr_cnt req.hdr_ip req.hdr_names req.hdr_val req.hdrs req.len req.proto_http req.ssl_alpn
  req.ssl_hello_type req.ssl_sni req.ssl_ver req.ver req_ssl_hello_type req_ssl_sni res.body_size res.cook res.cook_cnt
  res.fhdr res.fhdr_cnt res.hdr res.hdr_cnt res.hdr_ip res.hdr_names res.hdr_val res.ver so_id so_name src src_is_local
  src_port srv_id srv_name status stopping str thread unique-id url url_ip url_param url_port urlp urlp_val uuid
  var wait_end`);
const TLS_FETCH = /^ssl_(?:fc|bc|c|f|s)(?:_|$)/;
const ACL_SHORTHAND = /^(?:base|cook|hdr|path|shdr|url|urlp)_(?:beg|dir|dom|end|len|reg|sub)$/;

/** Sample fetches whose last argument is a proxy, a server, a stick table or a userlist. */
const NAMING_FETCHES = keywords(`
  avg_queue be_conn be_conn_free be_sess_rate connslots fe_conn fe_req_rate fe_sess_rate http_auth http_auth_group nbsrv
  queue srv_conn srv_conn_free srv_is_up srv_iweight srv_queue srv_sess_rate srv_uweight srv_weight table_avl table_cnt`);
const COUNTER = /^(?:sc[012]?|src|table)_(?:bytes|clr|conn|get|gpc|gpt|http|inc|kbytes|sess|track)/;

/** Converters whose arguments refer to nothing outside their section. `nbsrv` looks up its input at run time. */
const LOCAL_CONVERTERS = keywords(`
  add add_item and b64dec base64 bool bytes concat cpl crc32 crc32c cut_crlf digest div djb2 even field hex hex2i hmac
  host_only http_date iif ipmask json json_query jwt_header_query jwt_payload_query language length lower ltime ltrim mod
  mul nbsrv neg not odd or param port_only regsub rtrim sdbm secure_memcmp set-var sha1 sha2 strcmp sub ub64dec ub64enc
  unset-var upper url_dec url_enc utime word wt6 xor xxh3 xxh32 xxh64`);
const MAP_CONVERTER = /^map(?:_(?:str|beg|sub|dir|dom|end|reg|regm|int|ip)(?:_(?:int|ip|key))?)?$/;

const CALL = /([\w.+-]+)(?:\(((?:\\[\\'"]|\\(?![\\'"])|'[^']*'|"(?:\\.|[^"\\])*"|[^)'"\\])*)\))?/y;
/** Finds `%%`, and `%[` with an optional name and flags before the bracket. */
const FORMAT_TAG = /%%|%(?:\([^)]*\))?(?:\{[^}]*\})?\[/g;

/** Reads a word that is one sample expression, such as `req.hdr(host),lower,map(hosts.map)`. */
export function readExpression(word: string | undefined, into: References, isCertain = false): void {
  if (word !== undefined && readCalls(word, 0, into, isCertain) !== word.length) into.unknown();
}

/** Reads the expression that is an action's first argument. HAProxy also accepts converters as further words. */
export function readOperand([, word, next]: readonly string[], into: References, isCertain = false): void {
  readExpression(word, into, isCertain);
  if (next !== undefined && !['if', 'unless', 'table'].includes(next)) into.unknown();
}

/** Reads the sample expressions of a word that may be a log-format string. */
export function readFormat(word: string, into: References): void {
  if (word.includes(VARIABLE)) into.unknown();
  if (!word.includes('%')) return;
  for (const { 0: tag, index } of word.matchAll(FORMAT_TAG)) {
    if (tag !== '%%' && word[readCalls(word, index + tag.length, into, false)] !== ']') into.unknown();
  }
}

/** Reads a criterion and its flags, starting at `from`. The patterns that follow are literals. */
export function readAcl(words: readonly string[], from: number, into: References): void {
  readExpression(words[from], into);
  if (words.some((word) => word.includes(VARIABLE))) into.unknown();
  const end = words[0] === 'acl' ? -1 : words.indexOf('}', from);
  const rest = words.slice(from + 1, end === -1 ? undefined : end);
  // `-u` sets an id that has to be unique in the whole configuration.
  if (rest.find((word) => word === '-u' || word === '--') === '-u') into.isIndirect = true;
  // What looks like patterns may be converters in words of their own, with flags after them.
  if (/^[\w,]/.test(rest[0] ?? '') && rest.some((word) => /^-[fM]$|^[\w.,-]+\(/.test(word))) into.unknown();
  for (let at = from + 1; words[at]?.startsWith('-') === true && words[at] !== '--'; at++) {
    if (words[at] === '-f') into.file(words[++at], 'patterns');
    else if (words[at] === '-m') at++;
    else if (words[at] !== '-i' && words[at] !== '-n') into.unknown();
  }
}

/** Reads every log-format string and anonymous ACL of a rule. A literal that looks like one only adds references. */
export function readRule(words: readonly string[], into: References): void {
  words.forEach((word, at) => {
    if (/^!*\{$/.test(word)) readAcl(words, at + 1, into);
    else readFormat(word, into);
  });
}

/** Returns the position after the fetch and its converters, or -1 if they are malformed. */
function readCalls(text: string, from: number, into: References, isCertain: boolean): number {
  for (let at = from; ; at++) {
    CALL.lastIndex = at;
    const [call, name = '', list = ''] = CALL.exec(text) ?? [];
    if (call === undefined || call.includes(VARIABLE)) return -1;
    if (at === from) readFetch(name, list, into);
    else readConverter(name, list, into, isCertain);
    at += call.length;
    if (text[at] !== ',') return at;
  }
}

function readFetch(name: string, list: string, into: References): void {
  if (LOCAL_FETCHES.has(name) || TLS_FETCH.test(name) || ACL_SHORTHAND.test(name)) return;
  if (NAMING_FETCHES.has(name) || COUNTER.test(name)) into.name(plainArguments(list, into).at(-1));
  else into.unknown();
}

function readConverter(name: string, list: string, into: References, isCertain: boolean): void {
  if (LOCAL_CONVERTERS.has(name)) return;
  if (MAP_CONVERTER.test(name)) into.file(plainArguments(list, into)[0], 'map', { converter: name, isCertain });
  else if (name === 'in_table' || COUNTER.test(name)) into.name(plainArguments(list, into).at(-1));
  else into.unknown();
}

function plainArguments(list: string, into: References): readonly string[] {
  if (/['"\\]|,$/.test(list)) into.unknown();
  return list.split(',');
}
