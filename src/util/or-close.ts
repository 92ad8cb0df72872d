/** Takes the next step; if it fails, what was opened before is closed, or it would keep the process alive, and at work. */
export async function orClose<T>(opened: { close(): Promise<void> }, step: () => T | Promise<T>): Promise<T> {
  try {
    return await step();
  } catch (error) {
    await opened.close();
    throw error;
  }
}
