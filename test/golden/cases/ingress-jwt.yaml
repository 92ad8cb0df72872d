extends: base
secrets:
  keys:
    jwks.json: '{"keys":[{"kty":"EC","x":"BDc88hQkrwBLaSTjczCxjaKTIsIeK4Mqn3-GsWJX7UM","y":"hlje0JJEjK21Tq5eh7EgEgNE56Tu_XYl0XwFuB3MyDM","crv":"P-256","kid":"first"}]}'
ingresses:
  minimal: { rendergate: &minimal { jwt-secret: keys, jwt-issuer: "https://login.example.com", jwt-audiences: orders } }
  everything:
    rendergate:
      <<: *minimal
      jwt-scopes: read write
      jwt-claims: '{"groups": ["admins", "100%"], "email": "*"}'
      jwt-claim-headers: "X-User: sub"
      jwt-clock-tolerance: 30s
      jwt-pass-preflights: "true"
  missing-secret: { rendergate: { <<: *minimal, jwt-secret: missing } }
  unknown-provider: { rendergate: { jwt-provider: staff, jwt-audiences: orders } }
