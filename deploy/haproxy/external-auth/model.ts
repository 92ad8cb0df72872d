// The part of the backend model that asks a service about each request before it is forwarded.
import type { LogFormat } from '../backend/model.js';

export interface ExternalAuth {
  service: AuthService;
  method: string;
  /** The path and query of the request to the service. */
  target: LogFormat;
  /** The client's headers that the service gets. Without a list, it gets all. */
  clientHeaders?: string[] | undefined;
  /** Headers for the service. They replace the client's. Names are in lower case, as in the other lists. */
  addedHeaders: AddedHeader[];
  /** Copied from the service's answer to the request. The client's own are removed in any case. */
  copiedHeaders: string[];
  /** Where a 401 redirects to. */
  signin?: LogFormat | undefined;
  /** Error responses carry the service's cookies too. */
  alwaysSetsCookies: boolean;
  timeoutSeconds: number;
}

export interface AddedHeader {
  name: string;
  /** Without it, the service gets no such header. */
  value: LogFormat | undefined;
}

export interface AuthService {
  scheme: 'http' | 'https';
  /** A fully qualified name or an IP address. Undefined stands for the request's host. */
  host: string | undefined;
  port: number;
  /** The operator has chosen it, so it can have any address. */
  isTrusted: boolean;
}
