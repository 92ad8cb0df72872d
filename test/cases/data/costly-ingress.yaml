title: One Ingress can't make every later check slow
kind: "cost: what one tenant writes is paid by all, in each check of the whole configuration"
source: [ own test with haproxy 2.6 ]
note: |
  Four Ingresses with 3,750 backends and an expression that HAProxy compiles for each of them took 1.7 s of every check.
given:
  - "@ingress-class"
  - apiVersion: v1
    kind: Service
    metadata: { name: web, namespace: shop }
    spec:
      ports:
        - { name: http, port: 80, protocol: TCP }
  - apiVersion: discovery.k8s.io/v1
    kind: EndpointSlice
    metadata:
      name: web-x1
      namespace: shop
      labels: { kubernetes.io/service-name: web }
    addressType: IPv4
    ports:
      - { name: http, port: 8080, protocol: TCP }
    endpoints:
      - addresses: [ "192.0.2.10" ]
        conditions: { ready: true, serving: true, terminating: false }
reviews:
  - operation: CREATE
    object:
      apiVersion: networking.k8s.io/v1
      kind: Ingress
      metadata:
        name: wide
        namespace: shop
        creationTimestamp: "2026-04-20T10:15:00Z"
      spec:
        ingressClassName: haproxy
        rules:
          - host: wide.example.com
            http:
              paths:
                - "@repeat":
                    count: 251
                    of:
                      - path: /p{i}
                        pathType: Prefix
                        backend: { service: { name: "s{i}", port: { number: 80 } } }
    expect: { verdict: denied, messageContains: [ shop/wide, "paths[250].backend", "250" ] }
  - operation: CREATE
    object:
      apiVersion: networking.k8s.io/v1
      kind: Ingress
      metadata:
        name: wide
        namespace: shop
        creationTimestamp: "2026-04-20T10:15:00Z"
      spec:
        ingressClassName: haproxy
        rules:
          - host: wide.example.com
            http:
              paths:
                - "@repeat":
                    count: 250
                    of:
                      - path: /p{i}
                        pathType: Prefix
                        backend: { service: { name: "s{i}", port: { number: 80 } } }
    expect: { verdict: allowed }
  - operation: CREATE
    object:
      apiVersion: networking.k8s.io/v1
      kind: Ingress
      metadata:
        name: costly
        namespace: shop
        creationTimestamp: "2026-04-20T10:15:00Z"
        annotations: { rendergate.dev/path-rewrite: '(?:abcdefghij){1,1500} /x' }
      spec:
        ingressClassName: haproxy
        rules:
          - host: costly.example.com
            http:
              paths:
                - path: /
                  pathType: Prefix
                  backend: { service: { name: web, port: { number: 80 } } }
    expect: { verdict: denied, messageContains: [ path-rewrite, "1500 times" ] }
  - operation: CREATE
    object:
      apiVersion: networking.k8s.io/v1
      kind: Ingress
      metadata:
        name: costly
        namespace: shop
        creationTimestamp: "2026-04-20T10:15:00Z"
        annotations: { rendergate.dev/path-rewrite: '(?:(?:ab){9}(?#]){9}) /x' }
      spec:
        ingressClassName: haproxy
        rules:
          - host: costly.example.com
            http:
              paths:
                - path: /
                  pathType: Prefix
                  backend: { service: { name: web, port: { number: 80 } } }
    expect: { verdict: denied, messageContains: [ path-rewrite, "81 times" ] }
  - operation: CREATE
    object:
      apiVersion: networking.k8s.io/v1
      kind: Ingress
      metadata:
        name: costly
        namespace: shop
        creationTimestamp: "2026-04-20T10:15:00Z"
        annotations: { rendergate.dev/path-rewrite: '@text:(a|b)*41 /x' }
      spec:
        ingressClassName: haproxy
        rules:
          - host: costly.example.com
            http:
              paths:
                - path: /
                  pathType: Prefix
                  backend: { service: { name: web, port: { number: 80 } } }
    expect: { verdict: denied, messageContains: [ path-rewrite, "205 characters" ] }
  - operation: CREATE
    object:
      apiVersion: networking.k8s.io/v1
      kind: Ingress
      metadata:
        name: costly
        namespace: shop
        creationTimestamp: "2026-04-20T10:15:00Z"
        annotations: { rendergate.dev/path-rewrite: '^/(?:[^/]+/){2}([0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{12})$ /\1' }
      spec:
        ingressClassName: haproxy
        rules:
          - host: costly.example.com
            http:
              paths:
                - path: /
                  pathType: Prefix
                  backend: { service: { name: web, port: { number: 80 } } }
    expect: { verdict: allowed }
