extends: base
ingresses:
  protocol-http: { rendergate: { backend-protocol: http }, paths: [/ -> h2c] }
  protocol-https: { rendergate: { backend-protocol: https }, paths: [/, /external -> external] }
  protocol-h2: { rendergate: { backend-protocol: h2 } }
  protocol-h2-tls: { rendergate: { backend-protocol: h2-tls } }
  nginx-https: { nginx: { backend-protocol: HTTPS } }
  nginx-grpc: { nginx: { backend-protocol: GRPC } }
  nginx-grpcs: { nginx: { backend-protocol: GRPCS } }
  nginx-fcgi: { nginx: { backend-protocol: FCGI } }
  verify: { rendergate: { backend-protocol: https, proxy-ssl-secret: ca, proxy-ssl-verify: "on" } }
  mutual: { rendergate: &mutual { backend-protocol: https, proxy-ssl-secret: shop/upstream, proxy-ssl-verify: "on", proxy-ssl-name: api.example.com, proxy-ssl-server-name: "on" } }
  nginx-mutual: { nginx: { <<: *mutual, backend-protocol: HTTPS } }
  client-only: { rendergate: { backend-protocol: h2-tls, proxy-ssl-secret: upstream } }
  no-sni: { rendergate: { backend-protocol: https, proxy-ssl-server-name: "off" }, paths: [/ -> external] }
  secret-verifies: { rendergate: { backend-protocol: https, proxy-ssl-secret: ca } }
  secret-unused: { rendergate: { backend-protocol: https, proxy-ssl-secret: ca, proxy-ssl-verify: "off" } }
  secret-missing: { rendergate: { backend-protocol: https, proxy-ssl-secret: missing } }
  secret-elsewhere: { rendergate: { backend-protocol: https, proxy-ssl-secret: other/ca } }
  verify-without-secret: { rendergate: { backend-protocol: https, proxy-ssl-verify: "on" } }
  without-tls: { rendergate: { proxy-ssl-name: api.example.com } }
  vhost: { rendergate: { upstream-vhost: "internal.example.com:8080" } }
  vhost-variables: { nginx: { upstream-vhost: "$service_name.$namespace.${ingress_name}.$host:$service_port" } }
