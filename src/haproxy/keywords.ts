/**
 * What rendergate knows about a keyword. Every trait is opt-in: a keyword without it is refused, or causes a wider check
 * or a reload.
 */
type Trait =
  /** Tenants may use it in raw lines. It must not read files, the environment or another tenant's state. */
  | 'raw'
  /** A converter that raw lines may use if its argument is a number or an allowed variable. */
  | 'arithmetic'
  /** The playground passes it to HAProxy. It must not load code, start a program or move the base directories. */
  | 'playground'
  /** It and its arguments refer to nothing outside their section, so a scoped check needs no other section for it. */
  | 'local'
  /** A setting of `global` that refers to no section and has no part in loading a certificate. */
  | 'localGlobal'
  /** A fetch whose last argument is a proxy, a server, a stick table or a userlist. */
  | 'naming'
  /** It runs code, or changes how HAProxy finds files. */
  | 'indirect'
  /** A section with the syntax of a proxy. */
  | 'proxy'
  /** A section that affects others only by name, so a scoped check can leave it out. */
  | 'separable'
  /** The Runtime API planner may pass it to `add server`. */
  | 'dynamic'
  /** It has no effect on a server with an IP address. */
  | 'dns';

type Traits = 'none' | Trait | `${Trait} ${Trait}` | `${Trait} ${Trait} ${Trait}`;

/**
 * HAProxy's keywords by kind, grouped by their traits. A section keyword starts a section at any indentation. `option` has
 * the arguments of that directive. A `serverFlag` takes no value and a `serverOption` takes one; both also appear in
 * crt-list entries. Keywords with a grammar of their own are keys of the parsers in template/raw-directives.ts and
 * render/scope/directives.ts.
 */
const KEYWORDS = {
  section: {
    'proxy separable playground': 'backend',
    'proxy playground': 'defaults frontend listen',
    'separable playground': 'userlist',
    indirect: 'acme crt-store',
    playground: 'cache global http-errors peers resolvers ring',
    none: 'fcgi-app log-forward mailers program traces',
  },
  directive: {
    'local localGlobal playground': 'description log-tag maxconn',
    'local playground': `backlog compression cookie disabled dynamic-cookie-key enabled fullconn hash-balance-factor
      hash-type http-reuse http-send-name-header load-server-state-from-file max-keep-alive-queue mode monitor-uri
      retries retry-on timeout`,
    // `http-hardening` starts a section, but only inside a condition on the version. So it counts as the end of `global`.
    'localGlobal playground': `delete-underscore-in-header-name delete-underscore-in-trailer-name http-hardening
      close-spread-time fd-hard-limit grace hard-stop-after localpeer maxconnrate maxsessrate
      cpu-policy max-spread-checks max-threads-per-group nbthread spread-checks strict-limits thread-hard-limit
      ulimit-n`,
    indirect: `ca-base crt-base default-path issuers-chain-path key-base lua-load lua-load-per-thread module-load
      ssl-f-use ssl-load-extra-del-ext`,
    localGlobal: `chroot node server-state-base server-state-file tune.bufsize.large tune.bufsize.small
      tune.h2.initial-window-size
      tune.h2.be.max-concurrent-streams tune.h2.max-concurrent-streams tune.notsent-lowat.client tune.notsent-lowat.server
      tune.rcvbuf.server
      tune.stick-counters`,
    playground: `.alert .elif .else .endif .if accepted_payload_size acl balance bind capture cpu-map daemon declare
      default-server default_backend error-log-format errorfile errorfiles errorloc errorloc302 errorloc303
      force-persist group guid h1-case-adjust hold http-after-response http-check http-error http-request http-response
      httpclient.ssl.ca-file httpclient.ssl.verify id ignore-persist log log-format log-format-sd master-worker max-age
      max-object-size
      maxsslconn maxsslrate monitor nameserver option parse-resolv-conf peer process-vary quic-initial rate-limit redirect
      resolve_retries server server-template source ssl-server-verify stats stick stick-table table tcp-check
      tcp-request tcp-response total-max-size unique-id-format unique-id-header use-server use_backend user`,
  },
  option: {
    'local raw': `abortonclose allbackups forwardfor http-buffer-request http-keep-alive http-no-delay http-server-close
      httpclose prefer-last-server redispatch srvtcpka`,
    local: `checkcache clitcpka contstats dontlog-normal dontlognull http-ignore-probes http-pretend-keepalive httpchk
      httplog httpslog idle-close-on-response independent-streams log-health-checks log-separate-errors logasap nolinger
      originalto persist splice-auto splice-request splice-response tcp-smart-accept tcp-smart-connect tcpka tcplog
      use-small-buffers`,
  },
  action: {
    local: `accept add-header allow auth del-header disable-l7-retry early-hint normalize-uri redirect reject
      replace-header replace-path replace-pathq replace-uri replace-value sc-inc-gpc sc-inc-gpc0 sc-inc-gpc1
      send-spoe-group set-header set-log-level set-method set-nice set-path set-pathq set-query set-status set-uri
      set-var-fmt silent-drop strict-mode unset-var wait-for-body wait-for-handshake`,
  },
  // Not `dynamic`: `backup` depends on the order of servers, `on-marked-down` would cut the connections of a draining
  // server, and an agent or a tracked server can end the maintenance state.
  serverFlag: {
    'local dynamic': `allow-0rtt check check-send-proxy check-ssl disabled force-tlsv12 force-tlsv13 no-ssl-reuse
      no-sslv3 no-tls-tickets no-tlsv10 no-tlsv11 no-tlsv12 no-tlsv13 send-proxy send-proxy-v2 send-proxy-v2-ssl
      send-proxy-v2-ssl-cn ssl tfo`,
    local: `agent-check backup enabled no-backup no-ca-names no-check no-check-ssl no-send-proxy no-send-proxy-v2
      no-ssl non-stick ssl-reuse stick`,
  },
  // `id` is `local` because a server's id has to be unique only in its backend.
  serverOption: {
    'local dns': 'init-addr resolve-net resolve-opts resolve-prefer',
    'local dynamic': `addr alpn check-alpn check-proto check-sni ciphers ciphersuites cookie downinter error-limit fall
      fastinter id inter maxconn maxqueue minconn observe on-error pool-low-conn pool-max-conn pool-purge-delay port
      proto proxy-v2-options rise slowstart ssl-max-ver ssl-min-ver verify verifyhost weight ws`,
    dns: 'resolvers',
    dynamic: 'ca-file crl-file crt sni',
    local: `agent-addr agent-inter agent-port agent-send curves ecdhe hash-key log-proto max-reuse npn on-marked-down
      on-marked-up sigalgs`,
  },
  fetch: {
    'local raw': `always_false always_true base base32 baseq be_name bin bool capture.req.method capture.req.uri
      capture.req.ver capture.res.ver cook cook_cnt cook_val date dst dst_port fc_http_major hdr hdr_cnt hdr_ip hdr_val
      http_first_req int ipv4 ipv6 meth method path pathq query rand req.body_len req.body_size req.cook req.cook_cnt
      req.cook_val req.fhdr req.fhdr_cnt req.hdr req.hdr_cnt req.hdr_ip req.hdr_names req.hdr_val req.ver res.cook
      res.cook_cnt res.fhdr res.fhdr_cnt res.hdr res.hdr_cnt res.hdr_ip res.hdr_names res.hdr_val res.ver src
      src_is_local src_port srv_id srv_name status str unique-id url url_ip url_param url_port urlp urlp_val uuid var`,
    local: `act_conn base32+src be_id date_us dst_conn dst_is_local env fc_dst fc_dst_port fc_err_str fc_rcvd_proxy fc_src
      fc_src_port fe_id fe_name hostname http_auth_bearer http_auth_pass http_auth_type http_auth_user
      internal.htx.has_eom pid req.body req.body_param req.hdrs req.len req.proto_http req.ssl_alpn req.ssl_hello_type
      req.ssl_sni req.ssl_ver req_ssl_hello_type req_ssl_sni res.body_size server_status so_id so_name stopping thread wait_end`,
    naming: `avg_queue be_conn be_conn_free be_sess_rate connslots fe_conn fe_req_rate fe_sess_rate http_auth
      http_auth_group nbsrv queue srv_conn srv_conn_free srv_is_up srv_iweight srv_queue srv_sess_rate srv_uweight
      srv_weight table_avl table_cnt`,
    raw: `cookie req_ver res.cook_val resp_ver scook scook_cnt scook_val shdr shdr_cnt shdr_ip shdr_val ssl_c_i_dn
      ssl_c_s_dn ssl_c_serial ssl_c_sha1 ssl_c_used ssl_c_verify ssl_fc ssl_fc_alpn ssl_fc_cipher ssl_fc_has_crt
      ssl_fc_has_sni ssl_fc_protocol ssl_fc_sni url32`,
  },
  // Some `raw` converters decode to any byte. Log-format writes a line break as %0D%0A, so no header ends early.
  // `nbsrv` is `local` because it looks up its input at run time.
  converter: {
    'local arithmetic': 'add and div mod mul or sub xor',
    'local raw': `b64dec base64 bool bytes cpl crc32 cut_crlf digest djb2 even field hex hex2i host_only http_date iif
      ipmask json json_query jwt_header_query jwt_payload_query language length lower ltime ltrim neg not odd port_only
      regsub rtrim sdbm sha1 sha2 ub64dec ub64enc upper url_dec url_enc utime word wt6 xxh3 xxh32 xxh64`,
    local: 'add_item concat crc32c hmac nbsrv param secure_memcmp set-var strcmp unset-var',
  },
} satisfies Record<string, Partial<Record<Traits, string>>>;

/** The keywords of a kind that have the trait, or all of that kind. */
export function keywordsOf(kind: keyof typeof KEYWORDS, trait?: Trait): ReadonlySet<string> {
  const rows = Object.entries(KEYWORDS[kind]).filter(([traits]) => trait === undefined || wordSet(traits).has(trait));
  return wordSet(rows.map(([, words]) => words).join(' '));
}

export function wordSet(list: string): ReadonlySet<string> {
  return new Set(list.match(/\S+/g));
}
