import type { Optional } from '../common/kubernetes.js';
import type { GrpcMatch, HttpMatch } from '../gateway/api.js';

/** The whole path elements with which a regular expression starts. */
const LITERAL_ELEMENTS = /(?<=^\^?)(?:\/[\w~-]+(?=[/($]|\.\*|$))+/;

/** Matches that cover the requests of an unsupported one, from the narrowest to the widest. */
export function widerHttpMatches(given: Optional<HttpMatch>): HttpMatch[] {
  const value = given?.path?.value;
  const prefix = typeof value === 'string' ? LITERAL_ELEMENTS.exec(value)?.[0] : undefined;
  return [{ path: given?.path }, { path: { value: prefix } }];
}

export function widerGrpcMatches(given: Optional<GrpcMatch>): GrpcMatch[] {
  return [{ method: given?.method }, { method: { service: given?.method?.service } }];
}
