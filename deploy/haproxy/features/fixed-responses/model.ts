// Requests that the proxy answers itself: denied paths, fixed texts and redirects.
import type { AccessRule, TrafficAction } from 'rendergate';
import type { LogFormat } from '../../backend/model.js';
import { declaredPattern, type PathMatch, pathPattern, pathTitle } from '../../common/path-match.js';

/** In place of a status: closes the connection without a response. */
export const CLOSE_CONNECTION = 0;

export interface FixedResponse {
  status: number;
  body?: LogFormat | undefined;
  contentType?: string | undefined;
  location?: LogFormat | undefined;
  /** Without it, every path matches. */
  path?: PathMatch | undefined;
  except?: PathMatch[] | undefined;
  /** Without it, every host matches. */
  hosts?: string[] | undefined;
}

export function isRefusal({ status }: { status: number }): boolean {
  return status >= 400 || status === CLOSE_CONNECTION;
}

/** Whether the backend forwards no request. */
export function answersEverything(responses: FixedResponse[] = []): boolean {
  return responses.some(({ path, hosts }) => !path && !hosts);
}

/**
 * Matches the decoded paths in which the expression finds nothing. A client can make an expression exceed the match
 * limit, which HAProxy takes as "no match". With the test inverted, that cannot open a denied path.
 */
export function mismatchPattern(path: PathMatch): string {
  return `(*LIMIT_MATCH=20000)(?s${path.ignoresCase ? 'i' : ''})^(?!${pathPattern({ ...path, ignoresCase: false })})`;
}

export function deniedPathRules(responses: FixedResponse[] = []): AccessRule[] {
  return responses.flatMap((response) => {
    const { path, except = [], status, hosts } = response;
    if (!path || !isRefusal(response)) return [];
    return [
      {
        type: `denial of ${pathTitle(path)}`,
        status: status || undefined,
        hosts,
        pathRegex: declaredPattern(path, except),
      },
    ];
  });
}

export function fixedResponseActions(responses: FixedResponse[] = [], isPublic = false): TrafficAction[] {
  return responses.map(({ status, path, except = [], hosts }) => {
    const answer = status === CLOSE_CONNECTION ? 'closed connection' : `fixed ${status} response`;
    const description = path ? `${answer} for ${pathTitle(path)}` : answer;
    return {
      description,
      hosts,
      isPublic: isPublic || undefined,
      status: status || 444,
      pathRegex: path && declaredPattern(path, except),
    };
  });
}

declare module '../../backend/model.js' {
  interface Policy {
    /** The first one that applies answers the request. */
    fixedResponses?: FixedResponse[] | undefined;
  }
  interface FeatureSnippets {
    'backend-fixed-responses': { responses: FixedResponse[]; afterRewrite?: { firstIndex: number } };
  }
}
