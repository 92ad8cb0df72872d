// Deletes the servers and backends that were taken out of service, once nothing uses them.
import { endpointOf, parseBackend, type Server } from './backend.js';
import { definitionOf, inheritedBy, type LiveState, withDraining } from './live-state.js';
import { headerOf, type Section } from './sections.js';
import { checkSocketsOf } from './server-limits.js';
import type { WorkerClient } from './worker-client.js';

export interface Session {
  readonly worker: WorkerClient;
  readonly onBackendDeleted: (name: string) => void;
  state: LiveState;
}

/** Deletes those of the servers that are still draining and have no connection left. */
export async function deleteDrained(
  session: Session,
  backend: string,
  due: ReadonlyMap<string, Server>,
  signal: AbortSignal,
): Promise<void> {
  const draining = new Map(session.state.draining.get(backend));
  const names = [...due.keys()].filter((name) => draining.get(name) === due.get(name));
  if (names.length === 0) return;
  for (const name of await session.worker.deleteUnused(backend, names, signal)) draining.delete(name);
  session.state = withDraining(session.state, backend, draining);
}

/** A backend that the Runtime API could not create again stays until the next reload, so that it can return. */
export function isDeletable(state: LiveState, title: string): boolean {
  const definition = definitionOf(state, title);
  if (!state.unpublished.has(title) || definition?.isDynamic !== true) return false;
  return [...serversOf(state, definition).values()].every((server) => endpointOf(server) !== undefined);
}

/**
 * Deletes an unpublished backend unless it has open requests. Its servers stay enabled until then, because a request
 * that is queued or still sends its body has not chosen one yet.
 */
export async function deleteBackend(session: Session, title: string, signal: AbortSignal): Promise<void> {
  const { worker } = session;
  const definition = definitionOf(session.state, title);
  if (definition === undefined || !isDeletable(session.state, title)) return;
  const { name } = definition;
  if (!(await worker.isIdle(name, signal))) return;
  const serving = serversOf(session.state, definition);
  const draining = new Map([...(session.state.draining.get(name) ?? []), ...serving]);
  // Recorded first: if a command fails and the backend returns, enabling a server again does no harm.
  session.state = {
    ...withDraining(session.state, name, draining),
    backends: session.state.backends.set(definition, headerOf(definition)),
    spareSockets: session.state.spareSockets + checkSocketsOf(serving),
  };
  for (const server of draining.keys())
    await worker.run({ verb: 'disable server', subject: `${name}/${server}` }, signal);
  await deleteDrained(session, name, draining, signal);
  if (session.state.draining.has(name) || !(await worker.deleteBackend(name, signal))) return;
  session.onBackendDeleted(name);
  const { config, definitions, backends, unpublished } = session.state;
  session.state = {
    ...session.state,
    definitions: config.byTitle.has(title) ? definitions.set(title, undefined) : definitions.delete(title),
    backends: backends.delete(definition),
    unpublished: unpublished.delete(title),
  };
}

function serversOf(state: LiveState, definition: Section): ReadonlyMap<string, Server> {
  return parseBackend(state.backends.get(definition, definition), inheritedBy(state, definition) ?? []).servers;
}
