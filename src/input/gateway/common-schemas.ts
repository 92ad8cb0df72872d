import * as z from 'zod';
import { named } from '../api-rules.js';
import { knownFields } from '../known-fields.js';
import { DNS_LABEL, DNS_SUBDOMAIN, HOST } from '../names.js';

// The schemas in this directory follow the standard channel of Gateway API 1.6.

type Nullish<Shape extends z.ZodRawShape> = { [Key in keyof Shape]: z.ZodOptional<z.ZodNullable<Shape[Key]>> };

/** The API server drops an optional field that is null. */
export function fields<Required extends z.ZodRawShape, Optional extends z.ZodRawShape>(
  required: Required,
  optional: Optional,
): ReturnType<typeof knownFields<Required & Nullish<Optional>>> {
  const entries = Object.entries(optional).map(([key, schema]) => [key, z.nullish(schema)]);
  return knownFields({ ...required, ...(Object.fromEntries(entries) as Nullish<Optional>) });
}

export function text(max: number, min = 1): z.ZodString {
  return z.string().min(min, 'must not be empty').max(max, `must have at most ${max} characters`);
}

export function list<Item extends z.ZodType>(item: Item, max: number, min = 0): z.ZodArray<Item> {
  return z.array(item).min(min, 'must not be empty').max(max, `must have at most ${max} items`);
}

export function integer(min: number, max = 2 ** 31 - 1): z.ZodType<number> {
  return z.int().refine((value) => value >= min && value <= max, `must be between ${min} and ${max}`);
}

export function isUnique(values: readonly unknown[]): boolean {
  return new Set(values).size === values.length;
}

export function namedList<Item extends z.ZodType<{ name: string }>>(
  item: Item,
  max: number,
  min = 0,
): z.ZodArray<Item> {
  return list(item, max, min).refine((items) => isUnique(items.map((one) => one.name)), 'must not repeat a name');
}

/** A field of the experimental channel. Its content is not validated. */
export const experimental = z.unknown();

export const name = text(253);
export const namespace = named(DNS_LABEL);
export const subdomain = named(DNS_SUBDOMAIN);
export const hostname = named(HOST).min(1, 'must not be empty');
export const kind = text(63).regex(/^[a-z][-a-z\d]*$/i, 'must be a kind, such as Service');
export const group = z
  .string()
  .refine(
    (value) => value === '' || DNS_SUBDOMAIN.pattern.test(value),
    'must be an API group without a version, or ""',
  );
