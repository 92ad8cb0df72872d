fixtures:
  files: [fixtures/web.yaml]
  objects:
    - apiVersion: gateway.networking.k8s.io/v1
      kind: GatewayClass
      metadata: { name: haproxy }
      spec: { controllerName: rendergate.dev/haproxy }
    - apiVersion: gateway.networking.k8s.io/v1
      kind: Gateway
      metadata: { name: edge, namespace: shop }
      spec:
        gatewayClassName: haproxy
        listeners: [{ name: http, port: 80, protocol: HTTP, hostname: "*.example.com" }]
    - apiVersion: gateway.networking.k8s.io/v1
      kind: HTTPRoute
      metadata: { name: web, namespace: shop }
      spec:
        parentRefs: [{ name: edge }]
        hostnames: [shop.example.com]
        rules:
          - matches:
              - path: { type: Exact, value: /cart }
              - headers: [{ name: Version, value: "2.0" }]
            backendRefs: [{ name: web, port: 80 }]

tests:
  - name: a wildcard listener is found by the end of the host
    assert:
      outputs:
        listeners.map:
          contains: .example.com@shop_edge_80 shop_edge_http|80

  - name: an exact path gets a key in the index
    assert:
      outputs:
        httproutes.map:
          contains: =shop.example.com@shop_edge_http/cart/$

  - name: a header value is escaped in its pattern
    assert:
      outputs:
        httproutes.map:
          contains: '\n(?!version:\x202\.0\r)'
