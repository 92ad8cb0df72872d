# The shared Gateway, with a host that an Ingress keeps and one that it leaves to a route.
extends: base-gateway
extraContext: { sharedGateway: shop/edge }
ingresses:
  kept: {}
  moved: { rendergate: { prefer-routes: 'true' } }
routes:
  kept: { rules: [{ backendRefs: [{ name: api, port: 80 }] }] }
  moved: { rules: [{ backendRefs: [{ name: api, port: 80 }] }] }
