/** What a template may use of the language. All else is deleted: no clock, no randomness, no dynamic code, no shared memory. */
export const ALLOWED_GLOBALS: readonly string[] = [
  ...['Array', 'BigInt', 'Boolean', 'Error', 'JSON', 'Map', 'Math', 'Number', 'Object', 'RangeError', 'RegExp', 'Set'],
  ...['String', 'Symbol', 'SyntaxError', 'TypeError', 'Infinity', 'NaN', 'undefined', 'isFinite', 'isNaN'],
  ...['parseFloat', 'parseInt', 'decodeURIComponent', 'encodeURIComponent'],
];

/** The globals that generated code binds as constants, because a lookup in the compartment's global scope is slow. */
export const BOUND_GLOBALS: readonly string[] = ALLOWED_GLOBALS.filter(
  (name) => !['undefined', 'NaN', 'Infinity'].includes(name),
);
