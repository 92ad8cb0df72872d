import { Map as PersistentMap, Set as PersistentSet } from 'immutable';
import type { Outputs } from '../output/output-tree.js';
import type { FileRole } from './references.js';
import { factsOf, type UnitFacts } from './unit-facts.js';
import { OutputUnits, type Unit, type UnitChanges } from './units.js';

/** How a unit relates to a name or a path. `loads` relates it to a converter and a map, and `profile` and `inherits` to its segment. */
export type Relation = 'defines' | 'names' | 'mentions' | 'loads' | 'reads' | 'profile' | 'inherits' | FileRole;

/** Almost every key has one unit, which is stored without a set. */
type Postings = PersistentMap<string, string | PersistentSet<string>>;

interface Totals {
  descriptors: number;
  /** Userlist sections whose name an earlier one has. */
  duplicateUserlists: number;
  httpClientUsers: number;
}

/** The shipped line that takes the CAs from the client is no use of it. */
const HTTP_CLIENT = /httpclient(?!\.ssl\.ca-file no-cas\.pem\n)|ocsp-update/;

/**
 * The rules that span units, for one output. It is persistent: advancing it costs only the changed units and leaves the
 * original intact. It holds unit ids rather than text, and nothing for map entries or the files of directories.
 */
export class ScopeIndex {
  static readonly EMPTY = new ScopeIndex(
    new OutputUnits(new Map()),
    PersistentMap(),
    PersistentMap(),
    PersistentMap(),
    PersistentMap(),
    {
      descriptors: 0,
      duplicateUserlists: 0,
      httpClientUsers: 0,
    },
  );

  private constructor(
    readonly units: OutputUnits,
    private readonly postings: Postings,
    /** By unit id. */
    readonly shared: PersistentMap<string, UnitFacts>,
    private readonly userlists: PersistentMap<string, number>,
    /** The number of filters that name each SPOE file. */
    readonly spoeFiles: PersistentMap<string, number>,
    readonly totals: Readonly<Totals>,
  ) {}

  advance(outputs: Outputs): { readonly index: ScopeIndex; readonly changes: UnitChanges } {
    const units = new OutputUnits(outputs);
    const changes = units.changesSince(this.units);
    const postings = this.postings.asMutable();
    let { shared, userlists, spoeFiles } = this;
    const totals = { ...this.totals };
    const apply = (unit: Unit, sign: 1 | -1): void => {
      if (unit.segment.syntax === 'data') return;
      const facts = factsOf(unit);
      for (const key of keysOf(unit, facts)) (sign > 0 ? addPosting : removePosting)(postings, key, unit.id);
      if (facts.isShared) shared = sign > 0 ? shared.set(unit.id, facts) : shared.delete(unit.id);
      for (const name of facts.userlists) {
        const count = userlists.get(name, 0) + sign;
        userlists = count === 0 ? userlists.delete(name) : userlists.set(name, count);
        if (Math.max(count, count - sign) > 1) totals.duplicateUserlists += sign;
      }
      for (const { role, path } of facts.files) {
        if (role !== 'spoe') continue;
        const count = spoeFiles.get(path, 0) + sign;
        spoeFiles = count === 0 ? spoeFiles.delete(path) : spoeFiles.set(path, count);
      }
      totals.descriptors += sign * facts.descriptors;
      // No understood line uses the client, so a host or backend of that name does not count.
      if ((facts.isShared || !facts.isUnderstood) && HTTP_CLIENT.test(unit.text)) totals.httpClientUsers += sign;
    };
    for (const unit of changes.removed) apply(unit, -1);
    for (const unit of changes.added) apply(unit, 1);
    return { index: new ScopeIndex(units, postings.asImmutable(), shared, userlists, spoeFiles, totals), changes };
  }

  has(relation: Relation, subject: string): boolean {
    return this.postings.has(`${relation} ${subject}`);
  }

  *find(relation: Relation, subject: string): Generator<Unit> {
    const ids = this.postings.get(`${relation} ${subject}`) ?? [];
    for (const id of typeof ids === 'string' ? [ids] : ids) yield this.units.unit(id);
  }

  /** The units of the main file that name any other file. */
  fileReaders(): Iterable<Unit> {
    return this.find('reads', 'files');
  }

  factsOf(unit: Unit): UnitFacts {
    return this.shared.get(unit.id) ?? factsOf(unit);
  }
}

function keysOf({ segment }: Unit, facts: UnitFacts): ReadonlySet<string> {
  const { defines, names, mentions, files } = facts;
  return new Set([
    ...(segment.syntax === 'config' && files.length > 0 ? ['reads files'] : []),
    ...(facts.isProfile ? [`profile ${segment.id}`] : []),
    ...(facts.inheritsByPosition ? [`inherits ${segment.id}`] : []),
    ...defines.map((name) => `defines ${name}`),
    ...names.map((name) => `names ${name}`),
    ...mentions.map((name) => `mentions ${name}`),
    ...files.map(({ role, path }) => `${role} ${path}`),
    ...files.filter(({ isCertain }) => isCertain).map(({ converter, path }) => `loads ${converter} ${path}`),
  ]);
}

function addPosting(postings: Postings, key: string, id: string): void {
  const ids = postings.get(key);
  postings.set(key, typeof ids === 'string' ? PersistentSet([ids, id]) : (ids?.add(id) ?? id));
}

function removePosting(postings: Postings, key: string, id: string): void {
  const ids = postings.get(key);
  if (typeof ids === 'object' && ids.size > 1) postings.set(key, ids.delete(id));
  else postings.delete(key);
}
