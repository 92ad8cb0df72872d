import * as generated from '@kubernetes/client-node/dist/gen/models/all.js';
import * as z from 'zod';
import { GATEWAY_GROUP } from '../manifests/gateway-kinds.js';
import { base64, FIELD_RULES, MODEL_RULES, REQUIRED_FIELDS } from './api-rules.js';
import { groupOf } from '../cluster/client/api-group.js';
import { specSchemas } from './gateway/crd-schema.js';
import { knownFields } from './known-fields.js';

// Builds zod schemas on demand from the models that the Kubernetes client generates from the OpenAPI specification.

export interface TypeMeta {
  readonly apiVersion: string;
  readonly kind: string;
}

interface Attribute {
  readonly baseName: string;
  readonly type: string;
  readonly format: string;
}

const MODELS = generated as unknown as Readonly<Record<string, { readonly attributeTypeMap?: readonly Attribute[] }>>;

/** The models declare quantities as strings, but `cpu: 1` is valid. */
const QUANTITY =
  /^(?:limits|requests|hard|used|capacity|allocatable|overhead|podFixed|sizeLimit|divisor|averageValue)$/;
const QUANTITY_MODEL = /^(?:V1LimitRangeItem|V2MetricTarget)$/;

const schemas = new Map<string, z.ZodType>();

/** Custom resource groups always contain a dot, and k8s.io is reserved for the Kubernetes project. */
export function isKubernetesGroup(group: string): boolean {
  return !group.includes('.') || group.endsWith('.k8s.io');
}

function modelOf({ apiVersion, kind }: TypeMeta): string | undefined {
  const group = groupOf({ apiVersion });
  if (!isKubernetesGroup(group) || group === GATEWAY_GROUP) return undefined;
  const capitalized = (word = ''): string => word.charAt(0).toUpperCase() + word.slice(1);
  const name = capitalized(apiVersion.split('/').at(-1)) + kind;
  // A name that occurs in two groups has the group as a prefix, as in CoreV1Event.
  return [name, capitalized(group.split('.')[0] || 'core') + name].find((model) =>
    MODELS[model]?.attributeTypeMap?.some(({ baseName }) => baseName === 'metadata'),
  );
}

export function hasSchema(type: TypeMeta): boolean {
  return modelOf(type) !== undefined || gatewaySchemas(type).length > 0;
}

/** An object is valid if it satisfies one of these. For an unknown kind, the schema covers only `metadata`. */
export function schemasOf(type: TypeMeta): readonly z.ZodType[] {
  const channels = gatewaySchemas(type);
  return channels.length > 0 ? channels : [modelSchema(modelOf(type) ?? 'CustomResource')];
}

/** The client has no models for custom resources. */
function gatewaySchemas({ apiVersion, kind }: TypeMeta): readonly z.ZodType[] {
  if (groupOf({ apiVersion }) !== GATEWAY_GROUP) return [];
  const version = apiVersion.slice(GATEWAY_GROUP.length + 1);
  return specSchemas(version, kind).map((spec, channel) =>
    cached(`${apiVersion}/${kind}/${channel}`, 'CustomResource', () => {
      const metadata = modelSchema('V1ObjectMeta');
      return knownFields({ apiVersion: z.string(), kind: z.string(), metadata, spec, status: z.unknown().optional() });
    }),
  );
}

function modelSchema(model: string): z.ZodType {
  return cached(model, model, () =>
    model === 'CustomResource' ? z.looseObject({ metadata: modelSchema('V1ObjectMeta') }) : objectSchema(model),
  );
}

/** Builds a schema once, with the rules about the whole model. */
function cached(key: string, model: string, build: () => z.ZodType<Record<string, unknown>>): z.ZodType {
  return schemas.getOrInsertComputed(key, () =>
    (MODEL_RULES[model] ?? []).reduce((schema, [holds, issue]) => schema.refine(holds, { ...issue }), build()),
  );
}

function objectSchema(model: string): z.ZodType<Record<string, unknown>> {
  const attributes = MODELS[model]?.attributeTypeMap ?? [];
  const shape = Object.fromEntries(attributes.map((field) => [field.baseName, fieldSchema(model, field)]));
  return knownFields(shape);
}

function fieldSchema(model: string, { baseName, type, format }: Attribute): z.ZodType {
  const field = `${model}.${baseName}`;
  const schema = typeSchema(type, QUANTITY.test(baseName) || QUANTITY_MODEL.test(model) ? 'quantity' : format);
  return FIELD_RULES[field] ?? (REQUIRED_FIELDS.has(field) ? schema : schema.nullish());
}

function typeSchema(type: string, format: string): z.ZodType {
  const item = /^Array<(.+)>$/.exec(type)?.[1];
  if (item !== undefined) return z.array(typeSchema(item, format).nullable());
  const value = /^\{ \[key: string\]: (.+); \}$/.exec(type)?.[1];
  if (value !== undefined) return z.record(z.string(), typeSchema(value, format).nullable());
  return MODELS[type]?.attributeTypeMap === undefined ? scalarSchema(type, format) : z.lazy(() => modelSchema(type));
}

function scalarSchema(type: string, format: string): z.ZodType {
  switch (type) {
    case 'string':
      if (format === 'quantity') return z.union([z.string(), z.number()], 'must be a quantity');
      return format === 'byte' ? base64 : z.string();
    case 'number':
      return format === 'double' ? z.number() : z.int();
    case 'boolean':
      return z.boolean();
    case 'IntOrString':
      return z.union([z.string(), z.int()], 'must be an integer or a string');
    case 'Date':
      return z.iso.datetime({ offset: true, error: 'must be an RFC 3339 timestamp' });
    default:
      return z.unknown();
  }
}
