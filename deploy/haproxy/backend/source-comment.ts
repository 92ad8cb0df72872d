import { identifier, type SafeText, text } from 'rendergate';
import type { Subject } from '../common/instance.js';
import { routeKindOf } from '../common/route-kinds.js';

/** With at most this many comments of one object, they fit in the part of `separateLimit` that servers leave free. */
const MAX_COMMENTS = 300;
const MAX_NAME_LENGTH = 160;

/** The comment that starts a backend and names its object. */
export function sourceComment(subject: Subject, backendIndex: number): SafeText {
  if (backendIndex >= MAX_COMMENTS) return text``;
  const kind = subject.alias === 'ingresses' ? 'Ingress' : routeKindOf(subject).kind;
  const name = `${identifier(subject.namespace)}/${identifier(subject.name)}`;
  return text`  # ${kind} ${name.length > MAX_NAME_LENGTH ? `${name.slice(0, MAX_NAME_LENGTH)}...` : name}\n`;
}
