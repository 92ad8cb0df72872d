// Runs every command of the tutorial as printed. It needs Docker, kind, Helm and kubectl, and ports 80 and 443.
import { spawnSync } from 'node:child_process';
import { codeBlocks, TUTORIAL } from '../docs/pages.js';
import { followPage } from '../docs/transcript.js';
import { PROJECT_ROOT } from '../support/project.js';

function runBlock(text: string): void {
  const { status } = spawnSync('bash', ['-exc', text], { cwd: PROJECT_ROOT, stdio: 'inherit' });
  if (status !== 0) throw new Error(`${text}exited with ${status}`);
}

const [create = '', remove = ''] = codeBlocks(TUTORIAL)
  .filter(({ language }) => language === 'sh')
  .map(({ text }) => text);

try {
  runBlock(create);
  await followPage(TUTORIAL, PROJECT_ROOT, async (args) => {
    const { status, stdout, stderr } = spawnSync('bash', args, { cwd: PROJECT_ROOT, encoding: 'utf8' });
    process.stdout.write(stdout + stderr);
    return { status, output: stdout + stderr };
  });
} finally {
  runBlock(remove);
}
