extends: base
ingresses:
  leastconn: { rendergate: { load-balance: leastconn } }
  random: { rendergate: { load-balance: random(3) } }
  source: { rendergate: { load-balance: source }, paths: [/ -> api, /external -> external] }
  uri: { rendergate: { load-balance: uri depth 3 whole } }
  header: { rendergate: { load-balance: hdr(X-User) } }
  invalid: { rendergate: { load-balance: fastest } }
  hash: { rendergate: { upstream-hash-by: $request_uri }, paths: [/ -> api] }
  hash-variables: { nginx: { upstream-hash-by: "$remote_addr-$host$uri$args$scheme$request_method$http_x_user$cookie_id$arg_page$namespace" } }
  hash-and-balance: { rendergate: { upstream-hash-by: $host, load-balance: leastconn } }
  hash-unknown-variable: { rendergate: { upstream-hash-by: $pid } }
