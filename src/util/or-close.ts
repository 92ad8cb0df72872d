/** Runs a startup step. If it fails, closes what was opened before, which would otherwise keep the process running. */
export async function orClose<T>(opened: { close(): Promise<void> }, step: () => T | Promise<T>): Promise<T> {
  try {
    return await step();
  } catch (error) {
    await opened.close();
    throw error;
  }
}
