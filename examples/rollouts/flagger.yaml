# Flagger's checks for a canary behind an Ingress or an HTTPRoute. They need extraContext.routeMetrics.
# Set both addresses to your Prometheus. See docs/guides/integrations.md.
#
# A query has no result if the canary has no requests, and Flagger counts that as a failed check.
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata:
  name: rendergate-success-rate
spec:
  provider:
    type: prometheus
    address: http://prometheus-operated.monitoring:9090
  # In percent. A 4xx is neither a success nor a failure.
  query: |
    100 * sum(rate(rendergate_route_requests_total{
      service_namespace="{{ namespace }}", service_name="{{ service }}-canary", code=~"[123]xx"
    }[{{ interval }}]))
    /
    sum(rate(rendergate_route_requests_total{
      service_namespace="{{ namespace }}", service_name="{{ service }}-canary", code!="4xx"
    }[{{ interval }}]))
    >= 0
---
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata:
  name: rendergate-latency
spec:
  provider:
    type: prometheus
    address: http://prometheus-operated.monitoring:9090
  # The 99th percentile of the time to the response's first byte, in milliseconds.
  query: |
    1000 * histogram_quantile(0.99, sum by (le) (rate(rendergate_route_first_byte_seconds_bucket{
      service_namespace="{{ namespace }}", service_name="{{ service }}-canary"
    }[{{ interval }}])))
    >= 0
