// A gRPC call is a request for the path /SERVICE/METHOD, so the matches of a GRPCRoute become those of an HTTPRoute.
import { fail } from 'rendergate';
import { parseMapping, quote } from '../common/fields.js';
import type { Optional } from '../common/kubernetes.js';
import { MAX_KEY_LENGTH } from '../common/url-paths.js';
import type { GrpcMatch } from '../gateway/api.js';
import { readMatch } from './match-fields.js';
import type { RouteMatch, RouteProblem } from './types.js';

const NAMES = {
  service: { syntax: /^\.?[a-z_]\w*(\.[a-z_]\w*)*$/i, example: 'shop.v1.Cart' },
  method: { syntax: /^[a-z_]\w*$/i, example: 'AddItem' },
};

/** Validates one match. If it is not supported, adds to `problems` and returns undefined. */
export function readGrpcMatch(
  given: Optional<GrpcMatch>,
  field: string,
  problems: RouteProblem[],
): RouteMatch | undefined {
  const { method = null, headers } = parseMapping(given, field);
  const conditions = readMatch({ headers }, field, problems);
  if (method === null) return conditions;
  const path = readMethod(method, `${field}.method`, problems);
  return conditions && path && { ...conditions, ...path };
}

function readMethod(
  given: GrpcMatch['method'],
  field: string,
  problems: RouteProblem[],
): Pick<RouteMatch, 'path' | 'exact'> | undefined {
  const match = parseMapping(given, field);
  const unsupported = (name: string, message: string): undefined =>
    void problems.push({ field: `${field}.${name}`, reason: 'UnsupportedValue', message });
  const type = match.type ?? 'Exact';
  if (type !== 'Exact') return unsupported('type', `${quote(type)} is not supported; use Exact`);
  const service = parseName(match.service, field, 'service');
  const method = parseName(match.method, field, 'method');
  if (!service && !method) fail(field, 'has neither a service nor a method', { fix: 'give one, or remove the field' });
  if (!service) return unsupported('service', 'is missing; name the service');
  const path = `/${service}/${method}`;
  if (path.length > MAX_KEY_LENGTH) {
    fail(field, 'is too long', { expected: `at most ${MAX_KEY_LENGTH - 2} characters`, fix: 'match only the service' });
  }
  return { path, exact: method !== '' };
}

/** Protobuf writes a fully qualified name with a leading dot, which calls do not have. */
function parseName(value: unknown, field: string, part: keyof typeof NAMES): string {
  if ((value ?? '') === '') return '';
  const { syntax, example } = NAMES[part];
  if (typeof value !== 'string' || !syntax.test(value)) {
    fail(`${field}.${part}`, `is not the name of a gRPC ${part}`, {
      value,
      expected: `a name such as ${example}`,
      fix: 'correct the name, or set type to RegularExpression',
    });
  }
  return value.replace(/^\./, '');
}
