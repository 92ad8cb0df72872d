// Takes over a worker without a reload. A rendergate process leaves a variable in the worker with the release that the
// worker matches. A worker without the variable is unchanged, and the start script has named the first one's release.
import { readdirSync, readFileSync, realpathSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { parseBackend, type Server } from './backend.js';
import { ReloadRequired } from './command.js';
import { type CrtList, type CrtListEntry, parseCrtList } from './crt-list.js';
import { initialState, type LiveState, readerOf, withDraining } from './live-state.js';
import type { Change } from './plan-update.js';
import type { Section } from './sections.js';
import type { WorkerClient } from './worker-client.js';

const FILES_PER_TURN = 256;
/** The unknown settings of a backend that an earlier process left. They match no others, so reusing its name reloads. */
const UNKNOWN = 'unknown';
/** The bit of `srv_admin_state` that `disable server` sets. */
const FORCED_MAINTENANCE = 1;

export interface Resumed {
  /** No rendergate process has updated the worker since HAProxy started. */
  readonly isNew: boolean;
  /** How `current` differs from what the worker runs. */
  readonly changes: readonly Change[];
}

/** The release, and what HAProxy does not report: the last line number of each crt-list, and the spare sockets. */
export function checkpointOf(current: string, { crtLists, spareSockets }: LiveState): string {
  const lastLines = [...crtLists.values()].map(({ lastLine }) => lastLine);
  return [basename(realpathSync(current)), ...lastLines, spareSockets].join('/');
}

/** The state of the worker, and how `current` differs from it. Throws if either is unknown. */
export async function resume(
  worker: WorkerClient,
  current: string,
  signal: AbortSignal,
): Promise<Resumed & { state: LiveState }> {
  const checkpoint = await worker.readCheckpoint(signal);
  const [release = '', ...numbers] = (checkpoint || (await worker.firstRelease(signal))).split('/');
  if (!/^\w/.test(release)) throw new ReloadRequired('unknown-state', 'HAProxy has no record of its release');
  const published = realpathSync(current);
  const running = join(dirname(published), release);
  const initial = initialState(readerOf(running), worker.version, worker.maxconn);
  const isNew = checkpoint === '';
  return {
    isNew,
    state: isNew ? initial : await withRuntimeChanges(initial, worker, numbers, signal),
    changes: running === published ? [] : await changesBetween(running, published),
  };
}

/** Adds what updates have left in the worker besides the content of the release. */
async function withRuntimeChanges(
  initial: LiveState,
  worker: WorkerClient,
  numbers: readonly string[],
  signal: AbortSignal,
): Promise<LiveState> {
  let state = initial;
  const crtLists = new Map<string, CrtList>();
  for (const [name, { text, entries }] of state.crtLists) {
    const listing = await worker.show('ssl crt-list -n', name, signal);
    const lastLine = Number(numbers[crtLists.size]);
    crtLists.set(name, { text, entries: renumber(name, entries, listing), lastLine });
  }
  const spareSockets = Number(numbers[crtLists.size]);
  state = { ...state, crtLists, spareSockets };
  if (state.features.dynamicBackends && state.config.allowsDynamicBackends)
    state = withLeftoverBackends(state, await worker.show('backend', '', signal));
  return withLeftoverServers(state, await worker.show('servers', 'state', signal));
}

/** An entry that was added at runtime does not have its line number in the file. */
function renumber(name: string, entries: readonly CrtListEntry[], listing: string): CrtListEntry[] {
  const lines = new Map<string, number[]>();
  for (const { certificate, names } of parseCrtList(listing).entries) {
    const colon = certificate.lastIndexOf(':');
    const key = [certificate.slice(0, colon), ...names].join(' ');
    lines.set(key, [...(lines.get(key) ?? []), Number(certificate.slice(colon + 1))]);
  }
  return entries.map((entry) => {
    const line = lines.get([entry.certificate, ...entry.names].join(' '))?.shift();
    if (line === undefined) throw new ReloadRequired('unknown-state', `HAProxy lacks an entry of ${name}`);
    return { ...entry, line };
  });
}

/** Servers that were still draining, and all servers of removed backends. */
function withLeftoverServers(initial: LiveState, dump: string): LiveState {
  let state = initial;
  for (const line of dump.split('\n')) {
    const [id = '', backend = '', , name = '', address = '', , adminState] = line.split(' ');
    if (!/^\d+$/.test(id) || name === '') continue;
    const section = state.config.byTitle.get(`backend ${backend}`) ?? state.config.byTitle.get(`listen ${backend}`);
    const isLeftover = section
      ? (Number(adminState) & FORCED_MAINTENANCE) !== 0 && !mayDeclare(section, name)
      : state.unpublished.has(`backend ${backend}`);
    if (!isLeftover) continue;
    const server: Server = { address, words: [UNKNOWN] };
    state = withDraining(state, backend, new Map(state.draining.get(backend)).set(name, server));
  }
  return state;
}

function mayDeclare(section: Section, server: string): boolean {
  return /server-template|\$|\.if/.test(section.text) || parseBackend(section, []).servers.has(server);
}

function withLeftoverBackends(state: LiveState, listing: string): LiveState {
  let { definitions, unpublished } = state;
  for (const name of listing.match(/^[\w.:-]+$/gm) ?? []) {
    const title = `backend ${name}`;
    if (state.config.byTitle.has(title) || state.config.byTitle.has(`listen ${name}`)) continue;
    const text = `\n${title}\n${UNKNOWN}`;
    definitions = definitions.set(title, { title, keyword: 'backend', name, from: undefined, isDynamic: true, text });
    unpublished = unpublished.add(title);
  }
  return { ...state, definitions, unpublished };
}

async function changesBetween(before: string, after: string): Promise<Change[]> {
  const old = filesIn(before);
  const now = filesIn(after);
  const changes: Change[] = [...old].filter((name) => !now.has(name)).map((name) => ({ name, text: undefined }));
  let count = 0;
  for (const name of now) {
    const content = readFileSync(join(after, name));
    if (!old.has(name) || !content.equals(readFileSync(join(before, name))))
      changes.push({ name, text: content.toString() });
    if (++count % FILES_PER_TURN === 0) await nextTurn();
  }
  return changes;
}

function filesIn(directory: string): Set<string> {
  const entries = readdirSync(directory, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  return new Set(entries.map(({ parentPath, name }) => relative(directory, join(parentPath, name))));
}
