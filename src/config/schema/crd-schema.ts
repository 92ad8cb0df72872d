import * as z from 'zod';
import {
  documentSchema,
  MODULE_FIELDS,
  NAMED_SECTIONS,
  NO_DIRECTORIES_IN_CLUSTER,
  noFilesInCluster,
  TEMPLATE_FIELDS,
} from './schema.js';

/** A node of a CustomResourceDefinition's structural OpenAPI v3 schema. */
export interface StructuralSchema {
  readonly type?: string;
  readonly properties?: Readonly<Record<string, StructuralSchema>>;
  readonly additionalProperties?: StructuralSchema;
  readonly items?: StructuralSchema;
  readonly [keyword: string]: unknown;
}

type JsonSchema = Readonly<Record<string, unknown>>;

/** The fields that name a path, and why an object cannot have them. */
const PATH_FIELDS = [
  ...[TEMPLATE_FIELDS, MODULE_FIELDS].map(([inline, file]) => [file, noFilesInCluster(inline)] as const),
  ['directory', NO_DIRECTORIES_IN_CLUSTER] as const,
];

/**
 * The CRD schema of `spec`, generated from the parser's schema so that both accept the same documents. It has no defaults.
 * Unknown fields are preserved, because pruning would hide a misspelling such as `sensitve: true` from the server.
 */
export function specSchema(): StructuralSchema {
  const schema = z.toJSONSchema(documentSchema.shape.spec, {
    target: 'openapi-3.0',
    io: 'input',
    unrepresentable: 'any',
    reused: 'inline',
    override: ({ zodSchema, jsonSchema }) => {
      // A field without a value counts as absent; the API server would refuse its null.
      if (zodSchema instanceof z.ZodPreprocess) jsonSchema.nullable = true;
    },
  });
  return extensible(structural(schema));
}

/** With `extends`, sections may be missing and their entries are patches. The program validates the merged result. */
function extensible({ required, properties = {}, ...spec }: StructuralSchema): StructuralSchema {
  const sections = Object.entries(properties).map(([name, section]): [string, StructuralSchema] => [
    name,
    NAMED_SECTIONS.includes(name)
      ? { ...section, additionalProperties: asPatch(section.additionalProperties) }
      : section,
  ]);
  const rules = (required as readonly string[]).map((name) => ({
    rule: `has(self.extends) || has(self.${name})`,
    message: `${name} is required unless extends is set`,
  }));
  return { ...spec, properties: Object.fromEntries(sections), 'x-kubernetes-validations': rules };
}

/** No field is required, and each may be null: the API server would otherwise prune the null that removes it. */
function asPatch({ required: _required, ...schema }: StructuralSchema = {}): StructuralSchema {
  const fields = Object.entries(schema.properties ?? {}).map(([name, field]) => [name, asPatch(field)] as const);
  return {
    ...schema,
    // The API server rejects null for an enum, even one that lists it.
    ...('enum' in schema ? {} : { nullable: true }),
    ...(fields.length > 0 ? { properties: Object.fromEntries(fields) } : {}),
  };
}

/** The JSON Schema keywords that a structural schema supports unchanged. */
const KEPT = ['nullable', 'enum', 'pattern', 'minimum', 'maximum', 'minItems', 'maxItems', 'minLength', 'maxLength'];

function structural(schema: JsonSchema): StructuralSchema {
  const { type, properties, additionalProperties, items, required, description } = schema;
  const kept = Object.fromEntries(KEPT.filter((word) => word in schema).map((word) => [word, schema[word]]));
  const common = { ...(description === undefined ? {} : { description }), ...kept };
  if (properties !== undefined) {
    const fields = Object.entries(properties as Readonly<Record<string, JsonSchema>>);
    const rules = PATH_FIELDS.filter(([field]) => fields.some(([name]) => name === field)).map(([field, reason]) => ({
      rule: `!has(self.${field})`,
      message: `${field} ${reason}`,
    }));
    return {
      ...common,
      type: 'object',
      properties: Object.fromEntries(fields.map(([name, field]) => [name, structural(field)])),
      ...(Array.isArray(required) && required.length > 0 ? { required } : {}),
      'x-kubernetes-preserve-unknown-fields': true,
      ...(rules.length === 0 ? {} : { 'x-kubernetes-validations': rules }),
    };
  }
  if (items !== undefined) return { ...common, type: 'array', items: structural(items as JsonSchema) };
  if (typeof additionalProperties === 'object')
    return { ...common, type: 'object', additionalProperties: structural(additionalProperties as JsonSchema) };
  if (typeof type !== 'string') return { ...common, type: 'object', 'x-kubernetes-preserve-unknown-fields': true };
  return { ...common, type };
}
