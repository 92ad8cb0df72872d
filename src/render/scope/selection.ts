import { MAIN_FILE } from '../../config/render-config.js';
import { upToFirstEntry, withoutUnaffectedEntries } from './crt-list-entries.js';
import { FILE_ROLES, type FileUse } from './references.js';
import type { ScopeIndex } from './scope-index.js';
import { factsOf } from './unit-facts.js';
import { fileOf, type Unit, type UnitChanges, unitsOf } from './units.js';

/** The units that a check needs: those that a change can break, and everything that they refer to. */
export class Selection {
  readonly units = new Map<string, Unit>();
  /** Files that are needed with all their units. */
  readonly wholeFiles = new Set<string>();
  /** The change involves a line that is not understood. */
  reachesUnknown = false;
  /** The ids of the profiles whose heirs the change can break. */
  readonly affectedProfiles = new Set<string>();
  readonly #followed = new Set<string>();
  #sharedLoads: readonly FileUse[] | undefined;

  constructor(
    private readonly base: ScopeIndex,
    readonly index: ScopeIndex,
  ) {}

  add(units: Iterable<Unit>): void {
    for (const unit of units) {
      // A whole crt-list replaces a part of it, and moves to the end so that `addDependencies` visits it.
      if (this.units.get(unit.id)?.text.length !== unit.text.length) this.units.delete(unit.id);
      this.units.set(unit.id, unit);
    }
  }

  /** Adds the changed units and, transitively, the units that depend on their old or new content. */
  addAffected({ removed, added }: UnitChanges, { followsNames }: { readonly followsNames: boolean }): void {
    const { index } = this;
    const names = new Set<string>();
    const files = new Set([...removed, ...added].map(fileOf));
    files.delete(MAIN_FILE);
    const paths = new Set([...files].flatMap(pathsReaching));
    const acceptedTexts = new Map(added.map(({ id }) => [id, '']));
    for (const { id, text } of removed) acceptedTexts.set(id, text);
    const affect = (units: Iterable<Unit>): void => {
      for (const unit of units) {
        if (!this.units.has(unit.id))
          this.add([withoutUnaffectedEntries(unit, acceptedTexts.get(unit.id) ?? unit.text, paths)]);
        const { isShared, isProfile, defines } = index.factsOf(unit);
        if (isProfile) this.affectedProfiles.add(unit.id);
        if (!isShared) for (const name of defines) names.add(name);
        if (isProfile) this.reachesUnknown ||= this.#hasSharedHeir(defines);
      }
    };
    affect(added);
    for (const facts of removed.map(factsOf)) {
      this.reachesUnknown ||= !facts.isUnderstood;
      for (const name of facts.defines) names.add(name);
    }
    for (const unit of added) for (const use of index.factsOf(unit).files) this.#addNewUse(use);
    for (const path of paths) {
      this.reachesUnknown ||= index.has('unknown', path);
      for (const role of FILE_ROLES) {
        for (const unit of index.find(role, path)) {
          const isLineBased = role === 'map' || role === 'patterns';
          if (role === 'map' && this.#isLoadedAnyway(path, unit)) continue;
          if (isLineBased && index.factsOf(unit).isProfile) this.#addWithOneHeir(unit);
          else affect([unit]);
        }
      }
    }
    if (!followsNames) return;
    // The loop also visits the names that `affect` adds.
    for (const name of names) {
      this.reachesUnknown ||= index.has('mentions', name);
      affect(index.find('defines', name));
      affect(index.find('names', name));
    }
  }

  /** Adds, transitively, what the selected units need in order to load. */
  addDependencies(): void {
    const { index } = this;
    for (const unit of this.units.values()) {
      if (!this.#isFirstVisit(`unit ${unit.text.length} ${unit.id}`)) continue;
      const { isShared, isUnderstood, defines, names, mentions, files } = index.factsOf(unit);
      this.reachesUnknown ||= !isShared && !isUnderstood;
      for (const name of [...defines, ...names, ...mentions]) {
        if (this.#isFirstVisit(`name ${name}`)) this.add(index.find('defines', name));
      }
      for (const use of files) if (this.#isFirstVisit(`${use.role} ${use.path}`)) this.#addFile(use);
    }
  }

  /** A shared `defaults` section passes a profile on to proxies that do not name it. */
  #hasSharedHeir(profiles: readonly string[]): boolean {
    return [...this.index.shared.values()].some(({ names }) => profiles.some((profile) => names.includes(profile)));
  }

  /** Whether a shared unit, which is in every check, loads the map with each match type that this reader has for it. */
  #isLoadedAnyway(path: string, reader: Unit): boolean {
    const { isShared, files } = this.index.factsOf(reader);
    if (isShared) return false;
    this.#sharedLoads ??= [...this.index.shared.values()].flatMap((facts) =>
      facts.files.filter((use) => use.isCertain),
    );
    const loads = this.#sharedLoads.filter((use) => use.path === path);
    return files.every((use) => use.path !== path || loads.some(({ converter }) => converter === use.converter));
  }

  /** The entries of a map load in the same way for every proxy that inherits its reader. */
  #addWithOneHeir(profile: Unit): void {
    this.add([profile]);
    for (const name of this.index.factsOf(profile).defines) {
      const [heir] = this.index.find('names', name);
      if (heir !== undefined) this.add([heir]);
    }
  }

  #addNewUse({ path, role, converter }: FileUse): void {
    // The unchanged entries have passed only for the match types that the accepted root loaded them with.
    if (role === 'patterns' || (role === 'map' && !this.base.has('loads', `${converter} ${path}`)))
      this.#addWhole(path);
    if (!this.#isFirstVisit(`new ${role} ${path}`)) return;
    // HAProxy loads a file once, and rejects lines that disagree about its columns or its OCSP settings.
    if (role === 'map') this.add(this.index.find('patterns', path));
    if (role === 'patterns') this.add(this.index.find('map', path));
    this.add(this.index.find(role === 'unknown' ? 'certificate' : 'unknown', path));
  }

  #addFile({ path, role }: FileUse): void {
    const { units } = this.index;
    const isLineBased = (role === 'map' || role === 'patterns') && units.outputs.has(path);
    if (role === 'crt-list') this.#addDefaultCertificate(path);
    else if (!isLineBased || units.hasSplitLine(path) || this.base.units.hasSplitLine(path)) this.#addWhole(path);
  }

  /** The first entry is the default certificate. It also keeps the list from being empty unless the real one is. */
  #addDefaultCertificate(crtList: string): void {
    const directory = this.index.units.crtListDirectoryOf(crtList);
    if (directory !== undefined) {
      const [unit] = unitsOf(directory, crtList.slice(directory.spec.name.length));
      if (unit !== undefined && !this.units.has(unit.id)) this.add([upToFirstEntry(unit)]);
    }
    for (const segment of this.index.units.segmentsOf(crtList)) {
      for (const unit of unitsOf(segment)) if (factsOf(unit).files.length > 0) return this.add([unit]);
    }
  }

  #addWhole(path: string): void {
    for (const segment of this.index.units.segments) {
      const { name } = segment.spec;
      if (name === MAIN_FILE && path !== name) continue;
      if (reaches(path, name)) {
        if (segment.syntax === 'data' && segment.kind !== 'directory') this.wholeFiles.add(name);
        else this.add(unitsOf(segment));
      } else if (segment.kind === 'directory' && path.startsWith(name)) {
        this.add([...unitsOf(segment, path.slice(name.length))].filter((unit) => reaches(path, fileOf(unit))));
      }
    }
  }

  #isFirstVisit(key: string): boolean {
    return this.#followed.size < this.#followed.add(key).size;
  }
}

/** Given a path, HAProxy may read that file, the files of that directory, or companions such as `PATH.key`. */
function reaches(path: string, file: string): boolean {
  return file === path || file.startsWith(`${path}/`) || file.startsWith(`${path}.`);
}

function pathsReaching(file: string): readonly string[] {
  return [file, ...[...file.matchAll(/[./]/g)].map(({ index }) => file.slice(0, index))];
}
