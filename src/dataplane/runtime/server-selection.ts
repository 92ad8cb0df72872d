// A `use-server` rule selects servers by name, often from a map. While a reload is pending, servers are updated and
// maps wait. This keeps the two consistent.
import type { Command } from './command.js';
import { fileUses } from './file-uses.js';
import type { LiveState } from './live-state.js';
import { type Entry, parseMap } from './plan-map.js';
import { isServerLine, linesOf, type Section, settingsOf } from './sections.js';

interface Selection {
  /** The names in the rules themselves. */
  readonly names: readonly string[];
  /** The maps that the rules read. */
  readonly maps: readonly string[];
  /** A rule takes the name from elsewhere, such as a variable, so it may come from any map. */
  readonly isIndirect: boolean;
}

/**
 * The text that maps of servers can take before the pending reload. A map takes its published text if only backends
 * read it and all of them run as published. Otherwise only entries that move to another server of a backend change.
 */
export function mapsBeforeReload(state: LiveState): Map<string, string> {
  const texts = new Map<string, string>();
  for (const [name, live] of state.maps) {
    const published = state.pending.get(name);
    if (published === undefined || published === live) continue;
    const backends = [...state.config.selecting.values()].filter((backend) => mapsOf(state, backend).includes(name));
    if (backends.length === 0) continue;
    const isRead = backends.some((backend) => selectionOf(backend).maps.includes(name));
    const text =
      isRead && hasCurrentReaders(state, name) ? published : withMovedEntries(state, backends, live, published);
    if (text !== undefined) texts.set(name, text);
  }
  return texts;
}

/**
 * Postpones `disable server` for as long as a reload is pending and a running rule can select the server. Adds the
 * commands that were postponed earlier and are due now. A held backend retains nothing, because no server replaces the
 * removed one.
 */
export function retainSelected(
  state: LiveState,
  planned: readonly Command[],
  isReloadPending: boolean,
  held: ReadonlySet<string>,
): { commands: readonly Command[]; retained: ReadonlySet<string> } {
  const earlier = new Set(state.retained);
  for (const { verb, subject } of planned) if (verb === 'enable server') earlier.delete(subject);
  const namesByMap = new Map<string, ReadonlySet<string>>();
  const isNamedIn = (map: string, server: string): boolean => {
    const names = namesByMap.getOrInsertComputed(
      map,
      () => new Set(parseMap(state.maps.get(map) ?? '').flatMap(namesIn)),
    );
    return names.has(server);
  };
  const isSelected = (subject: string): boolean => {
    const [name = '', server = ''] = subject.split('/');
    const backend = state.config.selecting.get(name);
    if (backend === undefined || held.has(name)) return false;
    return selectionOf(backend).names.includes(server) || mapsOf(state, backend).some((map) => isNamedIn(map, server));
  };
  const commands: Command[] = [];
  const retained = new Set<string>();
  for (const command of [...planned, ...[...earlier].map((subject) => ({ verb: 'disable server', subject }))]) {
    if (isReloadPending && command.verb === 'disable server' && isSelected(command.subject))
      retained.add(command.subject);
    else commands.push(command);
  }
  return { commands, retained };
}

function hasCurrentReaders({ config, desired, pendingBackends, unpublished }: LiveState, map: string): boolean {
  const users = [...(config.users.get(map) ?? [])].filter(({ title }) => !unpublished.has(title));
  const readers = new Map(users.map((section) => [section.title, section]));
  const current = desired.filter((section) => {
    const loaded = readers.get(section.title);
    return loaded && !pendingBackends.has(section) && settingsOf(loaded) === settingsOf(section);
  });
  // A `listen` section also routes requests.
  return current.length === readers.size && current.every(({ keyword }) => keyword === 'backend');
}

/** Undefined if no entry moves. */
function withMovedEntries(
  state: LiveState,
  backends: readonly Section[],
  live: string,
  published: string,
): string | undefined {
  const values = new Map(parseMap(published).toReversed());
  const owners = new Map<string, ReadonlySet<string>[]>();
  for (const backend of backends) {
    const serving = new Set(serverNames(state.backends.get(backend, backend)));
    for (const name of new Set([...serving, ...(state.draining.get(backend.name)?.keys() ?? [])]))
      owners.getOrInsert(name, []).push(serving);
  }
  let hasMoved = false;
  const lines = parseMap(live).map(([key, value]) => {
    const next = values.get(key) ?? value;
    const moves = next !== value && (owners.get(value)?.every((serving) => serving.has(next)) ?? false);
    hasMoved ||= moves;
    return `${key} ${moves ? next : value}\n`;
  });
  return hasMoved ? lines.join('') : undefined;
}

export function serverNames(backend: Section): string[] {
  return linesOf(backend)
    .filter(isServerLine)
    .map(({ words }) => words[1] ?? '');
}

/** A value can hold several fields. */
function namesIn([, value]: Entry): string[] {
  return value.split(/[^\w.:-]+/);
}

function mapsOf(state: LiveState, backend: Section): readonly string[] {
  const { maps, isIndirect } = selectionOf(backend);
  return isIndirect ? [...state.maps.keys()] : maps;
}

const selections = new WeakMap<Section, Selection>();

function selectionOf(backend: Section): Selection {
  const known = selections.get(backend);
  if (known !== undefined) return known;
  const targets = linesOf(backend).flatMap(({ words: [keyword, target = ''] }) =>
    keyword === 'use-server' ? [target] : [],
  );
  const maps = targets
    .filter((target) => target.includes('%'))
    .map((target) => fileUses([target]).map(({ name }) => name));
  const selection = { names: targets, maps: maps.flat(), isIndirect: maps.some((names) => names.length === 0) };
  selections.set(backend, selection);
  return selection;
}
