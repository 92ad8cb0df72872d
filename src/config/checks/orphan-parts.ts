import { wholeOf } from '../code/snippet-parts.js';
import { type Diagnostics, hintFor } from '../mistakes/diagnostics.js';
import { shown } from '../schema/schema.js';

/** Refuses a snippet NAME/PART without a snippet NAME, because nothing would render it. */
export function refuseOrphanParts(names: readonly string[], diagnostics: Diagnostics): void {
  const wholes = names.filter((name) => name === wholeOf(name));
  for (const name of names.filter((one) => !wholes.includes(wholeOf(one)))) {
    const fix = hintFor(wholeOf(name), wholes) || '; define it, or correct the name before the "/"';
    const message = `is a part of the snippet ${shown(wholeOf(name))}, which does not exist${fix}`;
    diagnostics.addToName(['spec', 'snippets', name], message);
  }
}
