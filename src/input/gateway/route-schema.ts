import * as z from 'zod';
import type { Mapping } from '../../manifests/manifest.js';
import { valuesAt } from '../../store/json-path.js';
import { port } from '../api-rules.js';
import {
  experimental,
  fields,
  group,
  hostname,
  integer,
  isUnique,
  kind,
  list,
  name,
  namedList,
  namespace,
  subdomain,
  text,
} from './common-schemas.js';

const METHODS = ['GET', 'HEAD', 'POST', 'PUT', 'DELETE', 'CONNECT', 'OPTIONS', 'TRACE', 'PATCH'];
const REPEATABLE_FILTERS: readonly unknown[] = ['RequestMirror', 'ExtensionRef', 'ExternalAuth'];
const PATH = /^\/(?:[-\w/.~!$&'()*+,;=:@]|%[\da-f]{2})*$/i;
const AMBIGUOUS_PATH = /\/\/|\/\.\.?(?:\/|$)|%2f/i;

const token = text(256).regex(
  /^[-\w!#$%&'*+.^`|~]*$/,
  'must be a name without spaces or separators, such as X-Version',
);

export function httpRouteSpec(): z.ZodType {
  const parentRefs = list(fields({ name }, { group, kind, namespace, sectionName: subdomain, port }), 32);
  const rules = list(rule(), 16, 1);
  return fields({}, { parentRefs, hostnames: list(hostname, 16), rules, useDefaultGateways: experimental });
}

function rule(): z.ZodType {
  const filters = filterList();
  const duration = z
    .string('must be a duration, such as 30s')
    .regex(/^(?:\d{1,5}(?:h|m|s|ms)){1,4}$/, 'must be a duration, such as 30s or 1m30s');
  return fields(
    {},
    {
      name: subdomain,
      matches: list(match(), 64),
      filters,
      backendRefs: list(backendRef({ weight: integer(0, 1_000_000), filters }), 16),
      timeouts: fields({}, { request: duration, backendRequest: duration }),
      retry: experimental,
      sessionPersistence: experimental,
    },
  )
    .refine((value) => !value.backendRefs?.length || !value.filters?.some(({ type }) => type === 'RequestRedirect'), {
      path: ['backendRefs'],
      message: 'cannot be combined with a RequestRedirect filter',
    })
    .refine((value) => !value.filters?.some(replacesPrefix) || isOnePrefix(value.matches ?? [{}]), {
      path: ['matches'],
      message: 'must be a single PathPrefix match, because a filter uses ReplacePrefixMatch',
    });
}

function replacesPrefix({ urlRewrite, requestRedirect }: Mapping): boolean {
  return valuesAt(urlRewrite ?? requestRedirect, ['path', 'type']).includes('ReplacePrefixMatch');
}

function isOnePrefix(matches: readonly unknown[]): boolean {
  return matches.length === 1 && (valuesAt(matches[0], ['path', 'type'])[0] ?? 'PathPrefix') === 'PathPrefix';
}

function match(): z.ZodType {
  const type = z.enum(['Exact', 'RegularExpression']);
  const pairs = (max: number): z.ZodType => namedList(fields({ name: token, value: text(max) }, { type }), 16);
  const path = fields({}, { type: z.enum(['PathPrefix', ...type.options]), value: text(1024, 0) })
    .refine((one) => one.type === 'RegularExpression' || PATH.test(one.value ?? '/'), {
      path: ['value'],
      message: 'must start with "/" and have only the characters of a URL path',
    })
    .refine((one) => one.type === 'RegularExpression' || !AMBIGUOUS_PATH.test(one.value ?? '/'), {
      path: ['value'],
      message: 'must not contain "//", "%2F" or the segments "." and ".."',
    });
  return fields({}, { path, method: z.enum(METHODS), headers: pairs(4096), queryParams: pairs(1024) });
}

function backendRef(extra: z.ZodRawShape): z.ZodType {
  return fields({ name }, { group, kind, namespace, port, ...extra }).refine(
    (ref) => Boolean(ref.group) || (ref.kind ?? 'Service') !== 'Service' || typeof ref.port === 'number',
    { path: ['port'], message: 'is required for a Service' },
  );
}

function filterList(): z.ZodType<Mapping[]> {
  const typesOf = (filters: readonly Mapping[]): unknown[] => filters.map(({ type }) => type);
  return list(filter(), 16)
    .refine(
      (filters) => isUnique(typesOf(filters).filter((type) => !REPEATABLE_FILTERS.includes(type))),
      'must not repeat a filter type',
    )
    .refine(
      (filters) => !['RequestRedirect', 'URLRewrite'].every((type) => typesOf(filters).includes(type)),
      'cannot have both RequestRedirect and URLRewrite',
    );
}

function filter(): z.ZodType<Mapping> {
  const headers = namedList(fields({ name: token, value: text(4096) }, {}), 16);
  const modifier = fields({}, { set: headers, add: headers, remove: list(z.string(), 16) });
  const path = taggedUnion({
    ReplaceFullPath: ['replaceFullPath', text(1024, 0)],
    ReplacePrefixMatch: ['replacePrefixMatch', text(1024, 0)],
  });
  const scheme = z.enum(['http', 'https']);
  const statusCode = z.literal([301, 302, 303, 307, 308], 'must be the number 301, 302, 303, 307 or 308');
  const fraction = fields({ numerator: integer(0) }, { denominator: integer(1) });
  return taggedUnion({
    RequestHeaderModifier: ['requestHeaderModifier', modifier],
    ResponseHeaderModifier: ['responseHeaderModifier', modifier],
    RequestRedirect: ['requestRedirect', fields({}, { scheme, hostname: subdomain, port, path, statusCode })],
    URLRewrite: ['urlRewrite', fields({}, { hostname: subdomain, path })],
    RequestMirror: ['requestMirror', fields({ backendRef: backendRef({}) }, { percent: integer(0, 100), fraction })],
    CORS: ['cors', cors()],
    ExtensionRef: ['extensionRef', fields({ group, kind, name }, {})],
    ExternalAuth: ['externalAuth', experimental],
  });
}

function cors(): z.ZodType {
  const origin = text(253).regex(
    /^(?:\*|https?:\/\/(?:\*|[-a-zA-Z\d]+)(?:\.[-a-zA-Z\d]+)*(?::\d{1,5})?)$/,
    'must be "*" or an origin without a path, such as https://*.example.com',
  );
  const allowList = (item: z.ZodType, max: number): z.ZodType =>
    list(item, max).refine(
      (items) => items.length === 1 || !items.includes('*'),
      'cannot combine "*" with other items',
    );
  return fields(
    {},
    {
      allowOrigins: allowList(origin, 64),
      allowMethods: allowList(z.enum([...METHODS, '*']), 9),
      allowHeaders: allowList(token, 64),
      exposeHeaders: list(token, 64),
      allowCredentials: z.boolean(),
      maxAge: integer(1),
    },
  );
}

/** A mapping whose `type` decides which one of the other fields is set. */
function taggedUnion(
  variants: Readonly<Record<string, readonly [field: string, schema: z.ZodType]>>,
): z.ZodType<Mapping> {
  const schema: z.ZodType<Mapping> = fields(
    { type: z.enum(Object.keys(variants)) },
    Object.fromEntries(Object.values(variants)),
  );
  return schema.superRefine((value, context) => {
    for (const [type, [field]] of Object.entries(variants)) {
      const isSet = value[field] !== undefined && value[field] !== null;
      if (isSet === (value['type'] === type)) continue;
      context.addIssue({
        code: 'custom',
        path: [field],
        message: `${isSet ? 'needs' : 'is required for'} type ${type}`,
      });
    }
  });
}
