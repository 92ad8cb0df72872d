import { dirname, relative, resolve } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { TreeWatch } from '../../manifests/tree-watch.js';

/** An editor saves a file in several steps. */
const DEBOUNCE_MS = 100;

/** Other files count only once a run has read them, so that a report written to the directory starts no run. */
const SOURCE_FILE = /\.(?:ya?ml|eta|m?js|ts|snap)$/i;

/** Calls `run` now and after each change. `run` adds the paths that it reads to `inputs`. */
export async function watch(directory: string, run: (inputs: Set<string>) => Promise<unknown>): Promise<never> {
  const inputs = new Set<string>();
  let notify = (): void => undefined;
  const tree = new TreeWatch(directory, {
    onEntry: (path) => {
      if (SOURCE_FILE.test(path) || inputs.has(resolve(directory, path))) notify();
    },
    onDirectory: () => notify(),
    onDoubt: () => notify(),
    onHidden: () => undefined,
    onUnwatched: (path, reason) =>
      process.stderr.write(`warning: cannot watch ${resolve(directory, path)} (${reason})\n`),
  });
  for (;;) {
    // Set up before the run, so that a change during the run starts another.
    const changed = new Promise<void>((done) => (notify = done));
    Array.from(tree.addTree(''));
    await run(inputs);
    for (const input of inputs) tree.addDirectory(relative(directory, dirname(input)));
    process.stderr.write('Watching for changes. Press Ctrl+C to stop.\n\n');
    await changed;
    await delay(DEBOUNCE_MS);
  }
}
