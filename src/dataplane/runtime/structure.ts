// Compares the sections of the published haproxy.cfg with those that a worker has, apart from their servers.
import { changedItems } from './difference.js';
import { definitionOf, type LiveState } from './live-state.js';
import {
  describeAdded,
  describeChanged,
  inheritsImplicitly,
  type Section,
  settingsOf,
  structuralChange,
} from './sections.js';

export interface StructureChange {
  /** The first difference that needs a reload. */
  readonly reason: string | undefined;
  /** Backends to create, or to publish again. */
  readonly added: readonly Section[];
  readonly removed: readonly Section[];
  /** The titles of unpublished backends whose names are needed for other settings. */
  readonly conflicts: readonly string[];
}

export function compareStructure(state: LiveState): StructureChange {
  const { config, features, applied, desired, unpublished } = state;
  if (!features.dynamicBackends || !config.allowsDynamicBackends)
    return { reason: structuralChange(config.sections, desired), added: [], removed: [], conflicts: [] };
  let reason = sharedChange(state);
  const { before, after } = changedItems(applied, desired);
  const added: Section[] = [];
  const conflicts: string[] = [];
  for (const section of after.filter(isBackend)) {
    const { title } = section;
    const running = definitionOf(state, title);
    if (running === undefined && !section.isDynamic) reason ??= describeAdded(section, applied, desired);
    else if (running !== undefined && running !== section && settingsOf(running) !== settingsOf(section)) {
      reason ??= describeChanged(section);
      if (unpublished.has(title)) conflicts.push(title);
    } else if (running === undefined || unpublished.has(title)) added.push(section);
  }
  const titles = new Set(after.map(({ title }) => title));
  const removed = before.filter((section) => isBackend(section) && !titles.has(section.title));
  return { reason, added, removed, conflicts };
}

/** The first difference in the sections other than backends, or in the `defaults` that a section inherits. */
function sharedChange({ config, applied, desired }: LiveState): string | undefined {
  const change = structuralChange(config.sections.filter(isRequired), desired.filter(isRequired));
  if (change !== undefined) return change;
  let defaults: string | undefined;
  for (const section of desired) {
    const { keyword, title } = section;
    if (keyword === 'defaults') defaults = title;
    if (inheritsImplicitly(section) && config.parents.has(title) && config.parents.get(title) !== defaults)
      return `${title} was moved`;
    if (isBackend(section) || isRequired(section)) continue;
    const loaded = config.byTitle.get(title);
    if (loaded === undefined) return describeAdded(section, applied, desired);
    if (settingsOf(loaded) !== settingsOf(section)) return describeChanged(section);
  }
  return undefined;
}

function isBackend({ keyword }: Section): boolean {
  return keyword === 'backend';
}

/** The other sections have no effect unless something refers to them, so a worker can have more of them than the file. */
function isRequired({ keyword, name }: Section): boolean {
  if (keyword === 'defaults') return name === '';
  return keyword !== 'backend' && keyword !== 'userlist';
}
