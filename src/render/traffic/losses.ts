// The one rule behind the warnings of a review, the gate of `diff` and the hold of a configuration: a request is lost if it
// worked, a stored object still asks for it, and it no longer works (docs/concepts/traffic-impact.md#lost-requests).
import { objectOfInstance, parseInstanceKey } from '../protocol/keys.js';
import type { ObjectRef } from '../protocol/objects.js';
import type { Answer } from '../protocol/traffic.js';
import type { Declaration } from './declaration.js';
import { sharingOf } from './handoffs.js';
import { singleLabelPatternsOf } from './hosts.js';
import type { Requests, Resolution, Route, Router } from './router.js';

export interface Side extends Resolution {
  readonly answer: Answer | undefined;
}

/** The same requests in two renders. */
export interface Sides {
  readonly requests: Requests;
  readonly before: Side;
  readonly after: Side;
}

export interface Renders {
  readonly older: Router;
  readonly newer: Router;
  /** Whether both have rendered the same version of an object. */
  readonly isUnchanged: (object: ObjectRef) => boolean;
}

export function isLost(sides: Sides, renders: Renders): boolean {
  const { requests, before, after } = sides;
  const worked = workingShare(renders.older, requests, before.answer);
  return workingShare(renders.newer, requests, after.answer) < worked && isAskedFor(sides, renders);
}

/** From 0 to 1. One of several weighted backends can fail alone. */
export function workingShare(router: Router, requests: Requests, answer: Answer | undefined): number {
  if (answer === undefined || failsHandshake(router, requests, answer)) return 0;
  if (answer.failure === undefined) return 1;
  const weightOf = (backends: Answer['backends']): number => backends.reduce((sum, { weight }) => sum + weight, 0);
  const working = weightOf(answer.backends.filter(({ failure }) => failure === undefined));
  return working === 0 ? 0 : working / weightOf(answer.backends);
}

/** On a shared HTTPS port, a route can have a host that has no certificate. Other listeners declare that as a failure. */
function failsHandshake({ index }: Router, { entryPoint }: Requests, { certificate }: Answer): boolean {
  if (certificate !== undefined) return false;
  const sharing = sharingOf(index, entryPoint)?.record;
  return sharing?.to.https === entryPoint && sharing.isOffloaded !== true;
}

/** Whether the requests had a certificate for their host, and get one that clients refuse. */
export function losesValidCertificate({ requests, before, after }: Sides, { older, newer }: Renders): boolean {
  const { entryPoint, host } = requests;
  const coversHost = (router: Router): boolean =>
    router.certificates(entryPoint, host)[0]?.names?.some((name) => singleLabelPatternsOf(host).includes(name)) ?? true;
  const hasBoth = before.answer?.certificate !== undefined && after.answer?.certificate !== undefined;
  return hasBoth && host !== '*' && coversHost(older) && !coversHost(newer);
}

/** An unchanged object wants its route even if that is no longer declared, as after the deletion of its class. */
export function isStillWanted(route: Route, renders: Renders): boolean {
  return renders.newer.has(route) || hasUnchangedOwner(route, renders);
}

function isAskedFor({ before, after }: Sides, renders: Renders): boolean {
  const { route, listener } = before;
  if (route === undefined) return false;
  if (after.route !== undefined) return true;
  // A setting asks for such a route, and not its object.
  if (route.record.isRequired === true) return false;

  // The routes of a host do not ask for its alias. Only the object with the alias does.
  if (listener?.record.aliasOf !== undefined && !hasUnchangedOwner(listener, renders)) {
    const isAlias = after.listener?.record.aliasOf !== undefined;
    if (!isAlias && after.handoff?.record.host !== listener.record.host) return false;
  }
  return isStillWanted(route, renders);
}

function hasUnchangedOwner({ owner }: Declaration, { isUnchanged }: Renders): boolean {
  return isUnchanged(objectOfInstance(parseInstanceKey(owner)));
}
