// A last resort leads to Pods that its backend does not list, so a held backend must not use it.
import { LAST_RESORT } from '../../config/shipped-contract.js';
import type { Command } from './command.js';
import { definitionOf, type LiveState } from './live-state.js';
import { serverNames } from './server-selection.js';

interface Suspension {
  /** Run first: a last resort would take the requests of servers that other commands disable. */
  readonly disabling: readonly Command[];
  readonly enabling: readonly Command[];
  readonly suspended: ReadonlySet<string>;
}

/** Disables the last resorts of the held backends, and enables those of the backends that are no longer held. */
export function suspendLastResorts(state: LiveState, held: ReadonlySet<string>): Suspension {
  const suspended = new Set([...held].flatMap((backend) => lastResortsOf(state, backend)));
  const isInService = (subject: string): boolean => lastResortsOf(state, subject.split('/')[0] ?? '').includes(subject);
  const added = [...suspended].filter((subject) => !state.suspended.has(subject));
  const released = [...state.suspended].filter((subject) => !suspended.has(subject) && isInService(subject));
  return {
    disabling: added.map((subject) => ({ verb: 'disable server', subject })),
    enabling: released.map((subject) => ({ verb: 'enable server', subject })),
    suspended,
  };
}

function lastResortsOf(state: LiveState, backend: string): string[] {
  const definition = definitionOf(state, `backend ${backend}`);
  const names = definition === undefined ? [] : serverNames(state.backends.get(definition, definition));
  return names.filter((name) => LAST_RESORT.test(name)).map((name) => `${backend}/${name}`);
}
