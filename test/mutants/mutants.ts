/** `find` stands exactly once in the built file. */
export interface Edit {
  /** Below dist/src, or a shipped file that starts with "deploy/". */
  readonly file: string;
  readonly find: string;
  readonly replace: string;
}

/** One line of the engine made wrong. */
export interface Mutant extends Edit {
  readonly what: string;
  /** Further edits, where a second safeguard would hide the mistake. */
  readonly also?: readonly Edit[];
}

/** Mistakes that an engine like this one is known to be written with. Each must show as a difference in a fuzz run. */
export const MUTANTS: readonly Mutant[] = [
  {
    what: 'an edge is dropped: who reads an input first is not told that it has changed',
    file: 'graph/session.js',
    find: 'for (const dependency of after)',
    replace: 'for (const dependency of after.slice(1))',
  },
  {
    what: 'a projection does not see that its object comes and goes',
    file: 'render/stages/projection.js',
    find: 'reader.input(getKey(side, get));',
    replace: '',
  },
  {
    what: 'a second object with the key of a projection takes the place of the first',
    file: 'render/stages/projection.js',
    find: 'incumbents.length === 1 ? incumbents : ',
    replace: '',
  },
  {
    what: 'a demand-driven group stays when no output asks for it any more',
    file: 'render/stages/demand.js',
    find: 'bindings.deactivateGroup(group);',
    replace: '',
  },
  {
    what: 'an output keeps its text although a demand-driven group says something else',
    file: 'render/output/render-outputs.js',
    find: 'if (session.outputRuns.reusable(output) === undefined)',
    replace: 'if (false)',
  },
  {
    what: 'an index that was substituted by one of the same content is used',
    file: 'render/session/seal.js',
    find: 'root === seal[at]',
    replace: 'true',
  },
  {
    what: 'who has read a URL is not told of its new text',
    file: 'render/session/render-session.js',
    find: 'this.#contents.follow(keys)',
    replace: '(this.#contents.follow(keys), [])',
  },
  {
    what: 'a read that finds nothing is not recorded',
    file: 'render/session/tracked-reads.js',
    find: 'this.reader.input(findKey(alias, namespace, name));',
    replace:
      'if (this.render.snapshot(alias).find(namespace, name)) this.reader.input(findKey(alias, namespace, name));',
  },
  {
    what: 'the cut-off compares texts and publications and forgets events',
    file: 'render/stages/instance-result.js',
    find: 'sameList(left.events, right.events, sameEvent)',
    replace: 'true',
  },
  {
    what: 'the cut-off forgets status patches',
    file: 'render/stages/instance-result.js',
    find: 'left.status === right.status',
    replace: 'true',
  },
  {
    what: "a retired instance's status patch stays",
    file: 'render/effects/effect-index.js',
    find: 'this.#draft.delete(',
    replace: 'void (',
  },
  {
    what: 'the last component that patches a status wins instead of the first',
    file: 'render/effects/effect-index.js',
    find: 'return next[1].status;',
    replace: 'return index.nextLowerPair(`${prefix}\\u{10ffff}`)?.[1].status;',
  },
  {
    what: 'the cut-off forgets that a rank is part of a publication',
    file: 'render/effects/contribution.js',
    find: 'a.rank === b.rank && ',
    replace: '',
  },
  {
    what: "a deleted object's instances are not retired",
    file: 'render/session/render-session.js',
    find: 'this.graph.retire(key);',
    replace: '',
  },
  {
    what: "a retired instance's contributions stay",
    file: 'render/session/render-session.js',
    find: 'this.#install({ instance, before, after: undefined });',
    replace: '',
  },
  {
    what: 'rank is ignored',
    file: 'render/effects/contribution.js',
    find: "rank === '' ? '1' : `0${rank}`",
    replace: "'1'",
  },
  {
    what: 'a publication without a rank comes behind those that have one',
    file: 'render/effects/contribution-draft.js',
    find: "touched.rank === '' || ",
    replace: '',
  },
  {
    what: 'who has a rank takes a key from those that have none',
    file: 'render/effects/rank-faults.js',
    find: 'isRanked(incumbent) ?? true',
    replace: 'true',
  },
  {
    what: 'the last call of an owner wins instead of the first',
    file: 'render/effects/contribution.js',
    find: "String(call).padStart(7, '0')",
    replace: 'String(9999999 - call)',
  },
  {
    what: 'a winner replaced by another is not told to readers',
    file: 'render/effects/contribution.js',
    find: 'a?.owner === b?.owner && isRanked(a) === isRanked(b) && sameText(a, b)',
    replace: '(a === undefined) === (b === undefined)',
  },
  {
    what: 'a dropped session has written into the committed index',
    file: 'render/effects/contribution-draft.js',
    find: 'base.entries.clone()',
    replace: 'base.entries',
  },
  {
    what: 'an aborted render moves the cursors of the committed one',
    file: 'render/worker/renderer.js',
    find: '} = this.#openSession();',
    replace: '} = this.#openSession(); if (this.#newest) this.#newest = { ...this.#newest, cursors };',
  },
  {
    what: 'only the first two observers of an input are marked',
    file: 'graph/session.js',
    find: 'for (const id of inOrder(node.observers)) {',
    replace: 'for (const id of [...inOrder(node.observers)].slice(0, 2)) {',
  },
  {
    what: 'dependencies of a branch that is no longer taken are kept',
    file: 'graph/session.js',
    find: 'this.#unobserve(dependency, id);\n        return after;',
    replace: ';\n        return after;',
  },
  {
    what: "an object's old index keys are forgotten when it moves",
    file: 'render/protocol/keys.js',
    find: '[change.before, change.after]',
    replace: '[change.after]',
  },
  {
    what: 'a change that was taken back executes its readers',
    file: 'render/session/pinned-snapshots.js',
    find: 'sameContent(found, after)',
    replace: 'false',
  },
  {
    what: 'a count is told although it is the same in the end',
    file: 'render/session/selection-invalidation.js',
    find: 'if (difference !== 0)',
    replace: '',
  },
  {
    what: 'a trimmed journal is read as if it were whole',
    file: 'store/object-store.js',
    find: 'if (revision < this.#journalStart)',
    replace: 'if (false)',
  },
  {
    what: 'a directory output keeps the file of a publication that is gone',
    file: 'render/session/session-results.js',
    find: '? withoutChunk(files, key)',
    replace: '? files',
  },
  {
    what: 'a quarantined object is served anew by a cold render',
    file: 'render/worker/renderer.js',
    find: 'overlay(snapshot, edits.get(alias) ?? [])',
    replace: 'snapshot',
  },
  {
    what: 'readers are told of a winner that was there only within a wave',
    file: 'render/session/selection-invalidation.js',
    find: '?.has(noted) === false',
    replace: ' !== undefined',
  },
  {
    what: 'what a lost journal may have mended is not tried again',
    file: 'render/quarantine/quarantine-manager.js',
    find: 'this.quarantine.possiblyRepaired(this.find)',
    replace: '[]',
  },
  {
    what: 'an old revision that is at fault itself is served on',
    file: 'render/quarantine/quarantine.js',
    find: '{ ...both, accepted: undefined }',
    replace: 'both',
  },
  {
    what: 'a change calls its object back from quarantine with every later render',
    file: 'render/quarantine/quarantine-manager.js',
    find: 'this.#seen = this.stores.cursors();\n        this.#seenContents',
    replace: 'this.#seenContents',
  },
  {
    what: 'what was put aside for its time is not tried again when what it reads changes',
    file: 'render/quarantine/quarantine-manager.js',
    find: '[] : this.readsOfObject(ref)',
    replace: '[] : []',
  },
  {
    what: 'an instance goes on when its object has none of its paths any more',
    file: 'render/stages/activation.js',
    find: 'this.host.retireInstance(',
    replace: 'void (',
  },
  {
    what: 'a signature is worked out once for each object',
    file: 'render/stages/activation.js',
    find: 'reader.input(',
    replace: 'void (',
  },
  {
    what: 'who reads an object is not told that it is derived otherwise',
    file: 'render/stages/derived-views.js',
    find: 'this.host.invalidate(key);',
    replace: 'void key;',
  },
  {
    what: 'an owner that comes to the same bytes executes the readers of the view',
    file: 'render/stages/derived-views.js',
    find: 'sameContent(before, after) ? undefined : ',
    replace: '',
  },
  {
    what: 'an owner sees what others have derived',
    file: 'render/stages/owner-io.js',
    find: 'this.plan.derivable.has(alias) ? rawAlias(alias) : alias',
    replace: 'alias',
  },
  {
    what: 'what has left the ledger is restored as it was derived',
    file: 'render/session/render-state.js',
    find: 'snapshots.get(rawAlias(alias)) ?? ',
    replace: '',
  },
  {
    what: 'an object that failed for what was derived of it is not called back when that changes',
    file: 'render/quarantine/quarantine-manager.js',
    find: ', ...session.ownerReads(ref)',
    replace: '',
  },
  {
    what: 'the instances of a binding that is gone stay',
    file: 'render/stages/bindings.js',
    find: 'this.host.retireInstance(key);',
    replace: 'void key;',
  },
  {
    what: 'a change of props is not told',
    file: 'render/stages/bindings.js',
    find: 'this.host.invalidate(bindingKey(component, alias));',
    replace: '',
  },
  {
    what: 'a change of one row is told to the instances of all',
    file: 'render/stages/bindings.js',
    find: 'before.textOf(alias) === after.textOf(alias)',
    replace: 'false',
  },
  {
    what: 'the signatures of objects go on without a component that is bound to them now',
    file: 'render/stages/bindings.js',
    find: 'this.host.invalidate(gatesKey(alias));',
    replace: '',
  },
  {
    what: 'changes that come in while the check runs are forgotten with those before',
    file: 'render/worker/renderer.js',
    find: 'this.stores.forgetBefore(committed.cursors);',
    replace: 'this.stores.forgetBefore(this.stores.cursors());',
  },
  {
    what: 'a backend is declared on when its instance is gone',
    file: 'render/session/session-results.js',
    find: 'this.backendPlan.install(',
    replace: 'if (after !== undefined) this.backendPlan.install(',
  },
  {
    what: 'a backend does not follow the publications that it waits for',
    file: 'render/effects/backend-plan.js',
    find: 'this.#owners.set(winner.owner, group)',
    replace: 'undefined',
  },
  {
    what: 'texts name a backend on that is not in force any more',
    file: 'render/effects/backend-plan.js',
    find: 'onMoved(name);',
    replace: '',
  },
  {
    what: 'a profile stays when no backend in force needs it any more',
    file: 'render/effects/backend-plan.js',
    find: 'profile !== undefined && isNeeded ?',
    replace: 'profile !== undefined ?',
  },
  {
    what: 'what others contradicted is not tried again when they are gone',
    file: 'render/session/render-session.js',
    find: '(failedReads.get(owner) ?? []), input]',
    replace: '(failedReads.get(owner) ?? [])]',
  },
];
