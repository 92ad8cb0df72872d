import * as z from 'zod';
import { JsonPathError, parsePath, ANY } from '../../store/json-path.js';
import { isRecord } from '../../util/is-record.js';
import { containerMemory } from './container-memory.js';
import { BUILTIN_MODULE, COMPONENT_EFFECTS, type Json, OUTPUT_KINDS } from '../render-config.js';
import { parseFieldSelector, parseLabelSelector, SelectorError } from '../resources/selection.js';

/** The shape and the defaults of a RenderConfig document. Rules that span fields are in `cross-checks.ts`. */
export const API_VERSION = 'rendergate.dev/v1alpha1';
export const KIND = 'RenderConfig';

const MIB = 1024 * 1024;
const UNITS: Readonly<Record<string, number>> = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000 };

const DURATION = /^([0-9]{1,9})(ms|s|m|h)$/;

/** `250ms`, `8s`, `1m`; read as milliseconds. */
function duration(least: string, most: string) {
  const transformed = z.unknown().transform((value, context) => {
    const ms = milliseconds(value);
    if (ms !== undefined && ms >= (milliseconds(least) ?? 0) && ms <= (milliseconds(most) ?? 0)) return ms;
    context.addIssue(`${shown(value)} is not a duration from ${least} to ${most}, such as 250ms, 8s or 1m`);
    return z.NEVER;
  });
  // For the CustomResourceDefinition, which can't see into a transformation.
  return transformed.meta({ type: 'string', pattern: DURATION.source, description: `From ${least} to ${most}.` });
}

function milliseconds(value: unknown): number | undefined {
  const match = typeof value === 'string' ? DURATION.exec(value) : null;
  return match === null ? undefined : Number(match[1]) * (UNITS[match[2] ?? ''] ?? Number.NaN);
}

function whole(least: number, most: number, unit: string) {
  const error = ({ input }: { input?: unknown }): string =>
    `${shown(input)} is not a whole number from ${least} to ${most} (${unit})`;
  return z.int({ error }).min(least, { error }).max(most, { error });
}

/**
 * Half of the container's memory; the rest is for the main thread, buffers and checkers. At least 256 MiB, which a few
 * hundred objects need. At most 4 GiB, because a larger heap has collection pauses that delay reviews.
 */
function defaultHeapMiB(): number {
  return Math.min(4_096, Math.max(256, Math.floor(containerMemory() / 2 / MIB)));
}

function word(pattern: RegExp, what: string) {
  const error = ({ input }: { input?: unknown }): string => `${shown(input)} is not a valid ${what}`;
  return z
    .string({ error })
    .regex(pattern, { error })
    .refine((name) => !(name in Object.prototype), { error: 'this name is reserved by JavaScript; choose another' });
}

/** A null field counts as absent, as for the API server. YAML gives null when a field's content is commented out. */
function orEmpty<T extends z.ZodType>(schema: T) {
  return z.preprocess((value) => (value === null ? undefined : value), schema);
}

const text = z.string({ error: ({ input }) => `${shown(input)} is not a string; put it in quotes` });

function path(allowed: 'names' | 'names and [*]') {
  return text.superRefine((value, context) => {
    try {
      const steps = parsePath(value);
      if (allowed === 'names' && steps.includes(ANY)) context.addIssue('[*] is not possible here; use names');
    } catch (error) {
      if (!(error instanceof JsonPathError)) throw error;
      context.addIssue(error.message);
    }
  });
}

function selector(parse: (value: string) => unknown) {
  return text.superRefine((value, context) => {
    try {
      parse(value);
    } catch (error) {
      if (!(error instanceof SelectorError)) throw error;
      context.addIssue(error.message);
    }
  });
}

/** Used as `resources.<alias>` in templates. */
const alias = word(/^[a-z][A-Za-z0-9]{0,62}$/, 'alias: lowercase letter first, then letters and digits');
const NAME = /^[a-z0-9]([a-z0-9.-]{0,61}[a-z0-9])?$/;
const NAME_HINT = 'name of lowercase letters, digits, "-" and "." (at most 63)';
export const MODULE_NAME = /^[a-z0-9]([a-z0-9.-]{0,61}[a-z0-9])?(\/[A-Za-z0-9_][A-Za-z0-9._-]{0,62}){0,8}$/;
const modulePath = word(MODULE_NAME, `${NAME_HINT}, or path such as ingress/plan`);
const snippetName = word(
  /^[a-z0-9]([a-z0-9.-]{0,61}[a-z0-9])?(\/[a-z0-9]([a-z0-9.-]{0,61}[a-z0-9])?)?$/,
  `${NAME_HINT}, or two with a "/" such as extra-backend/firewall`,
);
const group = word(NAME, NAME_HINT);
const names = orEmpty(z.array(group).default([]));

const namespace = word(/^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/, 'name of a namespace');

const template = { template: text.optional(), templateFile: text.optional() };

const objectKind = {
  apiVersion: word(/^([a-z0-9.-]+\/)?v[a-z0-9]+$/, 'apiVersion such as networking.k8s.io/v1, or v1'),
  kind: word(/^[A-Z][A-Za-z0-9]{0,62}$/, 'kind such as Ingress'),
  resource: word(/^[a-z][a-z0-9]{0,62}$/, 'plural resource name such as ingresses'),
};

const requires = z.array(text).optional();

const whenAnySetting = z.array(text).optional();

const resource = z.strictObject({
  ...objectKind,
  indexBy: orEmpty(z.array(path('names and [*]')).max(8, 'has more than 8 paths').default([])),
  optional: z.boolean().default(false),
  requires,
  otherVersions: z.array(word(/^v[a-z0-9]+$/, 'version such as v1beta1')).optional(),
  store: z.enum(['full', 'onDemand']).optional(),
  ignoreFields: orEmpty(z.array(path('names')).default([])),
  namespaces: z.array(namespace).min(1, 'is empty, so nothing would be watched; leave it out for all').optional(),
  labelSelector: selector(parseLabelSelector).optional(),
  fieldSelector: selector(parseFieldSelector).optional(),
  absentIfForbidden: z.strictObject({ unlessApplied: selector(parseLabelSelector).optional() }).optional(),
});

const controllerResource = resource.extend({ whenAnySetting, renderedIn: text.optional() });

const fieldName = word(/^[A-Za-z][A-Za-z0-9_-]{0,62}$/, 'field name such as parentRef');

const statusList = z.strictObject({
  keys: z.array(fieldName).min(1, 'is empty; name the fields that identify an entry'),
  owner: z.strictObject({ field: fieldName, setting: text }).optional(),
  maxItems: z.int().min(1).optional(),
});

export const ownershipSchema = z.strictObject({
  by: z.enum(['controller', 'class', 'parent', 'shared']),
  owners: z.array(text).default([]),
  paths: z.array(path('names and [*]')).max(8, 'has more than 8 paths').default([]),
  hasDefaultClass: z.boolean().default(false),
  failOpen: z.boolean().default(false),
});

const watchedResource = resource.extend({
  enabled: z.boolean().optional(),
  review: z.boolean().default(false),
  ownership: orEmpty(ownershipSchema.optional()),
  statusLists: z.record(fieldName, statusList).optional(),
  quarantineFallbacks: z
    .strictObject({ module: modulePath, function: word(/^[A-Za-z_]\w*$/, 'name of an exported function') })
    .optional(),
});

const moduleName = modulePath.refine((name) => name !== BUILTIN_MODULE, {
  error: 'this name is reserved for the built-in helpers; choose another',
});

const moduleEntry = z.strictObject({
  code: text.optional(),
  compressedCode: text.optional(),
  file: text.optional(),
  directory: text.optional(),
  language: z.enum(['javascript', 'typescript']).optional(),
});

const snippet = z.strictObject({ ...template, requires: orEmpty(z.array(text).default([])) });

const component = z.strictObject({
  ...template,
  mode: z.literal('resourceProjection').optional(),
  source: text.optional(),
  sources: z.array(text).optional(),
  bindings: z.strictObject(template).optional(),
  group,
  kind: z.enum(OUTPUT_KINDS).default('haproxy'),
  requires: orEmpty(z.array(text).default([])),
  consumes: names,
  optionalConsumes: names,
  effects: orEmpty(z.array(z.enum(COMPONENT_EFFECTS)).default([])),
  whenAnySetting,
  whenAnyPathExists: z
    .array(path('names and [*]'))
    .min(1, 'is empty, so the component would never run; name a path or leave the field out')
    .max(16, 'has more than 16 paths')
    .optional(),
  whenPublished: z
    .array(text)
    .min(1, 'is empty, so the component would never run; name a cell or leave the field out')
    .optional(),
});

const output = z.strictObject({
  ...template,
  kind: z.enum(OUTPUT_KINDS),
  sensitive: z.boolean().default(false),
  onlyIfReferenced: z.boolean().optional(),
  maxBytes: whole(1_024, 256 * MIB, 'bytes').optional(),
  repeatFor: text.optional(),
  whenAnySetting,
  requires,
  cell: z.strictObject({ group: text, name: text }).optional(),
});

const place = text.superRefine((source, context) => {
  try {
    new RegExp(source);
  } catch {
    context.addIssue(`${shown(source)} is not a JavaScript regular expression`);
  }
  if (!source.includes('(?<line>')) context.addIssue('has no group for the line number; add (?<line>\\d+)');
});

const check = z.strictObject({
  command: z.array(text).min(1, 'is empty; it begins with the name of a program').optional(),
  scope: z.enum(['full', 'change', 'independent']).default('full'),
  timeout: duration('100ms', '60s').prefault('10s'),
  memory: whole(16, 65_536, 'MiB').optional(),
  concurrency: whole(1, 16, 'processes').default(2),
  messages: orEmpty(z.strictObject({ place: place.optional(), words: z.array(text).optional() }).optional()),
});

export const DEFAULT_BODY_BYTES = 7 * MIB;

const admission = z.strictObject({
  mode: z.enum(['enforce', 'warn']).default('enforce'),
  // The API server waits for 30 s at most.
  budget: duration('100ms', '29s').prefault('8s'),
  margin: duration('0ms', '5s').prefault('300ms'),
  renderTimeout: duration('10ms', '29s').prefault('2s'),
  queueLength: whole(1, 10_000, 'reviews').default(256),
  maxBodyBytes: whole(1_024, 64 * MIB, 'bytes').default(DEFAULT_BODY_BYTES),
});

const render = z.strictObject({
  timeout: duration('100ms', '1h').prefault('30s'),
  heap: whole(32, 1_048_576, 'MiB').default(defaultHeapMiB),
  maxInstanceBytes: whole(1_024, 256 * MIB, 'bytes').default(MIB),
  debounce: duration('0ms', '60s').prefault('50ms'),
});

const appliedKind = z.strictObject({
  ...objectKind,
  requires,
  whenAnySetting,
  isolateFailures: z.boolean().optional(),
});

const apply = z.strictObject({
  kinds: orEmpty(z.array(appliedKind).max(64, 'has more than 64 kinds').default([])),
  namespaces: orEmpty(z.array(namespace).default([])),
  conflicts: z.enum(['report', 'force']).default('report'),
  resync: duration('1s', '24h').prefault('10m'),
});

const origin = z.string().superRefine((value, context) => {
  if (/^https?:/.test(value) && URL.canParse(value) && new URL(value).origin === value) return;
  context.addIssue(`${shown(value)} is not an origin such as https://lists.example.org or http://lists.infra:8080`);
});

const contentBytes = whole(1, 64 * MIB, 'bytes');

const http = z.strictObject({
  origins: z.record(
    origin,
    orEmpty(
      z
        .strictObject({
          interval: duration('1s', '24h').prefault('1m'),
          credentials: word(/^[A-Za-z0-9][A-Za-z0-9._-]{0,252}$/, 'name of a file without its folder').optional(),
          maxBytes: contentBytes.optional(),
        })
        .prefault({}),
    ),
  ),
  timeout: duration('100ms', '30s').prefault('5s'),
  maxBytes: contentBytes.default(MIB),
});

/** `spec.http` of a document that has none. */
export const defaultHttp = (): z.output<typeof http> => http.parse({ origins: {} });

const MAX_DEPTH = 64;

export const jsonMapping = z.custom<{ readonly [key: string]: Json }>().superRefine((value: unknown, context) => {
  if (!isRecord(value)) return void context.addIssue(`${shown(value)} is not a mapping of names to values`);
  const problem = notJson(value, 1);
  if (problem !== undefined) context.addIssue(problem);
});

/** The value of `spec.extends` that names the configuration in the package. */
export const SHIPPED = 'shipped';
/** The same, for a document that overrides or uses internal parts. */
export const SHIPPED_CURRENT = 'shipped-current';
/** It is refused, but the CRD keeps the value, so that a stored object can still be read and corrected. */
export const REMOVED_TEMPLATES = 'shipped-0.1';
export const EXTENDABLE = [SHIPPED, SHIPPED_CURRENT, REMOVED_TEMPLATES, 'shipped-0.2'] as const;

/** Sections of `spec` whose entries an extending document adds, changes or removes by name. */
export const NAMED_SECTIONS: readonly string[] = [
  'watchedResources',
  'controllerResources',
  'modules',
  'snippets',
  'components',
  'outputs',
];

const spec = z.strictObject({
  extends: z
    .enum(EXTENDABLE)
    .optional()
    .describe(
      'Inherit the shipped configuration. The other fields override it. Only shipped-current, or its alias shipped-0.2, can override internal parts. shipped-0.1 is refused.',
    ),
  watchedResources: z.record(alias, watchedResource),
  controllerResources: orEmpty(z.record(alias, controllerResource).default({})),
  modules: orEmpty(z.record(moduleName, moduleEntry).default({})),
  moduleArchive: text.optional().describe('Further modules, as rendergate config --inline compresses them.'),
  snippets: orEmpty(z.record(snippetName, snippet).default({})),
  components: z.record(word(NAME, NAME_HINT), component),
  outputs: z.record(z.string(), output),
  check: orEmpty(check.prefault({})),
  admission: orEmpty(admission.prefault({})),
  render: orEmpty(render.prefault({})),
  apply: orEmpty(apply.prefault({})),
  http: orEmpty(http.optional()),
  extraContextSchema: orEmpty(jsonMapping.optional()),
  extraContext: orEmpty(jsonMapping.default({})),
});

export const documentSchema = z.strictObject({
  apiVersion: z.literal(API_VERSION, { error: ({ input }) => `${shown(input)} is not ${API_VERSION}` }),
  kind: z.literal(KIND, { error: ({ input }) => `${shown(input)} is not ${KIND}` }),
  metadata: z.looseObject({ name: word(NAME, NAME_HINT) }),
  spec,
});

export type ConfigDocument = z.infer<typeof documentSchema>;
export type RawSource = {
  readonly [Field in 'template' | 'templateFile' | 'code' | 'compressedCode' | 'file' | 'language']?:
    string | undefined;
};

/** The field that holds the text, and its alternative that names a file. */
export const TEMPLATE_FIELDS = ['template', 'templateFile'] as const;
export const MODULE_FIELDS = ['code', 'file'] as const;

export function noFilesInCluster(inlineField: string): string {
  return `names a file, and in the cluster there is none: put the text into ${inlineField} (\`rendergate config --inline\` does it, and \`--as-values\` for Helm)`;
}

export const NO_DIRECTORIES_IN_CLUSTER =
  'names a directory, and in the cluster there is none: put each module into code (`rendergate config --inline` does it)';

export function shown(value: unknown): string {
  if (value === undefined) return 'a missing value';
  const json = JSON.stringify(value) ?? typeof value;
  return json.length > 60 ? `${json.slice(0, 57)}...` : json;
}

function notJson(value: unknown, depth: number): string | undefined {
  if (depth > MAX_DEPTH) return `is nested deeper than ${MAX_DEPTH} levels`;
  if (typeof value === 'number' && !Number.isFinite(value)) return `${String(value)} is not a valid JSON number`;
  if (typeof value !== 'object' || value === null) return undefined;
  for (const entry of Object.values(value)) {
    const problem = notJson(entry, depth + 1);
    if (problem !== undefined) return problem;
  }
  return undefined;
}
