// The annotations that a release has begun to apply to kinds which ignored them. CHANGELOG.md has the same list.

export interface AnnotationChange {
  /** The first release that applies them. */
  readonly release: string;
  readonly kinds: readonly string[];
  /** What each does from then on, by its name after `PREFIX`. */
  readonly effects: Readonly<Record<string, string>>;
}

export const PREFIX = 'rendergate.dev/';

export const ANNOTATION_CHANGES: readonly AnnotationChange[] = [
  {
    release: '0.6.0',
    kinds: ['HTTPRoute', 'GRPCRoute'],
    effects: {
      'config-backend': 'adds its lines to the backends',
      'enable-access-log': 'decides whether requests are logged',
      'header-names': 'decides which request headers are forwarded',
      'load-balance': 'chooses the Pod for a request',
      'path-rewrite': 'rewrites the path',
      'proxy-cookie-domain': "rewrites the domain of the application's cookies",
      'proxy-cookie-path': "rewrites the path of the application's cookies",
      'proxy-headers': 'decides whether X-Scheme and similar headers are set',
      'proxy-redirect-from': "rewrites the application's redirects",
      'proxy-redirect-to': "rewrites the application's redirects",
      'request-headers': 'changes the headers of requests',
      'response-headers': 'changes the headers of responses',
      'service-upstream': "decides whether requests go to the Service's cluster IP",
      'timeout-connect': 'limits the time to connect to a Pod',
      'upstream-hash-by': 'chooses the Pod by a hash',
      'use-forwarded-host': 'decides whether X-Forwarded-Host names the host',
    },
  },
];

/** Those that `running` lacks. All, if it is unknown. */
export function changesSince(running: string | undefined): readonly AnnotationChange[] {
  const isLater = (release: string): boolean =>
    running === undefined || release.localeCompare(running, 'en', { numeric: true }) > 0;
  return ANNOTATION_CHANGES.filter(({ release }) => isLater(release));
}
