fixtures:
  files: [fixtures/web.yaml]
  # The password is "example".
  objects:
    - apiVersion: v1
      kind: Secret
      metadata: { name: staff, namespace: shop }
      stringData: { auth: "admin:$5$example$1hZnQUwDdT66BvmsTC03JIhrKEzAutYDOw0l7rh467/" }
    - apiVersion: v1
      kind: Secret
      metadata: { name: staff-map, namespace: shop }
      stringData: { operator: "$5$example$1hZnQUwDdT66BvmsTC03JIhrKEzAutYDOw0l7rh467/" }

tests:
  - name: allow-source-range rejects other clients
    change:
      patch:
        apiVersion: networking.k8s.io/v1
        kind: Ingress
        metadata:
          name: web
          namespace: shop
          annotations:
            rendergate.dev/allow-source-range: "192.0.2.0/24"
    assert:
      warnings: []
      outputs:
        haproxy.cfg:
          contains:
            - acl rendergate_source src -n 192.0.2.0/24
            - deny_status 403 unless rendergate_source

  - name: deny-source-range rejects these clients
    change:
      patch:
        apiVersion: networking.k8s.io/v1
        kind: Ingress
        metadata:
          name: web
          namespace: shop
          annotations:
            rendergate.dev/deny-source-range: "192.0.2.0/24"
    assert:
      warnings: []
      outputs:
        haproxy.cfg:
          contains:
            - acl rendergate_denied src -n 192.0.2.0/24
            - deny_status 403 if rendergate_denied

  - name: auth-secret requires a user of the htpasswd file
    change:
      patch:
        apiVersion: networking.k8s.io/v1
        kind: Ingress
        metadata:
          name: web
          namespace: shop
          annotations:
            rendergate.dev/auth-secret: staff
    assert:
      warnings: []
      outputs:
        haproxy.cfg:
          contains:
            - http-request auth realm
            - user admin password

  - name: auth-secret-type reads one user from each key
    change:
      patch:
        apiVersion: networking.k8s.io/v1
        kind: Ingress
        metadata:
          name: web
          namespace: shop
          annotations:
            rendergate.dev/auth-secret: staff-map
            rendergate.dev/auth-secret-type: auth-map
    assert:
      warnings: []
      outputs:
        haproxy.cfg:
          contains: user operator password

  - name: auth-realm names the realm
    change:
      patch:
        apiVersion: networking.k8s.io/v1
        kind: Ingress
        metadata:
          name: web
          namespace: shop
          annotations:
            rendergate.dev/auth-secret: staff
            rendergate.dev/auth-realm: Staff
    assert:
      warnings: []
      outputs:
        haproxy.cfg:
          contains: http-request auth realm Staff unless

  - name: auth-type accepts only basic
    change:
      patch:
        apiVersion: networking.k8s.io/v1
        kind: Ingress
        metadata:
          name: web
          namespace: shop
          annotations:
            rendergate.dev/auth-secret: staff
            rendergate.dev/auth-type: digest
    assert:
      verdict: denied
      message: { contains: [auth-type, basic] }

  - name: body-size-max rejects larger bodies
    change:
      patch:
        apiVersion: networking.k8s.io/v1
        kind: Ingress
        metadata:
          name: web
          namespace: shop
          annotations:
            rendergate.dev/body-size-max: "1m"
    assert:
      warnings: []
      outputs:
        haproxy.cfg:
          contains: ["deny_status 413 if { req.body_size gt 1048576 }", filter lua.body-limit]

  - name: limit-connections limits requests in progress
    change:
      patch:
        apiVersion: networking.k8s.io/v1
        kind: Ingress
        metadata:
          name: web
          namespace: shop
          annotations:
            rendergate.dev/limit-connections: "20"
    assert:
      warnings: []
      outputs:
        haproxy.cfg:
          contains: deny_status 429 if { sc_conn_cur(0) gt 20 }

  - name: limit-exempt-source-range does not track these clients
    change:
      patch:
        apiVersion: networking.k8s.io/v1
        kind: Ingress
        metadata:
          name: web
          namespace: shop
          annotations:
            rendergate.dev/limit-connections: "20"
            rendergate.dev/limit-exempt-source-range: "10.0.0.0/8"
    assert:
      warnings: []
      outputs:
        haproxy.cfg:
          contains:
            - acl rendergate_exempt src -n 10.0.0.0/8
            - table limits-10s unless rendergate_exempt

  - name: rate-limit-rps charges a request 1/50 of a second
    change:
      patch:
        apiVersion: networking.k8s.io/v1
        kind: Ingress
        metadata:
          name: web
          namespace: shop
          annotations:
            rendergate.dev/rate-limit-rps: "50"
    assert:
      warnings: []
      outputs:
        haproxy.cfg:
          contains:
            - add(req.backlog0),add(20000)
            - deny_status 429 if { var(req.backlog0) -m int gt 980000 }

  - name: rate-limit-rpm charges a request 1/100 of a minute
    change:
      patch:
        apiVersion: networking.k8s.io/v1
        kind: Ingress
        metadata:
          name: web
          namespace: shop
          annotations:
            rendergate.dev/rate-limit-rpm: "100"
    assert:
      warnings: []
      outputs:
        haproxy.cfg:
          contains:
            - date(0,us),div(60)
            - add(req.backlog1),add(10000)

  - name: rate-limit-burst-multiplier allows a backlog of three seconds
    change:
      patch:
        apiVersion: networking.k8s.io/v1
        kind: Ingress
        metadata:
          name: web
          namespace: shop
          annotations:
            rendergate.dev/rate-limit-rps: "50"
            rendergate.dev/rate-limit-burst-multiplier: "3"
    assert:
      warnings: []
      outputs:
        haproxy.cfg:
          contains: var(req.backlog0) -m int gt 2980000
