import type { Outputs } from '../output/output-tree.js';
import type { CheckScope, ScopeReason } from '../protocol/check-scope.js';
import { layoutOf } from './layout.js';
import { ReducedOutput } from './reduced-output.js';
import type { ScopeIndex } from './scope-index.js';
import { Selection } from './selection.js';
import { fileOf, unitsOf } from './units.js';

export interface PlannedCheck {
  readonly scope: CheckScope;
  readonly reason: ScopeReason;
  /** Absent for a full check. */
  readonly reduced?: ReducedOutput;
}

/**
 * Finds the narrowest check that has the verdict of a full one, provided that HAProxy accepts the output of `base`.
 * src/render/scope/README.md has the argument.
 */
export function planCheck(base: ScopeIndex, outputs: Outputs, hasRawLines = false): PlannedCheck {
  const { index, changes } = base.advance(outputs);
  const before = layoutOf(base);
  const after = layoutOf(index);
  const needsFull = after.needsFull ?? before.needsFull;
  if (needsFull !== undefined) return { scope: 'full', reason: needsFull };
  // Any other changed `bind` line leads to scope `text`, which has the crt-lists of directories in full.
  if (before.tlsSettings.common !== after.tlsSettings.common) return { scope: 'full', reason: 'tls-settings' };

  const changed = new Set([...changes.removed, ...changes.added].map(({ id }) => id));
  const exposed = [...before.exposedProfiles, ...after.exposedProfiles];
  const editsShared =
    exposed.some(({ id }) => changed.has(id)) ||
    changes.removed.some(({ id }) => base.shared.has(id)) ||
    changes.added.some(({ id }) => index.shared.has(id));
  const selection = new Selection(base, index);
  // Names lead only to units of the main file, which is then checked whole. Following them could parse all of it.
  selection.addAffected(changes, { followsNames: !editsShared });
  selection.add(after.shared);
  selection.add(after.exposedProfiles);
  selection.addDependencies();

  const changesShared = editsShared || exposed.some(({ id }) => selection.affectedProfiles.has(id));
  const needsText = after.needsText ?? before.needsText;
  const { descriptors, httpClientUsers } = index.totals;
  if (changesShared) return widenToText(selection, 'shared-section');
  if (needsText !== undefined) return widenToText(selection, needsText);
  if (hasRawLines) return widenToText(selection, 'raw-lines');
  if (selection.reachesUnknown) return widenToText(selection, 'unknown-directive');
  if (descriptors > Math.max(base.totals.descriptors, after.spareDescriptors))
    return widenToText(selection, 'capacity');
  return { scope: 'change', reason: 'independent', reduced: reduce(selection, httpClientUsers === 0) };
}

/** Adds everything except the unaffected crt-list entries and the certificates that only they use. */
function widenToText(selection: Selection, reason: ScopeReason): PlannedCheck {
  const { index } = selection;
  for (const segment of index.units.segments) {
    if (segment.kind === 'directory')
      selection.add([...unitsOf(segment)].filter((unit) => !index.has('certificate', fileOf(unit))));
    else if (segment.syntax !== 'crt-list') selection.wholeFiles.add(segment.spec.name);
  }
  selection.add(index.fileReaders());
  selection.addDependencies();
  return { scope: 'text', reason, reduced: reduce(selection, false) };
}

function reduce({ index, units, wholeFiles }: Selection, skipsSystemCas: boolean): ReducedOutput {
  return new ReducedOutput(index.units, [...units.values()], wholeFiles, skipsSystemCas);
}
