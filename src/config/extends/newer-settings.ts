// Release 0.1 left every key of `extraContext` that it did not read to a configuration's own templates.
import { isRecord } from '../../util/is-record.js';
import { nearest } from '../mistakes/diagnostics.js';
import { entriesOf, valueAt } from '../schema/schema-issues.js';
import { type SettingSchema, typesOf } from '../settings/setting-schema.js';
import { hasType } from '../settings/setting-values.js';
import { FROZEN_SETTINGS } from '../shipped-contract.js';

/** A key of a document that a shipped setting has taken since release 0.1. */
export interface NewerSetting {
  readonly key: string;
  readonly value: unknown;
  /** The document's templates read it, and its value cannot be meant for the shipped setting. */
  readonly isOwn: boolean;
}

/** @param read The keys that the document's own templates read. */
export function newerSettings(document: unknown, current: unknown, read: ReadonlySet<string>): NewerSetting[] {
  return entriesOf(valueAt(document, ['spec', 'extraContext'])).flatMap(([key, value]) => {
    const schema = valueAt(current, ['spec', 'extraContextSchema', 'properties', key]) as SettingSchema | undefined;
    if (schema === undefined || FROZEN_SETTINGS.includes(key)) return [];
    return { key, value, isOwn: read.has(key) && !isMeantFor(schema, value) };
  });
}

/** Also true of a value with a mistake, which must be reported instead of turning the setting off. */
function isMeantFor(schema: SettingSchema, value: unknown): boolean {
  if (value === null) return true;
  const { properties } = schema;
  if (properties === undefined) return typesOf(schema).some((type) => hasType(value, type));
  // The name of the field may be missing, as in `hostOwnership: first`.
  if (!isRecord(value)) return Object.values(properties).some((field) => field.enum?.some((one) => one === value));

  const fields = Object.keys(properties);
  const given = Object.keys(value);
  return given.length === 0 || given.some((name) => fields.includes(name) || nearest(name, fields) !== undefined);
}
