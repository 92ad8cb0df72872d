export interface HeaderSettings {
  set?: Record<string, string | null>;
  add?: Record<string, string | null>;
  remove?: string[];
}

/** The keys of extraContext that apply to the traffic of all Ingresses and routes. */
export interface TrafficSettings {
  requestHeaders?: HeaderSettings;
  responseHeaders?: HeaderSettings;
  hsts?: { enabled?: boolean; maxAge?: number; includeSubDomains?: boolean; preload?: boolean };
  tlsProfile?: { name?: string; minVersion?: string; maxVersion?: string; ciphers?: string[]; cipherSuites?: string[] };
  compression?: { enabled?: boolean; types?: string[] };
  errorPages?: Record<string, { body?: string; contentType?: string } | null>;
  proxyProtocol?: { enabled?: boolean; networks?: string[] };
}
