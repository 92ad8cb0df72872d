extends: base-gateway
routes:
  retry:
    rules:
      - retry: { attempts: 2, codes: [429, 503], backoff: 1s }
        timeouts: { request: 3s, backendRequest: 1s }
        backendRefs: [{ name: web, port: 80 }]
  cookie:
    rules:
      - matches: [{ path: { value: /cart } }]
        sessionPersistence: { sessionName: cart, absoluteTimeout: 1h, cookieConfig: { lifetimeType: Permanent } }
        backendRefs: [{ name: web, port: 80, weight: 0 }, { name: api, port: 80 }]
  header:
    rules:
      - sessionPersistence: { type: Header, sessionName: X-Session }
        filters: [{ type: RequestHeaderModifier, requestHeaderModifier: { remove: [X-Forwarded-For, Connection] } }]
        backendRefs: [{ name: web, port: 80 }]
