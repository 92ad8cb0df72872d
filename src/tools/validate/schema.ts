import * as z from 'zod';
import { hintFor } from '../../config/mistakes/diagnostics.js';
import { STATUS_VARIANTS } from '../../render/protocol/status.js';
import { UsageError } from '../../util/usage-error.js';
import { parseRequest } from '../explain/parse-request.js';

/** A mapping that rejects unknown fields and suggests the nearest known one. */
function fields<Shape extends z.ZodRawShape>(shape: Shape): z.ZodObject<Shape, z.core.$strict> {
  return z.strictObject(shape, {
    error: (issue) =>
      issue.code === 'unrecognized_keys'
        ? issue.keys.map((key) => `unknown field ${JSON.stringify(key)}${hintFor(key, Object.keys(shape))}`).join('; ')
        : undefined,
  });
}

function nonEmpty<Schema extends z.ZodType<object>>(schema: Schema): Schema {
  return schema.refine((value) => Object.keys(value).length > 0, {
    error: 'has no assertion; add at least one',
    when: ({ issues }) => issues.length === 0,
  });
}

function oneOrMore(item: z.ZodString): z.ZodType<string[]> {
  return z.preprocess((value): unknown => (Array.isArray(value) ? value : [value]), nonEmpty(z.array(item)));
}

const text = z.string().min(1, 'must not be empty');
const count = z.int().min(0, 'must not be negative');
const mapping = z.record(z.string(), z.unknown());
const pattern = text.superRefine((source, context) => {
  try {
    new RegExp(source, 'm');
  } catch (error) {
    context.addIssue((error as SyntaxError).message);
  }
});

const matcherFields = {
  contains: oneOrMore(text).optional(),
  lacks: oneOrMore(text).optional(),
  matches: oneOrMore(pattern).optional(),
  equals: z.string().optional(),
};
const textMatcher = nonEmpty(fields(matcherFields));
const outputMatcher = nonEmpty(fields({ ...matcherFields, snapshot: z.literal(true).optional() }));

/** A list of strings is short for `equals`. */
const linesMatcher = z.preprocess(
  (value) =>
    Array.isArray(value) && value.every((line) => typeof line === 'string') ? { equals: joinLines(value) } : value,
  textMatcher,
);

export function joinLines(lines: readonly string[]): string {
  return lines.map((line) => `${line}\n`).join('');
}

const publication = fields({
  group: text,
  cell: text,
  key: z.string(),
  value: z.unknown().optional(),
  owner: text.optional(),
  absent: z.literal(true).optional(),
}).refine(
  ({ absent, value, owner }) => !absent || (value === undefined && owner === undefined),
  'absent cannot be combined with value or owner',
);

const statusVariants = nonEmpty(fields(Object.fromEntries(STATUS_VARIANTS.map((name) => [name, mapping.optional()]))));

const request = fields({
  url: text,
  method: text.optional(),
  headers: z.record(z.string(), z.string()).optional(),
  source: text.optional(),
  service: oneOrMore(text.regex(/^[^/\s]+\/[^/\s]+$/, 'must be NAMESPACE/NAME or NAMESPACE/NAME:PORT')).optional(),
  status: z.int().min(100, 'must be an HTTP status').max(599, 'must be an HTTP status').optional(),
  object: text.optional(),
  explanation: textMatcher.optional(),
}).transform(({ url, method, headers = {}, source, ...expected }, context) => {
  if (Object.keys(expected).length === 0)
    context.addIssue('has no assertion; add service, status, object or explanation');
  if (expected.service !== undefined && expected.status !== undefined)
    context.addIssue('status is an answer of HAProxy itself, so it cannot be combined with service');
  try {
    const header = Object.entries(headers).map(([name, value]) => `${name}: ${value}`);
    return { request: parseRequest({ url, method, header, source }), ...expected };
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    // The fields have the names of explain's options.
    context.addIssue(error.message.replaceAll(/--(?=url|method|header|source)/g, ''));
    return z.NEVER;
  }
});

const assertions = fields({
  requests: nonEmpty(z.array(request)).optional(),
  outputs: nonEmpty(z.record(z.string(), outputMatcher)).optional(),
  publications: nonEmpty(z.array(publication)).optional(),
  events: linesMatcher.optional(),
  quarantined: linesMatcher.optional(),
  status: nonEmpty(z.record(z.string(), statusVariants.nullable())).optional(),
  conditions: nonEmpty(z.record(z.string(), linesMatcher)).optional(),
  verdict: z.enum(['allowed', 'denied']).optional(),
  message: textMatcher.optional(),
  warnings: linesMatcher.optional(),
  impact: linesMatcher.optional(),
  checker: z.enum(['passes', 'fails']).optional(),
  executed: z.union([count, fields({ max: count })], 'must be a whole number or { max: NUMBER }').optional(),
});

const tlsSecret = fields({
  name: text,
  namespace: text.optional(),
  hosts: z.array(text).min(1, 'must not be empty'),
});

const fixtures = fields({
  files: z.array(text).optional(),
  objects: z.array(mapping).optional(),
  tlsSecrets: z.array(tlsSecret).optional(),
  http: z.record(z.url({ protocol: /^https?$/ }), z.string().nullable()).optional(),
  extraContext: mapping.optional(),
});

const change = fields({ apply: mapping.optional(), patch: mapping.optional(), delete: mapping.optional() }).refine(
  (value) => Object.keys(value).length === 1,
  'must have exactly one of apply, patch and delete',
);

const test = fields({
  name: text,
  fixtures: fixtures.optional(),
  change: change.optional(),
  assert: z.preprocess((value) => value ?? {}, nonEmpty(assertions)),
}).superRefine(({ change, assert }, context) => {
  for (const key of ['verdict', 'message', 'warnings', 'impact'] as const) {
    if (change === undefined && assert[key] !== undefined)
      context.addIssue({ code: 'custom', path: ['assert', key], message: 'needs a change to review' });
  }
});

const config = fields({ base: z.literal('shipped').optional(), files: z.record(text, z.string()) });

export const testFileSchema = fields({
  config: config.optional(),
  fixtures: fixtures.optional(),
  tests: z.array(test).min(1, 'must have at least one test'),
});

export type Assertions = z.output<typeof assertions>;
export type ChangeSpec = z.output<typeof change>;
export type ConfigSpec = z.output<typeof config>;
export type FixturesSpec = z.output<typeof fixtures>;
export type PublicationAssertion = z.output<typeof publication>;
export type RequestAssertion = z.output<typeof request>;
export type TextMatcher = z.output<typeof textMatcher>;
export type TlsSecretSpec = z.output<typeof tlsSecret>;
