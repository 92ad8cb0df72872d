title: Long paths of one tenant make no host of another disappear
kind: "limits: a number inside of HAProxy overflows, and the file is accepted all the same"
source: [ own test with haproxy 2.6 ]
note: |
  HAProxy's prefix tree stores places of bits in 16 bits. With two keys that share 4,096 bytes haproxy -c is content, and
  shop.example.com has no route any more. The second Ingress has the longest paths that are taken.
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
  - apiVersion: networking.k8s.io/v1
    kind: Ingress
    metadata:
      name: web
      namespace: shop
      creationTimestamp: "2026-04-20T10:15:00Z"
    spec:
      ingressClassName: haproxy
      rules:
        - host: shop.example.com
          http:
            paths:
              - path: /
                pathType: Prefix
                backend: { service: { name: web, port: { number: 80 } } }
reviews:
  - operation: CREATE
    stored: true
    object:
      apiVersion: networking.k8s.io/v1
      kind: Ingress
      metadata:
        name: long
        namespace: attacker
        creationTimestamp: "2026-04-20T10:15:00Z"
      spec:
        ingressClassName: haproxy
        rules:
          - host: shop.example.cog
            http:
              paths:
                - path: /
                  pathType: Prefix
                  backend: { service: { name: web, port: { number: 80 } } }
          - host: shop.example.com.aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa.aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa.aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa.aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa
            http:
              paths:
                - path: "/@text:x*3844a"
                  pathType: Prefix
                  backend: { service: { name: web, port: { number: 80 } } }
                - path: "/@text:x*3844b"
                  pathType: Prefix
                  backend: { service: { name: web, port: { number: 80 } } }
    expect: { verdict: denied, messageContains: [ attacker/long, "spec.rules[1].http.paths[0].path", "2000" ] }
  - operation: CREATE
    stored: true
    object:
      apiVersion: networking.k8s.io/v1
      kind: Ingress
      metadata:
        name: longest
        namespace: attacker
        creationTimestamp: "2026-04-20T10:15:00Z"
      spec:
        ingressClassName: haproxy
        rules:
          - host: shop.example.cog
            http:
              paths:
                - path: /
                  pathType: Prefix
                  backend: { service: { name: web, port: { number: 80 } } }
          - host: shop.example.com.aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa.aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa.aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa.aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa
            http:
              paths:
                - path: "/@text:x*1746a"
                  pathType: Prefix
                  backend: { service: { name: web, port: { number: 80 } } }
                - path: "/@text:x*1746b"
                  pathType: Prefix
                  backend: { service: { name: web, port: { number: 80 } } }
    expect: { verdict: allowed }
expect:
  routes:
    - { host: shop.example.com, path: /, to: "192.0.2.10:8080" }
