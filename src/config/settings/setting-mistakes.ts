import { isRecord } from '../../util/is-record.js';
import { fieldName, type FieldPath, MAX_MISTAKES } from '../mistakes/diagnostics.js';
import { declaredPaths, suggestionFor } from '../schema/intended-field.js';
import { ownValue } from '../schema/schema-issues.js';
import { shown } from '../schema/schema.js';
import { entryOf, fieldOf, type SettingSchema } from './setting-schema.js';
import { fixFor, hasType, isValid } from './setting-values.js';

export interface SettingMistake {
  /** Below `extraContext`. */
  readonly path: FieldPath;
  readonly part: 'name' | 'value';
  /** Continues the name of the field with cause and fix. */
  readonly message: string;
  readonly isError: boolean;
}

/** Where a value stands, and what it takes over from the values around it. */
interface Place {
  readonly path: FieldPath;
  readonly isSecret: boolean;
  readonly isWarnOnly: boolean;
}

const MAX_LISTED_NAMES = 12;
const CAMEL_CASE = /^[a-z]+[A-Z][A-Za-z]*$/;

/** Compares settings with their schema. A field that is null counts as absent. */
export function settingMistakes(settings: unknown, schema: SettingSchema): readonly SettingMistake[] {
  const validator = new Validator(schema);
  validator.check(settings, schema, { path: [], isSecret: false, isWarnOnly: false });
  return validator.mistakes;
}

export function describeMistake({ path, message }: SettingMistake): string {
  return `${fieldName(['extraContext', ...path])} ${message}`;
}

class Validator {
  readonly mistakes: SettingMistake[] = [];

  constructor(private readonly root: SettingSchema) {}

  check(value: unknown, schema: SettingSchema, outer: Place): void {
    if (this.#isFull) return;
    const place = { ...outer, isSecret: outer.isSecret || schema.writeOnly === true };
    if (!isValid(value, schema)) {
      const mayShowSecret = place.isSecret || (typeof value !== 'boolean' && holdsSecret(schema));
      const message = `is ${mayShowSecret ? 'not valid' : shown(value)}; ${fixFor(value, schema)}`;
      const isError = !place.isWarnOnly && !isTolerated(value, schema);
      this.mistakes.push({ path: place.path, part: 'value', message, isError });
    } else if (Array.isArray(value)) {
      value.forEach((item, index) => this.check(item, schema.items ?? {}, placeOfEntry(place, index, schema)));
    } else if (isRecord(value)) {
      this.#checkMapping(value, schema, place);
    }
  }

  /** Only errors count, so that many warnings cannot hide one. */
  get #isFull(): boolean {
    return this.mistakes.length >= MAX_MISTAKES && this.mistakes.at(-1)?.isError === true;
  }

  #checkMapping(mapping: Readonly<Record<string, unknown>>, schema: SettingSchema, place: Place): void {
    for (const [name, value] of Object.entries(mapping)) {
      if (value === null || this.#isFull) continue;
      const field = fieldOf(schema, name);
      if (field) this.check(value, field, { ...place, path: [...place.path, name] });
      else if (hasFixedNames(schema)) this.#reportUnknown(name, schema, place);
      else this.#checkEntry(name, value, schema, placeOfEntry(place, name, schema));
    }
    for (const name of schema.required ?? []) {
      if ((ownValue(mapping, name) ?? null) !== null) continue;
      const message = `is missing; ${fixFor(undefined, fieldOf(schema, name) ?? {})}`;
      this.mistakes.push({ path: [...place.path, name], part: 'value', message, isError: !place.isWarnOnly });
    }
  }

  #reportUnknown(name: string, schema: SettingSchema, place: Place): void {
    const path = [...place.path, name];
    const known = Object.keys(schema.properties ?? {});
    const isListed = known.length > 0 && known.length <= MAX_LISTED_NAMES;
    const fallback = isListed ? `use one of ${known.join(', ')}` : 'remove it, or declare it in extraContextSchema';
    const message = `is unknown; ${this.#suggestion(path, known) ?? fallback}`;
    const isError = schema.additionalProperties === false && !place.isWarnOnly;
    this.mistakes.push({ path, part: 'name', message, isError });
  }

  /** For an entry whose name the user chooses. */
  #checkEntry(name: string, value: unknown, schema: SettingSchema, place: Place): void {
    const { path } = place;
    const { propertyNames = {} } = schema;
    const entry = entryOf(schema) ?? {};
    const hasValidName = isValid(name, propertyNames);
    const isBare = typeof value === 'boolean' || (isRecord(value) && Object.keys(value).length === 0);
    const isUnlikeEntry = !hasValidName || !isValid(value, entry) || CAMEL_CASE.test(name) || isBare;
    if (isUnlikeEntry && entryOf(schema) && this.#isOuterSetting(path, value)) {
      const message = `has the name of another setting; ${this.#suggestion(path, []) ?? 'check its indentation'}`;
      const isError = !place.isWarnOnly && !(hasValidName && isValid(value, entry));
      this.mistakes.push({ path, part: 'name', message, isError });
    } else if (!hasValidName) {
      const message = `is not a valid name; ${fixFor(name, propertyNames)}`;
      this.mistakes.push({ path, part: 'name', message, isError: !place.isWarnOnly });
    }
    if (hasValidName) this.check(value, entry, place);
  }

  /** Whether the entry would be a valid setting if it were indented less. */
  #isOuterSetting(path: FieldPath, value: unknown): boolean {
    return this.#mappingsAround(path).some((outer) => {
      const setting = fieldOf(outer, String(path.at(-1)));
      return setting !== undefined && isValid(value, setting);
    });
  }

  /** From the root to the mapping that has the field. */
  #mappingsAround(path: FieldPath): SettingSchema[] {
    const mappings = [this.root];
    for (const step of path.slice(0, -1)) {
      const outer = mappings.at(-1) ?? {};
      mappings.push(fieldOf(outer, String(step)) ?? entryOf(outer) ?? {});
    }
    return mappings;
  }

  #suggestion(path: FieldPath, siblings: readonly string[]): string | undefined {
    if (this.mistakes.length >= MAX_MISTAKES) return undefined;
    const given = ['extraContext', ...path];
    // The user names the entries of a mapping, so only the entry of this path has known fields.
    const declared = this.#mappingsAround(path).flatMap((mapping, depth, all) =>
      depth === 0 || mapping === entryOf(all[depth - 1] ?? {}) ? declaredPaths(mapping, given.slice(0, depth + 1)) : [],
    );
    return suggestionFor(given, siblings, declared);
  }
}

function holdsSecret(schema: SettingSchema | undefined): boolean {
  if (schema === undefined) return false;
  return (
    schema.writeOnly === true ||
    [schema.items, entryOf(schema), ...Object.values(schema.properties ?? {})].some(holdsSecret)
  );
}

function hasFixedNames({ properties, additionalProperties }: SettingSchema): boolean {
  return additionalProperties === false || (additionalProperties === undefined && properties !== undefined);
}

/** `x-warn-only: true` covers the entries of a list or mapping, but not its named fields. */
function placeOfEntry(place: Place, key: string | number, schema: SettingSchema): Place {
  return { ...place, path: [...place.path, key], isWarnOnly: place.isWarnOnly || schema['x-warn-only'] === true };
}

function isTolerated(value: unknown, { 'x-warn-only': tolerated = false }: SettingSchema): boolean {
  if (typeof tolerated === 'boolean') return tolerated;
  const isEmpty = !value || (typeof value === 'object' && Object.keys(value).length === 0);
  return tolerated.some((type) => (type === 'empty' ? isEmpty : hasType(value, type)));
}
