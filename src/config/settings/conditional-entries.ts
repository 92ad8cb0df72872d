import { entriesOf, listAt, ownValue, valueAt } from '../schema/schema-issues.js';
import { isRecord } from '../../util/is-record.js';

/** Removes the entries whose `whenAnySetting` names no setting that is on, from a document that is not validated yet. */
export function withoutUnset(document: unknown): unknown {
  const spec = ownValue(document, 'spec');
  if (!isRecord(document) || !isRecord(spec)) return document;
  const isOn = (key: string): boolean => {
    // SETTING.*.FIELD is the field of any entry.
    const [setting = key, field] = key.split('.*.');
    const value = valueAt(spec, ['extraContext', setting]);
    return field === undefined ? isSet(value) : entriesOf(value).some(([, entry]) => isSet(ownValue(entry, field)));
  };
  const isKept = ([, entry]: readonly [string, unknown]): boolean => {
    const keys = ownValue(entry, 'whenAnySetting');
    return !Array.isArray(keys) || keys.some((key) => typeof key !== 'string' || isOn(key));
  };
  const sections = ['controllerResources', 'components', 'outputs']
    .filter((name) => !entriesOf(spec[name]).every(isKept))
    .map((name): [string, unknown] => [name, Object.fromEntries(entriesOf(spec[name]).filter(isKept))]);
  const kinds = listAt(spec['apply'], 'kinds');
  const keptKinds = kinds.filter((kind) => isKept(['', kind]));
  if (keptKinds.length < kinds.length) sections.push(['apply', { ...(spec['apply'] as object), kinds: keptKinds }]);
  return sections.length === 0 ? document : { ...document, spec: { ...spec, ...Object.fromEntries(sections) } };
}

function isSet(value: unknown): boolean {
  if (typeof value === 'string') return value !== '';
  return value === true || (isRecord(value) && Object.keys(value).length > 0);
}
