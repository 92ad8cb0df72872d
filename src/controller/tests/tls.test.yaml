fixtures:
  files: [fixtures/web.yaml]
  tlsSecrets:
    - { name: web-tls, namespace: shop, hosts: [shop.example.com] }
    - { name: client-ca, namespace: shop, hosts: [client.example.com] }

tests:
  - name: auth-tls-secret requires a client certificate
    change:
      patch:
        apiVersion: networking.k8s.io/v1
        kind: Ingress
        metadata:
          name: web
          namespace: shop
          annotations:
            rendergate.dev/auth-tls-secret: client-ca
        spec:
          tls: [{ hosts: [shop.example.com], secretName: web-tls }]
    assert:
      warnings: []
      outputs:
        haproxy.cfg:
          contains: deny_status 400 if rendergate_client_auth_0 !{ ssl_c_used }

  - name: auth-tls-error-page redirects clients without a certificate
    change:
      patch:
        apiVersion: networking.k8s.io/v1
        kind: Ingress
        metadata:
          name: web
          namespace: shop
          annotations:
            rendergate.dev/auth-tls-secret: client-ca
            rendergate.dev/auth-tls-error-page: https://help.example.com/
        spec:
          tls: [{ hosts: [shop.example.com], secretName: web-tls }]
    assert:
      warnings: []
      outputs:
        haproxy.cfg:
          contains: location https://help.example.com/ code 302 if rendergate_client_auth_0 !{ ssl_c_used }

  - name: auth-tls-match-cn rejects other subjects
    change:
      patch:
        apiVersion: networking.k8s.io/v1
        kind: Ingress
        metadata:
          name: web
          namespace: shop
          annotations:
            rendergate.dev/auth-tls-secret: client-ca
            rendergate.dev/auth-tls-match-cn: CN=billing
        spec:
          tls: [{ hosts: [shop.example.com], secretName: web-tls }]
    assert:
      warnings: []
      outputs:
        haproxy.cfg:
          matches: deny_status 403 if .*ssl_c_s_dn.*CN=billing

  - name: auth-tls-pass-certificate-to-upstream forwards the certificate
    change:
      patch:
        apiVersion: networking.k8s.io/v1
        kind: Ingress
        metadata:
          name: web
          namespace: shop
          annotations:
            rendergate.dev/auth-tls-secret: client-ca
            rendergate.dev/auth-tls-pass-certificate-to-upstream: "true"
        spec:
          tls: [{ hosts: [shop.example.com], secretName: web-tls }]
    assert:
      warnings: []
      outputs:
        haproxy.cfg:
          contains: http-request set-header ssl-client-cert

  - name: auth-tls-verify-client admits clients without a certificate
    change:
      patch:
        apiVersion: networking.k8s.io/v1
        kind: Ingress
        metadata:
          name: web
          namespace: shop
          annotations:
            rendergate.dev/auth-tls-secret: client-ca
            rendergate.dev/auth-tls-verify-client: optional
        spec:
          tls: [{ hosts: [shop.example.com], secretName: web-tls }]
    assert:
      warnings: []
      outputs:
        haproxy.cfg:
          contains: deny_status 400 if rendergate_client_auth_0 { ssl_c_used } !{ ssl_c_verify 0 }
          lacks: rendergate_client_auth_0 !{ ssl_c_used }

  - name: auth-tls-verify-depth warns that it has no effect
    change:
      patch:
        apiVersion: networking.k8s.io/v1
        kind: Ingress
        metadata:
          name: web
          namespace: shop
          annotations:
            rendergate.dev/auth-tls-secret: client-ca
            rendergate.dev/auth-tls-verify-depth: "2"
        spec:
          tls: [{ hosts: [shop.example.com], secretName: web-tls }]
    assert:
      warnings: { contains: auth-tls-verify-depth }

  - name: ssl-redirect redirects to HTTPS
    change:
      patch:
        apiVersion: networking.k8s.io/v1
        kind: Ingress
        metadata:
          name: web
          namespace: shop
          annotations:
            rendergate.dev/ssl-redirect: "true"
        spec:
          tls: [{ hosts: [shop.example.com], secretName: web-tls }]
    assert:
      warnings: []
      outputs:
        haproxy.cfg:
          contains: redirect location https://%[var(txn.host)]%[pathq] code 308

  - name: force-ssl-redirect redirects without a certificate
    change:
      patch:
        apiVersion: networking.k8s.io/v1
        kind: Ingress
        metadata:
          name: web
          namespace: shop
          annotations:
            rendergate.dev/force-ssl-redirect: "true"
    assert:
      warnings: []
      outputs:
        haproxy.cfg:
          contains: redirect location https://%[var(txn.host)]%[pathq] code 308

  - name: hsts sets the header over HTTPS
    change:
      patch:
        apiVersion: networking.k8s.io/v1
        kind: Ingress
        metadata:
          name: web
          namespace: shop
          annotations:
            rendergate.dev/hsts: "true"
    assert:
      warnings: []
      outputs:
        haproxy.cfg:
          contains: Strict-Transport-Security 'max-age=31536000; includeSubDomains' if { ssl_fc }

  - name: proxy-ssl-secret presents a client certificate
    change:
      patch:
        apiVersion: networking.k8s.io/v1
        kind: Ingress
        metadata:
          name: web
          namespace: shop
          annotations:
            rendergate.dev/backend-protocol: https
            rendergate.dev/proxy-ssl-secret: client-ca
            rendergate.dev/proxy-ssl-verify: "off"
    assert:
      warnings: []
      outputs:
        haproxy.cfg:
          contains: ssl verify none crt secrets/

  - name: the CA in proxy-ssl-secret verifies the name of the Service
    change:
      patch:
        apiVersion: networking.k8s.io/v1
        kind: Ingress
        metadata:
          name: web
          namespace: shop
          annotations:
            rendergate.dev/backend-protocol: https
            rendergate.dev/proxy-ssl-secret: client-ca
    assert:
      warnings: []
      outputs:
        haproxy.cfg:
          contains:
            - ssl verify required ca-file secrets/
            - verifyhost web.shop.svc

  - name: proxy-ssl-name verifies another name
    change:
      patch:
        apiVersion: networking.k8s.io/v1
        kind: Ingress
        metadata:
          name: web
          namespace: shop
          annotations:
            rendergate.dev/backend-protocol: https
            rendergate.dev/proxy-ssl-secret: client-ca
            rendergate.dev/proxy-ssl-name: api.example.com
    assert:
      warnings: []
      outputs:
        haproxy.cfg:
          contains: verifyhost api.example.com

  - name: proxy-ssl-server-name sends SNI
    change:
      patch:
        apiVersion: networking.k8s.io/v1
        kind: Ingress
        metadata:
          name: web
          namespace: shop
          annotations:
            rendergate.dev/backend-protocol: https
            rendergate.dev/proxy-ssl-server-name: "on"
    assert:
      warnings: []
      outputs:
        haproxy.cfg:
          contains: sni str(web.shop.svc)
