# An analysis of Argo Rollouts for a canary behind an Ingress or an HTTPRoute. It needs extraContext.routeMetrics.
# Set the address to your Prometheus. See docs/guides/integrations.md.
#
# Each metric is measured three times, and may fail once. A canary without requests has no result, which is a failure.
apiVersion: argoproj.io/v1alpha1
kind: AnalysisTemplate
metadata:
  name: rendergate
spec:
  args:
    - name: namespace
    - name: canary-service
    - name: address
      value: http://prometheus-operated.monitoring:9090
    # The time that each measurement covers. The first one waits as long, so that it sees no earlier release.
    - name: interval
      value: 1m
    - name: min-success-percent
      value: "99"
    - name: max-latency-ms
      value: "500"
  metrics:
    # A 4xx is neither a success nor a failure.
    - name: success-rate
      initialDelay: "{{ args.interval }}"
      interval: "{{ args.interval }}"
      count: 3
      failureLimit: 1
      successCondition: len(result) == 1 && result[0] >= {{ args.min-success-percent }}
      provider:
        prometheus:
          address: "{{ args.address }}"
          query: |
            100 * sum(rate(rendergate_route_requests_total{
              service_namespace="{{ args.namespace }}", service_name="{{ args.canary-service }}", code=~"[123]xx"
            }[{{ args.interval }}]))
            /
            sum(rate(rendergate_route_requests_total{
              service_namespace="{{ args.namespace }}", service_name="{{ args.canary-service }}", code!="4xx"
            }[{{ args.interval }}]))
            >= 0
    # The 99th percentile of the time to the response's first byte.
    - name: latency
      initialDelay: "{{ args.interval }}"
      interval: "{{ args.interval }}"
      count: 3
      failureLimit: 1
      successCondition: len(result) == 1 && result[0] <= {{ args.max-latency-ms }}
      provider:
        prometheus:
          address: "{{ args.address }}"
          query: |
            1000 * histogram_quantile(0.99, sum by (le) (rate(rendergate_route_first_byte_seconds_bucket{
              service_namespace="{{ args.namespace }}", service_name="{{ args.canary-service }}"
            }[{{ args.interval }}])))
            >= 0
