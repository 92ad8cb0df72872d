title: An ExternalName never leads to the host that HAProxy runs on
kind: "security: requests go round until their headers fill the buffer, or reach what listens for its own host only"
source: [ own test with haproxy 2.6 ]
note: |
  Of a host with addresses of both families, haproxy takes the IPv6 one unless told otherwise, which an IPv4 cluster does
  not reach. This cluster is one of IPv6, as its API server's Service says; haproxy's `*` means IPv4 addresses only.
given:
  - apiVersion: v1
    kind: Service
    metadata: { name: kubernetes, namespace: default }
    spec:
      type: ClusterIP
      clusterIP: "2001:db8::1"
      ipFamilies: [ IPv6 ]
      ports:
        - { name: https, port: 443, protocol: TCP }
  - "@ingress-class"
  - apiVersion: v1
    kind: Service
    metadata: { name: web, namespace: n0 }
    spec:
      type: ExternalName
      externalName: localhost
      ports:
        - { name: http, port: 80, protocol: TCP }
  - apiVersion: v1
    kind: Service
    metadata: { name: web, namespace: n1 }
    spec:
      type: ExternalName
      externalName: a.LocalHost.
      ports:
        - { name: http, port: 80, protocol: TCP }
  - apiVersion: v1
    kind: Service
    metadata: { name: web, namespace: n2 }
    spec:
      type: ExternalName
      externalName: 127.0.0.1
      ports:
        - { name: http, port: 80, protocol: TCP }
  - apiVersion: v1
    kind: Service
    metadata: { name: web, namespace: n3 }
    spec:
      type: ExternalName
      externalName: 0.0.0.0
      ports:
        - { name: http, port: 80, protocol: TCP }
  - apiVersion: v1
    kind: Service
    metadata: { name: web, namespace: n4 }
    spec:
      type: ExternalName
      externalName: 127.example.com
      ports:
        - { name: http, port: 80, protocol: TCP }
reviews:
  - operation: CREATE
    stored: true
    object:
      apiVersion: networking.k8s.io/v1
      kind: Ingress
      metadata:
        name: back
        namespace: n0
        creationTimestamp: "2026-04-20T10:15:00Z"
      spec:
        ingressClassName: haproxy
        rules:
          - host: n0.example.com
            http:
              paths:
                - path: /
                  pathType: Prefix
                  backend: { service: { name: web, port: { number: 80 } } }
    expect: { verdict: allowed, warningsContain: [ "Service n0/web leads to HAProxy's own host" ] }
  - operation: CREATE
    stored: true
    object:
      apiVersion: networking.k8s.io/v1
      kind: Ingress
      metadata:
        name: back
        namespace: n1
        creationTimestamp: "2026-04-20T10:15:00Z"
      spec:
        ingressClassName: haproxy
        rules:
          - host: n1.example.com
            http:
              paths:
                - path: /
                  pathType: Prefix
                  backend: { service: { name: web, port: { number: 80 } } }
    expect: { verdict: allowed, warningsContain: [ "Service n1/web leads to HAProxy's own host" ] }
  - operation: CREATE
    stored: true
    object:
      apiVersion: networking.k8s.io/v1
      kind: Ingress
      metadata:
        name: back
        namespace: n2
        creationTimestamp: "2026-04-20T10:15:00Z"
      spec:
        ingressClassName: haproxy
        rules:
          - host: n2.example.com
            http:
              paths:
                - path: /
                  pathType: Prefix
                  backend: { service: { name: web, port: { number: 80 } } }
    expect: { verdict: allowed, warningsContain: [ "Service n2/web has an IP address as its externalName" ] }
  - operation: CREATE
    stored: true
    object:
      apiVersion: networking.k8s.io/v1
      kind: Ingress
      metadata:
        name: back
        namespace: n3
        creationTimestamp: "2026-04-20T10:15:00Z"
      spec:
        ingressClassName: haproxy
        rules:
          - host: n3.example.com
            http:
              paths:
                - path: /
                  pathType: Prefix
                  backend: { service: { name: web, port: { number: 80 } } }
    expect: { verdict: allowed, warningsContain: [ "Service n3/web has an IP address as its externalName" ] }
  - operation: CREATE
    stored: true
    object:
      apiVersion: networking.k8s.io/v1
      kind: Ingress
      metadata:
        name: away
        namespace: n4
        creationTimestamp: "2026-04-20T10:15:00Z"
      spec:
        ingressClassName: haproxy
        rules:
          - host: n4.example.com
            http:
              paths:
                - path: /
                  pathType: Prefix
                  backend: { service: { name: web, port: { number: 80 } } }
    expect: { verdict: allowed, warningsLack: [ own host ] }
expect:
  outputContains:
    - "127.example.com:1 resolvers cluster resolve-prefer ipv6 "
    # One for both families would tell Services that 192.0.2.1 is ::ffff:192.0.2.1.
    - ",*:8080 name http"
    - "bind :::8080 v6only"
    - "bind *:8404"
    - "bind :::8404 v6only"
  outputLacks: [ "localhost:80", "127.0.0.1:80", "server 0.0.0.0", "dns_0.0.0.0" ]
