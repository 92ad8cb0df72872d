import { once } from 'node:events';
import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { Bash } from '../../docs/transcript.js';
import { PROJECT_ROOT } from '../../support/project.js';
import { requireTool } from './assets.js';
import type { TestCluster } from './test-cluster.js';

/** The shell of someone who follows the manual in a checkout, with kubectl and Helm on PATH. */
export function readerShell(cluster: TestCluster): Bash {
  const bin = join(cluster.directory, 'reader-bin');
  mkdirSync(bin);
  for (const program of ['kubectl', 'helm'] as const) symlinkSync(requireTool(program), join(bin, program));
  symlinkSync(join(PROJECT_ROOT, 'deploy'), join(cluster.directory, 'deploy'));
  return async (args) => {
    const child = cluster.spawn('env', [`PATH=${bin}:/usr/bin:/bin`, 'bash', ...args]);
    child.stdin.end();
    const [stdout, stderr] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')]);
    return { status: child.exitCode, output: stdout + stderr };
  };
}
