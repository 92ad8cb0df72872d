import type { KubernetesObject } from 'rendergate';

/** The filters and timeouts of one backend: those of the rule, then those of the backendRef. */
export type Policy = {
  /** The route has an access rule that cannot be enforced, so the backend answers 403. */
  blocked?: true;
  cors?: Cors;
  /** Applies to the forwarded request, or to the Location of a redirect. */
  path?: PathChange;
  redirect?: Redirect;
  requestHeaders?: HeaderChange[];
  responseHeaders?: HeaderChange[];
  /** In milliseconds. */
  timeout?: number;
};

export type HeaderChange = { action: 'set' | 'add' | 'del'; name: string; value?: string };

/** `value` is percent-encoded. A prefix has no trailing slash, so it can be empty. */
export type PathChange = { isPrefix: boolean; value: string };

export type Redirect = { code: number; hostname?: string; port?: number; scheme?: 'http' | 'https' };

export type Cors = {
  credentials: boolean;
  expose: string[];
  headers: string[];
  maxAge: number;
  methods: string[];
  origins: string[];
};

/** `message` continues a sentence that starts with `field`. `reason` is for the status condition. */
export type Unsupported = { field: string; reason: string; message: string };

/** Records why a rule cannot be served. Reading continues, so that a later field can still deny the route. */
export type Report = (field: string, message: string, reason?: string) => void;

/** A part of an object that no API server may have validated. */
export type Fields = Omit<KubernetesObject, 'metadata'>;
