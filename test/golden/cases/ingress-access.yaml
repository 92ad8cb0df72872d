extends: base
secrets:
  apr1: { auth: "admin:$apr1$example$0123456789012345678901" }
  sha1: { auth: "admin:{SHA}W6ph5Mm5Pz8GgiULbPgzG37mj9g=" }
ingresses:
  allow: { rendergate: { allow-source-range: "192.0.2.0/24, 2001:db8::/32 198.51.100.7" } }
  deny: { rendergate: { deny-source-range: 192.0.2.128/25 } }
  nginx-lists: { nginx: { allowlist-source-range: 192.0.2.0/24, denylist-source-range: 192.0.2.128/25 } }
  nginx-whitelist: { nginx: { whitelist-source-range: 192.0.2.0/24 } }
  invalid-range: { rendergate: { allow-source-range: 192.0.2.0/33, load-balance: leastconn, timeout-server: 5s, timeout-connect: 1s } }
  invalid-neighbour: { rendergate: { allow-source-range: 192.0.2.0/24, hsts: perhaps } }
  auth: { rendergate: { auth-secret: staff }, paths: [/, /api -> api] }
  auth-map: { rendergate: &map { auth-type: basic, auth-secret: staff-map, auth-secret-type: auth-map, auth-realm: Staff only } }
  nginx-auth: { nginx: *map }
  auth-missing: { rendergate: { auth-secret: missing } }
  auth-apr1: { rendergate: { auth-secret: apr1 } }
  auth-sha1: { rendergate: { auth-secret: sha1 } }
  auth-without-secret: { rendergate: { auth-type: basic } }
  realm-only: { rendergate: { auth-realm: Staff } }
