/** Waits for a condition that nobody announces; the test's own time limit ends it, or with `limitMs` an error that says what. */
export async function until(
  condition: () => boolean | Promise<boolean>,
  limitMs = Number.POSITIVE_INFINITY,
  what = 'what was waited for',
): Promise<void> {
  const started = performance.now();
  while (!(await condition())) {
    if (performance.now() - started > limitMs) throw new Error(`${what} has not come in ${limitMs} ms`);
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
}

/** Repeats assertions on a state that is only eventually true. After the limit, it throws their last failure. */
export async function eventually(assertions: () => unknown, limitMs = 45_000): Promise<void> {
  for (const deadline = performance.now() + limitMs; ; await new Promise((resolve) => setTimeout(resolve, 50))) {
    try {
      return void (await assertions());
    } catch (error) {
      if (performance.now() > deadline) throw error;
    }
  }
}
