image: { repository: example.com/rendergate, tag: 0.8.0 }
server:
  checkerProgram: { image: "quay.io/prometheus/prometheus:v3.5.0", path: /bin/promtool }
followers:
  - { namespace: monitoring, serviceAccount: prometheus }
