import { fail } from 'rendergate';

/** Counts the expressions of a match that is not validated yet. Fails if they take the route past the limit. */
export type ExpressionCounter = (match: unknown, field: string) => true;

// Bounds the time to compile a route's expressions, and to try them on a request.
const MAX_EXPRESSIONS = 128;

/** One for each route. */
export function expressionCounter(): ExpressionCounter {
  let count = 0;
  return (match, field) => {
    const added = expressionsIn(match, 3);
    count += added;
    if (added === 0 || count <= MAX_EXPRESSIONS) return true;
    fail(field, `takes the route past ${MAX_EXPRESSIONS} regular expressions`, { fix: 'split the route' });
  };
}

function expressionsIn(value: unknown, levels: number): number {
  if (typeof value !== 'object' || value === null || levels === 0) return 0;
  const own = 'type' in value && value.type === 'RegularExpression' ? 1 : 0;
  return Object.values(value).reduce((sum: number, inner) => sum + expressionsIn(inner, levels - 1), own);
}
