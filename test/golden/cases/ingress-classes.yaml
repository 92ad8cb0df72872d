extends: base
ingresses:
  default-class: { ingressClassName: null }
  legacy-annotation: { ingressClassName: null, annotations: { kubernetes.io/ingress.class: haproxy } }
  missing-class: { ingressClassName: missing }
  other-controller: { ingressClassName: traefik }
  unknown-compatibility: { ingressClassName: odd }
objects:
  - apiVersion: networking.k8s.io/v1
    kind: IngressClass
    metadata: { name: default, annotations: { ingressclass.kubernetes.io/is-default-class: "true" } }
    spec: { controller: rendergate.dev/haproxy }
  - apiVersion: networking.k8s.io/v1
    kind: IngressClass
    metadata: { name: odd, annotations: { rendergate.dev/compatibility: traefik } }
    spec: { controller: rendergate.dev/haproxy }
  - { apiVersion: networking.k8s.io/v1, kind: IngressClass, metadata: { name: traefik }, spec: { controller: traefik.io/ingress-controller } }
