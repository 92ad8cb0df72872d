/** What the Runtime API of an HAProxy version can do beyond that of 2.6. */
export interface Features {
  /** `add server` works with HTTP/2 and `cookie`. */
  readonly allServerOptions: boolean;
  /** `add backend`, `publish backend`, `unpublish backend` and `del backend`. */
  readonly dynamicBackends: boolean;
}

/** Assumes the HAProxy of the container image if the version is unknown. */
export function featuresOf(version = '3.4'): Features {
  const [major = 0, minor = 0] = /(\d+)\.(\d+)/.exec(version)?.slice(1).map(Number) ?? [];
  return { allServerOptions: major >= 3, dynamicBackends: major > 3 || (major === 3 && minor >= 4) };
}
