// Gateway API has no groups or variables in filters, but converters copy them from the annotations of ingress-nginx.
import { listOf } from '../common/fields.js';
import type { HeaderModifier, UrlModifier } from '../common/gateway-api.js';
import { type Instance, warn } from '../common/instance.js';
import { PREFIX } from '../values/prefixes.js';
import { isVariable } from '../values/variables.js';

const WORKING_FORMS: Record<string, string> = {
  URLRewrite: `use ReplacePrefixMatch, or replace the filter with ${PREFIX}path-rewrite: 'REGEX /\\1'`,
  RequestRedirect: 'use ReplacePrefixMatch, or leave out the path to keep it',
  RequestHeaderModifier: `for variables, use ${PREFIX}request-headers`,
  ResponseHeaderModifier: `for variables, use ${PREFIX}response-headers`,
};

/** Such as %REQ(host)% or %DOWNSTREAM_REMOTE_ADDRESS%. Percent-encoded text, such as %C3%A9, does not match. */
const ENVOY_VARIABLE = /%(?![A-F]\d|[A-F]{2}(?![A-Z_][A-Z_(]))[A-Z][A-Z_\d]{2,63}(?:\([^()]{0,200}\))?(?::\d{1,5})?%/;

/** @param field The field that has the settings of the filter. */
export function warnAboutVariables(instance: Instance, type: string, settings: object, field: string): void {
  const fix = WORKING_FORMS[type];
  if (fix === undefined) return;
  for (const [place, value] of textsOf(settings)) {
    const found = typeof value === 'string' ? referenceIn(value, place.startsWith('path.')) : undefined;
    if (found) warn(instance, 'LiteralVariable', `${field}.${place}: ${found} is sent as it is written; ${fix}`);
  }
}

function textsOf({ path, set, add }: UrlModifier & HeaderModifier): [place: string, value: unknown][] {
  return [
    ['path.replaceFullPath', path?.replaceFullPath],
    ['path.replacePrefixMatch', path?.replacePrefixMatch],
    ...listOf(set).map((header, at): [string, unknown] => [`set[${at}].value`, header?.value]),
    ...listOf(add).map((header, at): [string, unknown] => [`add[${at}].value`, header?.value]),
  ];
}

/** Other words after "$" are ordinary, as in OData's /$metadata. In a header, "$1" counts only after a slash. */
function referenceIn(value: string, isPath: boolean): string | undefined {
  const group = (isPath ? /[$\\][1-9]|\$\{[1-9]\}/ : /(?<=\/)\$[1-9]/).exec(value)?.[0];
  const variable = [...value.matchAll(/\$\{?(\w{1,64})\}?/g)].find(([, name = '']) => isVariable(name))?.[0];
  return group ?? variable ?? ENVOY_VARIABLE.exec(value)?.[0];
}
