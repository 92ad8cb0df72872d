import { once } from 'node:events';
import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { Bash } from '../docs/transcript.js';
import { PROJECT_ROOT } from '../support/project.js';
import type { Installation } from './installation.js';

export interface ReaderShell {
  readonly directory: string;
  readonly bash: Bash;
  /** What each command has printed. */
  readonly outputs: readonly string[];
}

/** The shell of someone who follows a page in a checkout, with access to the cluster. */
export function readerShell(install: Installation, state: string, name: string): ReaderShell {
  const directory = join(state, name);
  mkdirSync(directory);
  for (const folder of ['dist', 'deploy']) symlinkSync(join(PROJECT_ROOT, folder), join(directory, folder));
  const outputs: string[] = [];
  const bash: Bash = async (args) => {
    const child = install.machine.client('env', ['-C', directory, 'timeout', '300', 'bash', ...args]);
    child.stdin.end();
    const [stdout, stderr, [status]] = await Promise.all([
      text(child.stdout),
      text(child.stderr),
      once(child, 'close'),
    ]);
    // followPage prints each exported variable to keep its value. The reader does not see that line.
    outputs.push(stdout.replace(/^declare -x .*\n/gm, '') + stderr);
    return { status, output: stdout + stderr };
  };
  return { directory, bash, outputs };
}
