// Compares where a request goes with what a test expects. The answer is that of `rendergate explain --url`.
import { refLabel } from '../../render/protocol/keys.js';
import type { Outcome } from '../explain/outcomes.js';
import { reportOnRequest } from '../explain/request-report.js';
import type { ExplainedEntryPoint } from '../explain/request.js';
import type { View } from '../live/view.js';
import { matchText, type Mismatch } from './match-text.js';
import { joinLines, type RequestAssertion } from './schema.js';

/** Every entry point that `explain` shows must meet the assertion. */
export async function requestMismatches(view: View, expected: RequestAssertion): Promise<readonly Mismatch[]> {
  const { request, service, status, object, explanation = {} } = expected;
  const { json, lines } = await reportOnRequest(view, request);
  const { entryPoints } = json as { readonly entryPoints: readonly ExplainedEntryPoint[] };
  const text = joinLines(lines);
  const fields: readonly [field: string, wanted: unknown, isMet: (one: ExplainedEntryPoint) => boolean][] = [
    ['service', service?.join(' and '), ({ outcomes }) => areForwardedTo(outcomes, service ?? [])],
    ['status', status, ({ outcomes }) => outcomes.length > 0 && outcomes.every((one) => one.status === status)],
    ['object', object, ({ answer }) => answer !== undefined && refLabel(answer.object) === object],
  ];
  const missed = fields
    .filter(([, wanted, isMet]) => wanted !== undefined && !(entryPoints.length > 0 && entryPoints.every(isMet)))
    .map(([field, wanted]) => ({
      path: [field],
      problem: `expected the ${field} ${String(wanted)}, but got\n${text.trimEnd()}`,
      diff: '',
      line: undefined,
    }));
  const unmatched = [...matchText(text, explanation)].map((one) => ({
    ...one,
    path: ['explanation', ...one.path],
    problem: `the explanation ${one.problem}`,
  }));
  return [...missed, ...unmatched];
}

/** Whether these Services, and no others, get all of the requests. A name without a port stands for any. */
function areForwardedTo(outcomes: readonly Outcome[], services: readonly string[]): boolean {
  const leadsTo = ({ type, service }: Outcome, name: string): boolean =>
    type === 'forward' && (service === name || service?.startsWith(`${name}:`) === true);
  return (
    outcomes.every((outcome) => services.some((name) => leadsTo(outcome, name))) &&
    services.every((name) => outcomes.some((outcome) => leadsTo(outcome, name)))
  );
}
