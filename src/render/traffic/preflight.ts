import type { Answer, AnswerBackend } from '../protocol/traffic.js';
import { answerOf, type Kinds } from './answer.js';
import type { BackendRecord } from './declaration.js';
import type { Requests, Resolution, Router } from './router.js';
import { first } from './traffic-index.js';

const CAUSE = 'answer to a CORS preflight';

/** Undefined unless the request is a CORS preflight that gets a route. */
export function preflightAnswer(kinds: Kinds, router: Router, request: Requests, own: Resolution): Answer | undefined {
  const header = (wanted: string): string | undefined =>
    request.headers?.findLast(({ name }) => name === wanted)?.value;
  const method = header('access-control-request-method');
  if (request.method !== 'OPTIONS' || method === undefined || header('origin') === undefined) return undefined;
  const resolution = own.route ? own : router.resolve({ ...request, method });
  const answer = resolution.route && answerOf(kinds, router, request, resolution);
  if (answer === undefined) return undefined;
  const declared = ({ name }: AnswerBackend): BackendRecord | undefined =>
    first(router.index, 'backend', [name])?.record;
  const answers = (backend: AnswerBackend): boolean => declared(backend)?.answersPreflights === true;
  const isRefused = (backend: AnswerBackend): boolean =>
    backend.failure !== undefined && backend.failure.cause === declared(backend)?.refusal?.cause;
  const failure = { status: 204, cause: CAUSE };
  const backends = answer.backends.map((one) => (answers(one) && !isRefused(one) ? { ...one, failure } : one));
  if (!backends.every(answers)) return own.route && { ...answer, backends };
  if (backends.some(isRefused)) return { ...answer, backends };
  // Only the redirect to HTTPS, the rules of parents, source ranges and the rules for single paths come before it.
  const access = answer.access.filter(({ parent, sources, pathRegex }) => parent ?? sources ?? pathRegex);
  const actions = answer.actions.filter(({ scheme, path, pathRegex }) => scheme ?? path ?? pathRegex);
  return { ...answer, backends, access, actions: [...actions, { description: CAUSE, status: 204 }] };
}
