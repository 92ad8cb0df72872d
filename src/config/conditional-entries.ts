import { entriesOf, ownValue, valueAt } from './schema-issues.js';
import { isRecord } from '../util/is-record.js';

/** Removes the components and outputs whose `whenSetting` is not true, from a document that is not validated yet. */
export function withoutUnset(document: unknown): unknown {
  const spec = ownValue(document, 'spec');
  if (!isRecord(document) || !isRecord(spec)) return document;
  const isKept = ([, entry]: readonly [string, unknown]): boolean => {
    const key = ownValue(entry, 'whenSetting');
    return typeof key !== 'string' || valueAt(spec, ['extraContext', key]) === true;
  };
  const sections = ['components', 'outputs']
    .filter((name) => !entriesOf(spec[name]).every(isKept))
    .map((name): [string, unknown] => [name, Object.fromEntries(entriesOf(spec[name]).filter(isKept))]);
  return sections.length === 0 ? document : { ...document, spec: { ...spec, ...Object.fromEntries(sections) } };
}
