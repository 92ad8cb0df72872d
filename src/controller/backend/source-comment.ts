import { identifier, type SafeText, text } from 'rendergate';
import type { Subject } from '../common/instance.js';
import { routeKindOf } from '../common/route-kinds.js';
import type { Target } from './model.js';

const MAX_NAME_LENGTH = 160;

/** The comment that starts a backend and names its object. */
export function sourceComment(subject: Subject): SafeText {
  const kind = subject.alias === 'ingresses' ? 'Ingress' : routeKindOf(subject).kind;
  const name = `${identifier(subject.namespace)}/${identifier(subject.name)}`;
  return text`  # ${kind} ${name.length > MAX_NAME_LENGTH ? `${name.slice(0, MAX_NAME_LENGTH)}...` : name}\n`;
}

/** It names no object, so that the section stays the same when another one writes it. */
export function sharedComment({ namespace }: Subject, { service }: Target): SafeText {
  return text`  # Shared ${`${identifier(namespace)}/${identifier(service).slice(0, MAX_NAME_LENGTH)}`}\n`;
}
