type Close = () => unknown;

/** What is still open in the file, each enclosing `describe` block and the test. environment.mjs maintains it. */
const { cleanupScopes = [] } = globalThis as { cleanupScopes?: Set<Close>[] };

/**
 * Has Jest call `close` when the current test, `describe` block or file ends, after its hooks. The returned function
 * closes earlier. Outside Jest, only that function closes.
 */
export function closeAtEnd<T>(close: () => T, scope = cleanupScopes.at(-1)): () => T {
  scope?.add(close);
  return () => {
    scope?.delete(close);
    return close();
  };
}

/** The same for something that later tests of the file may still use. */
export function closeAfterFile<T>(close: () => T): () => T {
  return closeAtEnd(close, cleanupScopes[0]);
}
