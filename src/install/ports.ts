/** The container ports of `serve`. `follow` has the same health port. */
export const HTTPS_PORT = 8443;
export const HEALTH_PORT = 8081;
export const STREAM_PORT = 8444;

/** The ports that HAProxy listens on, unless `extraContext` sets others. */
export const HAPROXY_PORTS = { http: 8080, https: 8443, status: 8404 };

/** The ports of the Services in front of HAProxy. */
export const SERVICE_PORTS = { http: 80, https: 443 };
