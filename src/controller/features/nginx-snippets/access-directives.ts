// The directives `limit_except` and `auth_request_set` of a configuration-snippet.
import { quote } from '../../common/fields.js';
import { sampleOf } from '../../values/variables.js';
import type { AuthVariable } from '../external-auth/model.js';
import type { AddressRule } from '../source-ranges/feature.js';
import { emptyBlock, type IfStep } from './model.js';
import { OWN_VARIABLE, ownVariable, parseCondition, type SnippetContext } from './step-directives.js';

/** Those that NGINX accepts in `limit_except`. */
const METHOD = /^(GET|HEAD|POST|PUT|DELETE|MKCOL|COPY|MOVE|OPTIONS|PROPFIND|PROPPATCH|LOCK|UNLOCK|PATCH)$/;
const MAX_AUTH_VARIABLES = 16;

/** `limit_except METHOD... { RULES }`, as the `if` that has the same effect. */
export function methodLimit(args: string[], rules: AddressRule[], at: SnippetContext): IfStep {
  const allowed = new Set(args.map((method) => method.toUpperCase()));
  if (allowed.size === 0) at.reject('limit_except needs at least one method', { fix: 'correct the syntax' });
  for (const method of allowed) {
    if (!METHOD.test(method)) at.reject(`NGINX has no method ${quote(method)}`, { fix: 'correct the syntax' });
  }
  if (allowed.has('GET')) allowed.add('HEAD');
  const test = parseCondition(['($request_method', '!~', `^(${[...allowed].join('|')})$)`], at);
  const step: IfStep = { type: 'if', test, block: { ...emptyBlock(), reply: { status: 403 } }, isMethodLimit: true };
  const [first] = rules;
  return first && !first.allows && !first.network ? step : { ...step, clients: rules };
}

/** A directive can read such a variable before the line that sets it. */
export function authVariableNames(snippet: string): string[] {
  const directives = snippet.toLowerCase().matchAll(/(?:^|[;}])[ \t]*auth_request_set\s+\$(\w+)/gm);
  return [...directives].map(([, name = '']) => name).filter((name) => !sampleOf(name));
}

/** @param earlier The snippet's other variables of this kind. */
export function authVariable(
  [variable = '', source = '']: string[],
  earlier: AuthVariable[],
  at: SnippetContext,
): AuthVariable {
  if (earlier.length === MAX_AUTH_VARIABLES) at.reject(`there are more than ${MAX_AUTH_VARIABLES} auth_request_set`);
  const name = ownVariable(variable, at);
  const header = /^\$upstream_http_([a-z\d]\w{0,127})$/.exec(source.toLowerCase())?.[1]?.replaceAll('_', '-');
  if (header === undefined) at.reject('auth_request_set can only read a header, as in $upstream_http_x_user');
  if (header === 'set-cookie') {
    at.reject('auth_request_set cannot read Set-Cookie', { fix: "remove it; the client gets the service's cookies" });
  }
  return { name: OWN_VARIABLE + name, header };
}
