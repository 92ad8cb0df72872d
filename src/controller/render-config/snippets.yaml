# The parts that every backend can have.
backend-rules: { templateFile: proxy/rules.eta }
backend-status: { templateFile: proxy/status.eta }
backend-grpc-status: { templateFile: proxy/grpc-status.eta }
backend-destination: { templateFile: proxy/destination.eta }
backend-servers: { templateFile: proxy/servers.eta }
backend-claims: { templateFile: proxy/backends.eta }
# The end of haproxy.cfg: everything below the frontends.
backend-sections: { templateFile: proxy/backend-sections.eta }
# The parts of haproxy.cfg that exist only while a backend needs them.
lua-global: { templateFile: proxy/lua.eta }
lua-routes: { templateFile: proxy/lua-routes.eta, requires: [gatewayclasses, gateways] }
login-routes: { templateFile: proxy/login-routes.eta, requires: [gatewayclasses, gateways] }
limit-routes: { templateFile: proxy/limit-routes.eta, requires: [gatewayclasses, gateways] }
# Rules that both frontends have.
frontend-expect: { templateFile: proxy/frontend-expect.eta }
frontend-handover: { templateFile: proxy/frontend-handover.eta }
frontend-client-address: { templateFile: proxy/frontend-client-address.eta }
frontend-headers: { templateFile: proxy/frontend-headers.eta }
frontend-settings: { templateFile: settings/frontend.eta }
frontend-target: { templateFile: proxy/frontend-target.eta }
connection-share: { templateFile: settings/connection-share.eta }
frontend-shared-backends: { templateFile: proxy/frontend-shared-backends.eta }
log-shared-requests: { templateFile: logs/shared-requests.eta }
log-requests: { templateFile: logs/requests.eta }
log-connections: { templateFile: logs/connections.eta }
log-reasons: { templateFile: logs/reasons.eta }
unlogged-objects: { templateFile: logs/unlogged.eta }
unlogged-routes: { templateFile: logs/unlogged-routes.eta, requires: [gatewayclasses, gateways] }
log-unserved: { templateFile: logs/unserved.eta }
trace-requests: { templateFile: logs/tracing.eta }
route-metrics: { templateFile: logs/metrics.eta }
tcp-frontend: { templateFile: tcp/frontend.eta }
# Once for the main address, and once for each extra class.
ingress-frontend: { templateFile: proxy/frontend-ingresses.eta }
# Exists only with the PROXY protocol.
frontend-status-port: { templateFile: sockets/status-port.eta }
# Exists only while some host's TLS is passed through.
frontend-passthrough: { templateFile: proxy/frontend-passthrough.eta }
# The parts of haproxy.cfg that exist only while a Gateway is served.
gateway-frontend: { templateFile: proxy/frontend-gateways.eta, requires: [gateways] }
gateway-listener: { templateFile: proxy/frontend-listener.eta, requires: [gateways] }
gateway-routes: { templateFile: proxy/frontend-routes.eta, requires: [gateways] }
gateway-sessions: { templateFile: routes/session.eta, requires: [gatewayclasses, gateways] }
gateway-handover: { templateFile: gateway/sockets/handover.eta, requires: [gateways] }
gateway-binds: { templateFile: gateway/sockets/binds.eta, requires: [gateways] }
stream-frontend: { templateFile: streams/frontend.eta, requires: [gateways] }
# The parts of the frontend "http" for the shared Gateway.
shared-gateway-host: { templateFile: shared-ports/frontend-host.eta, requires: [gatewayclasses, gateways] }
shared-gateway-choice: { templateFile: shared-ports/frontend-choice.eta, requires: [gateways] }
shared-gateway-routes: { templateFile: shared-ports/frontend-routes.eta, requires: [gateways] }
